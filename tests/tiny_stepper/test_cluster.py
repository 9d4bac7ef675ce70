"""`TinyCluster`, as a program uses it."""

import gc
import re
import threading

import pytest
import trio

from learnetcd import OutcomeUnknownError, TimeLimitError, TinyCluster, UserError
from learnetcd.tiny import member, raft
from learnetcd.tiny_stepper.simulator.host import THREAD_NAME
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from tests.checks.raft_lab.designs import DESIGNS
from tests.support.paths import ROOT
from tests.support.waiting import TIMEOUT_S

EXAMPLES = re.findall(r"```python\n(.*?)```", (ROOT / "docs/tiny.md").read_text("utf-8"), re.S)


@pytest.mark.parametrize("number", range(len(EXAMPLES)))
def test_an_example_of_the_manual_runs_as_written(number):
    exec(EXAMPLES[number], {"__name__": "__main__"})


def trace_of(seed):
    cluster = TinyCluster(seed=seed)
    steps = []
    cluster.on(lambda member, verb, subject: steps.append(f"{member} {verb} {subject}"))
    cluster.put("x", "1", wait=False)
    cluster.put("y", "2", wait=False)
    cluster.put("z", "3")
    cluster.leader.crash()
    assert cluster.get("x") == "1"
    return steps


def test_a_low_snapshot_count_brings_a_snapshot_after_a_few_writes():
    cluster = TinyCluster(snapshot_count=3)
    saved = []
    cluster.on(lambda _member, verb, subject: saved.append((verb, type(subject).__name__)))
    for value in "123":
        cluster.put("x", value)
    assert ("saves", "Snapshot") in saved
    with pytest.raises(UserError, match="snapshot_count must be at least 1"):
        TinyCluster(snapshot_count=0)


def test_the_seed_determines_the_run():
    assert trace_of(1) == trace_of(1) != trace_of(2)


def test_keys_and_values_pass_through_http_unchanged():
    cluster = TinyCluster()
    assert cluster.get("a b/ü?") is None
    assert cluster.put("a b/ü?", "1 & 2=é\n") == 1
    assert cluster.get("a b/ü?") == "1 & 2=é\n"


def test_going_back_undoes_a_crash_and_calls_no_hook():
    cluster = TinyCluster()
    cluster.put("x", "1")
    leader = cluster.leader
    leader.crash()
    verbs = []
    cluster.on(lambda _member, verb, _subject: verbs.append(verb))
    cluster.back()
    assert (cluster.leader, leader.store) == (leader, {"x": "1"})
    cluster.followers[0].crash()
    assert verbs == []
    assert cluster.get("x") == "1"
    assert cluster.leader == leader


def test_an_isolated_leader_cannot_commit_and_is_replaced():
    cluster = TinyCluster()
    cluster.put("x", "1")
    old = cluster.leader
    cluster.partition([old])
    with pytest.raises(OutcomeUnknownError, match="timed out"):
        cluster.put("x", "2")
    cluster.heal()
    assert cluster.get("x") == "1"
    assert old.role == "follower"


def test_a_dropped_vote_request_never_arrives():
    cluster = TinyCluster()
    cluster["S3"].campaign()
    cluster.step()
    first, second = cluster.messages
    assert (first.kind, first.sender.name, first.receiver.name) == ("RequestVote", "S3", "S1")
    first.drop()
    assert [message.receiver for message in cluster.messages] == [second.receiver]
    while not cluster.leader:
        cluster.step()
    assert (cluster.leader.name, cluster["S1"].term) == ("S3", 0)
    with pytest.raises(UserError, match="no longer in flight"):
        first.drop()


def test_without_a_majority_a_request_reaches_the_time_limit():
    cluster = TinyCluster()
    cluster["S1"].crash()
    cluster["S2"].crash()
    with pytest.raises(TimeLimitError, match="No leader was elected"):
        cluster.get("x")


def test_a_hook_prints_in_order_and_its_error_reaches_the_caller(capsys):
    cluster = TinyCluster()
    cluster.on(print)
    cluster.step()
    assert capsys.readouterr().out == "S1 becomes candidate\n"
    cluster.on(lambda *_: cluster["S2"].crash())
    with pytest.raises(UserError, match="A hook"):
        cluster.step()
    assert [one.role for one in cluster.members] == ["candidate", "follower", "follower"]


def test_a_class_with_messages_of_its_own_is_elected():
    cell = {"__name__": "__main__"}
    exec(DESIGNS["tiny"], cell)
    cluster = TinyCluster(raft=cell["Raft"])
    cluster.put("x", "1")
    assert cluster.get("x") == "1"


def test_the_code_of_a_class_does_not_include_the_standard_library():
    class Mine(raft.Raft):
        def start_election(self):
            super().start_election()

    added = read_sources(raft=Mine).texts.keys() - read_sources().texts.keys()
    assert added == {__file__}


def test_a_member_class_runs_the_given_raft_and_keeps_its_own():
    class Doubling(raft.Raft):
        def start_election(self):
            self.term += 1
            super().start_election()

    class Quiet(member.Member):
        pass

    cluster = TinyCluster(raft=Doubling, member=Quiet)
    cluster.put("x", "1")
    assert cluster.get("y") is None  # the server catches this member's errors
    assert cluster.leader.term == 2
    assert member.Raft is raft.Raft


def test_it_works_inside_another_trio_run():
    async def main():
        return TinyCluster().put("x", "1")

    assert trio.run(main) == 1


def test_five_members_survive_two_crashes():
    cluster = TinyCluster(5)
    assert [member.name for member in cluster] == ["S1", "S2", "S3", "S4", "S5"]
    cluster.put("x", "1")
    cluster.followers[0].crash()
    cluster.leader.crash()
    assert cluster.get("x") == "1"


def test_its_thread_ends_when_it_is_freed():
    earlier = set(threading.enumerate())
    cluster = TinyCluster()
    cluster.step()
    # A replay takes a new thread, and the one before it may not have ended yet.
    threads = [one for one in set(threading.enumerate()) - earlier if one.name == THREAD_NAME]
    assert threads
    del cluster
    gc.collect()
    for thread in threads:
        thread.join(TIMEOUT_S)
        assert not thread.is_alive()


@pytest.mark.parametrize(
    ("mistake", "advice"),
    [
        (lambda: TinyCluster("no-such-folder"), "has no raft.py"),
        (lambda: TinyCluster(raft.Raft), "raft="),
        (lambda: TinyCluster(2.5), "Expected a folder"),
        (lambda: TinyCluster(8), "1 to 7 members"),
        (lambda: TinyCluster(raft="mine"), "Expected a class"),
        (lambda: TinyCluster()["S4"], "no member"),
        (lambda: TinyCluster()["S1"].restart(), "is running"),
        (lambda: TinyCluster().put("x", 1), "A value"),
        (lambda: TinyCluster().partition(["S1"], ["S1"]), "common member"),
        (lambda: TinyCluster()[None], "wait_for_leader"),
        (lambda: TinyCluster().get(""), "Expected a key"),
        (lambda: TinyCluster().off("hook"), "takes the function"),
        (lambda: TinyCluster().run(), "one duration"),
        (lambda: TinyCluster().run_until(), "or a predicate"),
        (lambda: TinyCluster().run_until(lambda: True, where=print), "filters events"),
    ],
)
def test_a_wrong_call_says_what_was_expected(mistake, advice):
    with pytest.raises(UserError, match=advice):
        mistake()


def test_a_request_fails_at_once_when_every_member_is_down():
    cluster = TinyCluster()
    for name in ("S1", "S2", "S3"):
        cluster[name].crash()
    with pytest.raises(TimeLimitError, match="no member is running"):
        cluster.put("x", "1")
    with pytest.raises(UserError, match="already down"):
        cluster["S1"].crash()
