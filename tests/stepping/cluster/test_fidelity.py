"""What a new cluster with an etcd profile does not forgive. See also `tests/truth/`."""

from contextlib import suppress
from dataclasses import replace

import pytest
import trio

from learnetcd import Cluster, OutcomeUnknownError, RequestError, UserError
from learnetcd.client.v3 import Key
from learnetcd.old_files import engine_1
from learnetcd.stepping.prompt.prompt import Prompt
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.simulator.recording import make_recording
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller


def ready_cluster(size=3, **settings):
    cluster = Cluster(size, profile="etcd-3.5", **settings)
    cluster.put("x", "old")
    cluster.run(ms=300)
    return cluster


def enter(cluster, *lines):
    """Type lines as a user does, and return what the last one prints."""
    prompt = Prompt(cluster._runner.session)
    for line in lines:
        known = len(prompt.lines())
        prompt.enter(line)
    return "\n".join(printed.text for printed in prompt.lines()[known + 1 :])


def test_a_programs_abandoned_write_may_land_after_a_later_one():
    async def main(cluster):
        follower = cluster.followers[0]
        ann = cluster.client("Ann", follower)
        await ann.get("x")
        follower.pause()
        with trio.move_on_after(1):
            await ann.put("x", "Ann")
        await cluster.client("Bob", cluster.leader).put("x", "Bob")
        follower.resume()
        await trio.sleep(1)

    values = set()
    for seed in range(8):
        cluster = ready_cluster(seed=seed)
        cluster.run_program(main, cluster)
        values.add(cluster.get("x"))
        assert cluster.is_linearizable()
        assert Stage(cluster._runner.session).beats()
    assert values == {"Ann", "Bob"}


def test_a_client_gives_up_on_a_member_that_is_paused_during_its_request():
    cluster = ready_cluster()
    request = cluster.put("x", "new", wait=False)
    request.member.pause()
    with pytest.raises(OutcomeUnknownError, match="without a response"):
        request.result()
    assert request.latency_ms == 8000


def test_a_member_becomes_ready_under_a_steady_load():
    cluster = ready_cluster(latency_ms=40)
    follower = cluster.followers[0]
    follower.crash()
    cluster.act("load 100")
    cluster.run(ms=500)
    follower.restart()
    assert follower.get("x", serializable=True) == "old"


def led_by_s1():
    cluster = ready_cluster()
    enter(cluster, "move-leader 1", "sleep 1")
    return cluster


def test_etcdctl_waits_for_a_member_that_restarts():
    cluster = led_by_s1()
    enter(cluster, "crash S1", "put z 9 --endpoints=S1 --command-timeout=20s &", "sleep 3")
    assert cluster.get("z") is None
    assert enter(cluster, "start S1", "wait; get z") == "z\n9"


@pytest.mark.parametrize("command", ["get x", "put x new", "lock a", "endpoint hashkv"])
def test_etcdctl_dials_until_its_deadline(command):
    cluster = led_by_s1()
    cluster["S1"].crash()
    before = cluster._runner.world.now
    assert "deadline exceeded" in enter(cluster, f"{command} --endpoints=S1 --command-timeout=2s")
    assert cluster._runner.world.now - before == 2000


def test_etcdctl_fails_at_once_in_the_papers_profile():
    cluster = Cluster(3)
    cluster.put("x", "old")
    cluster["S1"].crash()
    before = cluster._runner.world.now
    assert "connection refused" in enter(cluster, "get x --endpoints=S1")
    assert cluster._runner.world.now - before < 100


def test_a_crash_fails_a_write_in_flight_but_a_read_is_retried():
    cluster = led_by_s1()
    flags = "--endpoints=S1 --command-timeout=20s"
    enter(cluster, "pause S2", "pause S3", f"put y 2 {flags} &", f"get x {flags} > got &")
    assert "Unavailable desc = transport is closing" in enter(cluster, "crash S1")
    assert enter(cluster, "resume S2", "resume S3", "start S1", "wait; cat got") == "x\nold"


def test_a_refused_connection_names_the_members_address():
    assert "dial tcp 127.0.0.1:2381:" in enter(ready_cluster(), "crash S2", "get x --endpoints=S2")


@pytest.mark.parametrize(("seconds", "outcome"), [(1, "added as learner"), (6, "unhealthy")])
def test_a_paused_member_counts_until_its_connection_times_out(seconds, outcome):
    add = "member add S4 --peer-urls=http://127.0.0.1:2386 --learner"
    assert outcome in enter(led_by_s1(), "pause S3", f"sleep {seconds}", add)


REMOVE_S3 = {
    "Python": lambda cluster: cluster.remove_member("S3"),
    "prompt": lambda cluster: enter(cluster, "member remove 3"),
}


@pytest.mark.parametrize("front_end", REMOVE_S3)
def test_a_removed_member_that_is_paused_exits_when_it_resumes(front_end):
    cluster = led_by_s1()
    enter(cluster, "pause S3", "sleep 6")
    REMOVE_S3[front_end](cluster)
    cluster.run(seconds=1)
    assert len(cluster.leader.voters) == 2
    assert cluster["S3"].paused
    assert "permanently removed" in enter(cluster, "resume S3", "sleep 1", "logs S3 -n 1")
    assert cluster["S3"].crashed


@pytest.mark.parametrize("seed", range(4))
def test_a_leader_logs_its_own_removal(seed):
    cluster = ready_cluster(seed=seed)
    name = cluster.leader.name
    log = enter(cluster, f"member remove {name[1]} --endpoints={name}", f"logs {name}")
    assert "permanently removed" in log
    assert "received signal" not in log


@pytest.mark.parametrize("command", ["add S4", "learner S4"])
def test_the_menu_says_that_it_starts_a_member(command):
    controller = Controller(ready_cluster()._runner.session)
    controller.do("more", command)
    assert "S4 starts by itself" in controller.notice


SECOND_LEARNER = {
    "Python": lambda cluster: cluster.add_member(learner=True),
    "scene": lambda cluster: cluster.act("change S1 +S5 learner"),
    "menu": lambda cluster: cluster._runner.session.add_learner(5),
    "etcdctl": lambda cluster: cluster.etcdctl("member add S5 --learner --peer-urls=http://s5:1"),
}


@pytest.mark.parametrize("front_end", SECOND_LEARNER)
def test_every_front_end_rejects_a_second_learner(front_end):
    cluster = ready_cluster()
    cluster.add_member(learner=True)
    with pytest.raises((RequestError, UserError), match="too many learner members"):
        SECOND_LEARNER[front_end](cluster)
    assert len(cluster) == 4


@pytest.mark.parametrize(("is_checked", "voters"), [(True, 3), (False, 4)])
def test_an_explicit_setting_turns_the_check_off(is_checked, voters):
    cluster = ready_cluster(reject_unsafe_changes=is_checked)
    cluster.followers[0].crash()
    with suppress(RequestError):
        cluster.add_member(start=False)
    assert len(cluster.leader.voters) == voters


def test_a_mistyped_addition_costs_a_sole_member_its_quorum():
    cluster = ready_cluster(1)
    assert "start S2" in enter(cluster, "member add typo --peer-urls=http://127.0.0.1:9999")
    assert "deadline exceeded" in enter(cluster, "put x new")


def test_the_shortcut_starts_a_member_that_the_prompt_has_added():
    cluster = ready_cluster()
    add = "member add S4 --peer-urls=http://127.0.0.1:2386"
    assert "4, unstarted" in enter(cluster, add, "member list")
    assert "4, started" in enter(cluster, "start S4 empty", "sleep 1", "restart S4", "member list")
    assert cluster["S4"].store == {"x": "old"}


def test_a_program_is_told_of_the_shortcuts_that_it_takes(capsys, tmp_path):
    cluster = ready_cluster()
    cluster.etcdctl("get x")
    assert capsys.readouterr().err == ""
    cluster.etcdctl("member add S4 --peer-urls=http://s4:2380")
    assert "starts by itself" in capsys.readouterr().err
    cluster["S1"].crash()
    cluster.run(seconds=5)
    cluster.etcdctl("get x")
    assert "asks only S1" in capsys.readouterr().err
    cluster.save(tmp_path / "run.recording")
    loaded = Cluster.load(tmp_path / "run.recording")
    assert Prompt(loaded._runner.session).lines() == Prompt(cluster._runner.session).lines()


@pytest.mark.parametrize(("line", "members"), [("defrag", 1), ("defrag --cluster", 3)])
def test_defrag_goes_only_to_its_endpoints(line, members):
    assert ready_cluster().etcdctl(line).count("Finished defragmenting") == members


@pytest.mark.parametrize("line", ["cut 2>3", "cut 2>3; true", "partition 2|13"])
def test_the_prompt_says_which_links_a_cut_heals(line):
    cluster = Cluster(3)
    assert enter(cluster, "cut 1>3", "cut 1>3 3>1") == ""
    assert "heals 1>3 3>1" in enter(cluster, line)


@pytest.mark.parametrize("profile", ["etcd-3.3", "etcd-3.5"])
def test_a_table_of_logs_can_still_lose_an_entry(profile):
    cluster = Cluster.from_logs("1 2 / 1 2 / 1 2 / 1 / 1 3", profile=profile)
    cluster.lose_entry("S1", 2)
    assert cluster["S1"].entry(2).term == 3


def test_a_change_waits_for_a_member_that_has_just_started():
    cluster = ready_cluster(1)
    second = cluster.add_member()
    cluster.add_member()
    cluster.remove_member(second)
    assert [voter.name for voter in cluster.leader.voters] == ["S1", "S3"]


def test_a_change_does_not_wait_for_a_member_that_is_down():
    cluster = ready_cluster()
    cluster.followers[0].crash()
    before = cluster.now_ms
    with pytest.raises(RequestError, match="unhealthy cluster"):
        cluster.add_member()
    assert cluster.now_ms == before


def test_in_an_old_run_without_fidelity_only_etcdctl_rejects_an_unsafe_change(tmp_path):
    old = engine_1.with_corrections(replace(default_setup(profile="etcd-3.5"), engine=1))
    make_recording(old, [], "").save(tmp_path / "old.recording")
    cluster = Cluster.load(tmp_path / "old.recording")
    cluster.put("x", "1")
    cluster.run(ms=6000)
    cluster.followers[0].crash()
    assert "unhealthy cluster" in enter(cluster, "member add S4 --peer-urls=http://s4:1")
    assert cluster.add_member() in cluster.leader.voters


@pytest.mark.parametrize(
    ("engine", "is_accepted"),
    [("", False), ("; engine 1", True), ("; engine 1; fidelity 1", False)],
)
def test_a_scenes_change_is_checked_unless_it_is_old(engine, is_accepted, tmp_path):
    scene = tmp_path / "mine.txt"
    setup = f"setup: knob reject_unsafe_changes on{engine}"
    scene.write_text(f"claim: It grows.\n{setup}\nstart: elect S1; crash S3\n\nstep\n", "utf-8")
    cluster = Cluster.from_scene(scene)
    with suppress(UserError):
        cluster.act("change S1 +S4")
    assert bool(cluster.requests) == is_accepted


def test_an_addition_that_older_releases_reject_names_the_release_that_accepts_it():
    line = "member add S6 --peer-urls=http://127.0.0.1:2390"
    assert "3.5.30" not in enter(ready_cluster(5), line)
    cluster = ready_cluster(5)
    cluster.followers[0].crash()
    assert "3.5.30" in enter(cluster, line)


def test_a_learner_cannot_force_a_new_cluster():
    cluster = ready_cluster(learners=1)
    assert "removed all voters" in enter(cluster, "stop S4", "start S4 --force-new-cluster")
    assert "S4" not in enter(cluster, "ps")


def test_the_client_accepts_any_kind_of_integer():
    class Integer:
        def __init__(self, value):
            self.value = value

        def __index__(self):
            return self.value

    async def main(etcd):
        lease = await etcd.grant(Integer(5))
        await etcd.put("y", "1", lease=Integer(lease.id))
        assert (await etcd.txn(when=[Key("y").version == Integer(1)])).succeeded
        return await lease.renew()

    cluster = ready_cluster()
    assert cluster.run_program(main, cluster.client("Ann")) == 5
