"""One run of whole members takes v2's requests, v3's and changes of members, in any order."""

from dataclasses import replace

import pytest

from learnetcd import TinyCluster, events
from learnetcd.tiny.member import Member
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace, Version
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.narration.inside import with_inside
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.runs.saved_run import read_run, write_run
from learnetcd.tiny_stepper.simulator.safety import Safety
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.view_model.inside import STORE

V2_PUT = Command("put", "S1", key="x", value="two")
V3_PUT = v3_command(api.Put("x", "three"), "S1")


def settled(run, *commands):
    for command in commands:
        run.perform(command)
        while not run.moment.has_caught_up:
            run.next()
    return run


def sole_member(*commands, **options):
    return settled(open_run(size=1, **options), Command("time_out", "S1"), *commands)


@pytest.mark.parametrize("option", ["v3", "layers"])
@pytest.mark.parametrize(
    ("commands", "api_", "pair"),
    [((V2_PUT, V3_PUT), "v3", "x=three"), ((V3_PUT, V2_PUT), "v2", "x=two")],
)
def test_the_views_show_the_store_that_was_last_used(option, commands, api_, pair):
    run = sole_member(*commands, **{option: True})
    stores = run.moment.beat.after.stores
    assert (stores.headings[1], stores.cells_at(0)) == (f"{api_} stores", [pair])
    board = with_inside(run.moment.beat, run.moments, "S1").board
    (row,) = (row for row in board.rows if row.id == STORE)
    assert [item.text for item in row.holds.items] == [pair]
    lines = run.details("store", 1)
    assert lines[0] == f"The {api_} store:"
    assert {"  x = two", "  x = three  (revision 2)"} <= {*lines}


def test_a_run_that_has_used_one_store_does_not_mention_the_other():
    run = sole_member(V2_PUT, v3=True)
    assert run.moment.beat.after.stores.headings[1] == "Stores"
    assert run.details("store", 1) == ["x = two"]


def test_a_mixed_run_is_saved_and_reopened(tmp_path):
    run = sole_member(V2_PUT, V3_PUT, replace(V2_PUT, key="y"), layers=True)
    write_run(run, tmp_path / "mixed.run")
    saved = read_run(tmp_path / "mixed.run")
    again = open_run(**saved.settings)
    assert saved.play(again) == ""
    assert again.moment.states == run.moment.states


@pytest.mark.parametrize("v3", [False, True])
def test_members_must_agree_on_each_store(v3):
    def state(name, value):
        keyspace = Keyspace(2, 0, (Version("x", 2, value if v3 else "1"),), {})
        return State(name, "follower", store={"x": "1" if v3 else value}, keyspace=keyspace)

    safety = Safety()
    safety.check([state("S1", "1"), state("S2", "1")])
    assert not safety.violation
    safety.check([state("S1", "1"), state("S2", "2")])
    assert "It has x=2, but should have x=1." in safety.violation


def test_a_cluster_keeps_both_stores_apart_through_a_change_and_a_restore():
    cluster = TinyCluster(1, v3=True, layers=True)
    cluster.put("x", "three")
    cluster.etcdctl("set x two")
    changes = [(event.value, event.revision) for event in cluster.trace(events.KeyChanged)]
    assert changes == [("three", 2), ("two", 1)]
    backup = cluster.backup()
    cluster.put("x", "lost")
    cluster.restore(backup)
    assert cluster.get("x") == "three"
    cluster.add_member()
    assert cluster.trace(events.MembershipChanged)
    assert cluster.etcdctl("ls /") == "/x"
    assert cluster.leader.store == {"x": "three"}
    assert not cluster.violations


def test_a_member_that_catches_up_reports_what_each_transaction_met():
    run = settled(open_run(v3=True), Command("time_out", "S1"), Command("crash", "S3"))
    first = api.Compare("x", "version", "=", 1)
    txn = v3_command(api.Txn([first], [api.Put("x", "new")]), "S1")
    settled(run, V3_PUT, txn, txn, V3_PUT, v3_command(api.Compact(4), "S1"))
    start = len(run.moments)
    settled(run, Command("restart", "S3"))
    seen = (event for moment in run.moments[start:] for event in moment.events)
    compared = [event.results for event in seen if isinstance(event, events.TransactionCompared)]
    assert compared == [(True,), (False,)]


def test_each_store_has_its_own_history():
    cluster = TinyCluster(1, layers=True)
    cluster.put("x", "two")
    cluster.run_program(cluster.client("Ann").put, "x", "three")
    assert cluster.get("x") == "two"
    assert cluster.is_linearizable()


def test_a_v2_entry_is_not_taken_for_that_of_a_waiting_v3_request():
    run = settled(open_run(v3=True), Command("time_out", "S1"))
    settled(run, replace(V2_PUT, options={"ttl": "1"}))
    run.perform(Command("partition", groups=(("S1",),)))
    run.perform(v3_command(api.Renew(5), "S1"))
    while "sync" not in run.moment.states["S1"].log.entries[-1].command:
        run.next()
    assert not run.moment.requests[-1].command


def test_whole_members_extend_a_class_of_ones_own():
    executed = []

    class Counting(Member):
        def execute(self, command):
            executed.append(command)
            super().execute(command)

    cluster = TinyCluster(2, member=Counting, v3=True)
    cluster.put("x", "three")
    cluster.etcdctl("set x two")
    assert cluster.get("x") == "three"
    assert "two" in executed[0]


def test_a_member_that_is_left_alone_confirms_its_own_reads():
    cluster = TinyCluster(2, v3=True)
    cluster.wait_for_leader()
    cluster.remove_member(cluster.followers[0])
    assert cluster.get("x") is None
    assert cluster.trace(events.ReadConfirmed)
