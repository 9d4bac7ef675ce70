"""Members that join and leave, and restores, in the stepper."""

import json
import re
from functools import cache

import pytest

from learnetcd import Cluster, TinyCluster, events
from learnetcd.cli.check_tiny import Breakpoints, run_scenarios
from learnetcd.errors import RequestRejectedError, UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import MEMBER_STORIES, find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.search import Search
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial, try_scenario
from learnetcd.tiny_stepper.narration import inside
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.narration.code_view.code import NO_SOURCE
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.runs.run import TinyRun, open_run
from learnetcd.tiny_stepper.runs.saved_run import read_run, write_run
from learnetcd.tiny_stepper.simulator.loading.sources import FOLDER, read_sources
from learnetcd.view_model.facts.quorum import standing_meters
from learnetcd.view_model.pictures import INSIDE
from learnetcd.view_model.target import Target
from learnetcd_tui.app.etcdctl_prompt import parse_at, send_input
from learnetcd_tui.players.tiny_controller import TinyController
from tests.tiny_stepper.copies import copy_with, play_until
from tests.tiny_stepper.projects import PRE_VOTE_AS_FOLLOWER, copy_of


@cache
def played(name):
    (scenario,) = find_scenarios(name)
    trial = Trial(scenario, TinyRun(scenario.configure(read_sources(layers=True)), 1))
    assert trial.finish().outcome == "passed", trial.verdict
    return trial.run


def beat_with(name, words):
    return next(beat for beat in played(name).beats() if words in beat.caption)


def etcdctl(cluster, line):
    """Type a command at the leader, and return what it prints."""
    cluster._run.etcdctl(cluster.wait_for_leader().name, line)
    cluster.run_until(lambda: cluster.requests[-1].done)
    return cluster._run.moment.jobs[-1].output.rstrip()


@pytest.mark.parametrize("name", [scenario.name for scenario in MEMBER_STORIES])
def test_each_count_goes_by_its_owners_roster(name):
    run = played(name)
    for number, moment in enumerate(run.moments):
        beat = moment.beat
        assert not beat.after.violation
        assert not re.search(
            r"[0-9a-f]{15}|But entry|Your code|The message is|changes no key",
            beat.caption + beat.why,
        )
        for meter in beat.after.meters:
            roster = moment.states[beat.after.name(meter.owner)].roster
            assert (meter.slots, meter.needed) == (len(roster), len(roster) // 2 + 1)
            assert not meter.reached or len(meter.yes) >= meter.needed
        assert inside.with_inside(beat, run.moments[: number + 1], "").board


def test_a_member_counts_before_it_starts_and_catches_up_by_snapshot():
    beat = beat_with("join", "S1 adopts the roster that adds S4")
    assert [member.status for member in beat.after.members][3:] == ["not started"]
    assert [(meter.needed, meter.slots) for meter in standing_meters(beat.after)] == [(3, 4)]
    assert beat.code.function == "set_voters"
    assert "synced its commit index" in beat.why
    assert not any("removed" in text for text in beat_with("join", "commits x=1").differences)
    assert any("removed" in text for text in beat_with("missed-removal", "tells S2").differences)
    assert beat_with("join", "S4 installs the snapshot")
    assert beat_with("join", "S4 learns the roster from the snapshot: S1, S2, S3 and S4.")


@pytest.mark.parametrize(
    ("name", "words", "function"),
    [
        ("join", "S2 replies that it is up", "receive"),
        ("join", "responds to member add S4", "add"),
        ("rival-changes", "because the change in entry 5 is not committed yet", "propose"),
        ("missed-removal", "replies that S2 has been removed", "admits"),
        ("missed-removal", "tells S2 that S2 has been removed", "admits"),
        ("restore", "which is from another cluster", "admits"),
        ("restore", "get the backup as a snapshot", "found"),
    ],
)
def test_a_step_outside_rafts_core_shows_its_code(name, words, function):
    assert beat_with(name, words).code.function == function


def test_a_change_that_the_roster_refuses_is_committed_all_the_same():
    cluster = TinyCluster(layers=True)
    assert etcdctl(cluster, "member add twin http://s2:2380") == "membership: peerURL exists"
    cluster._run.draw()
    refusals = [beat for beat in cluster._run.beats() if "the roster refuses it" in beat.caption]
    assert refusals[0].code.function == "set_url"
    assert len(cluster.members) == 3


def test_a_sole_leader_that_has_added_a_member_steps_down_for_lack_of_a_majority():
    cluster = TinyCluster(1, layers=True)
    cluster.add_member(start=False)
    cluster._run.perform(Command("put", "S1", key="x", value="1"))
    cluster._run.draw()
    beat = play_until(cluster._run, "step-down")
    assert "no majority" in beat.caption
    assert beat.code.function == "check_quorum"


def test_a_commit_record_takes_no_step_and_is_no_risk():
    def beats(**options):
        run = open_run(**options)
        while not run.moment.has_caught_up or not run.moment.is_quiet:
            run.next()
        run.perform(Command("crash", "S1"))
        return [(beat.kind, beat.topic, beat.why, len(beat.occurrences)) for beat in run.beats()][
            1:
        ]

    assert beats(layers=True) == beats(v3=True) == beats()


def test_a_run_of_0_20_removes_the_member_that_had_its_id(tmp_path):
    cluster = TinyCluster(layers=True)
    etcdctl(cluster, "member remove S3")
    path = tmp_path / "run"
    write_run(cluster._run, path)
    old = '{"verb": "delete", "name": "S1", "key": "6f9f7d7e", "operation": "member remove"}'
    text, replaced = re.subn(r'{"verb": "etcdctl".*', old, path.read_text())
    assert replaced == 1
    path.write_text(text.replace("run 5", "run 4"))
    saved = read_run(path)
    run = open_run(**saved.settings)
    assert saved.play(run) == ""
    assert run.moment.states["S1"].roster == ("S1", "S2")


def test_a_backup_of_0_20_is_restored():
    cluster = TinyCluster(layers=True)
    cluster.restore(json.dumps({"data": '[1, [["/x", "1", 1, 1]]]', "crc32": 735956682}))
    assert cluster.get("x") == "1"


def test_a_removed_leader_leaves():
    beat = beat_with("removed-leader", "its process ends")
    assert (beat.after.members[0].status, beat.after.members[0].up) == ("removed", False)
    assert not any(action.member == 1 for action in played("removed-leader").actions())


def test_a_saved_run_keeps_a_restore_and_a_new_member(tmp_path):
    cluster = TinyCluster(layers=True)
    cluster.put("x", "1")
    cluster.add_member()
    cluster.restore(cluster.backup())
    write_run(cluster._run, tmp_path / "run")
    saved = read_run(tmp_path / "run")
    run = open_run(**saved.settings)
    assert saved.play(run) == ""
    assert run.moment.states == cluster._run.moment.states


def test_stepping_back_undoes_an_addition():
    cluster = TinyCluster(layers=True)
    cluster.put("x", "1")
    start = cluster.trace()[-1]
    added = cluster.add_member()
    cluster.back(to=start)
    with pytest.raises(UserError, match="undone"):
        _ = added.role
    assert cluster.get("x") == "1"
    assert len(cluster.members) == 3


def has_change(cluster):
    return any(entry.command == "add member" for entry in cluster["S1"].log)


def test_a_member_can_stay_selected_while_the_user_steps_back_past_its_addition():
    controller = TinyController(played("rival-changes"))
    controller.select(Target("member", member=4))
    controller.show(INSIDE)
    end = controller.run.number
    for number in range(end, end - 25, -1):
        controller.run.seek(number)
        assert controller.view().beat.board
        assert controller.actions()
    assert not controller.selected_member
    controller.run.seek(end)


def test_a_change_survives_a_power_failure_after_any_of_its_steps():
    base = TinyCluster(layers=True)
    base.put("x", "1")
    base._run.etcdctl("S1", "member add S4 http://s4:2380")
    sizes = set()
    while not base.requests[-1].done:
        base._run.perform(Command("next"))
        if base._run.moment.beat.kind not in ("commit", "fsync") or not has_change(base):
            continue
        cluster = base.fork()
        for member in cluster.members[:3]:
            member.crash()
        for member in cluster.members[:3]:
            member.restart()
        assert cluster.get("x") == "1"
        assert len(cluster.leader._state.roster) == len(cluster.members)
        assert not cluster.violations
        sizes.add(len(cluster.members))
    assert 4 in sizes


def test_both_clusters_replace_a_member_with_the_same_calls():
    def replace_member(cluster):
        cluster.put("x", "1")
        failed = next(member for member in cluster if not member.is_leader)
        failed.crash()
        cluster.remove_member(failed)
        new = cluster.add_member()
        cluster.run(seconds=1)
        changes = cluster.trace(events.MembershipChanged)
        sizes = [len(change.voters) for change in changes if change.member == cluster.leader]
        return new.name, new.store, len(cluster.members), failed.crashed, sizes

    assert replace_member(TinyCluster(layers=True)) == replace_member(Cluster())


def test_a_restore_forgets_later_writes_and_the_old_roster():
    cluster = TinyCluster(layers=True)
    cluster.put("x", "1")
    cluster.remove_member(cluster.leader)
    backup = cluster.backup()
    cluster.put("x", "oops")
    cluster.add_member()
    with pytest.raises(UserError, match="damaged"):
        cluster.restore(backup.replace("x", "y"))
    cluster.restore(backup)
    assert cluster.get("x") == "1"
    assert cluster.add_member().name == "S5"
    assert not cluster.violations


def test_changes_need_the_layers_and_all_members():
    with pytest.raises(UserError, match="layers=True"):
        TinyCluster().add_member()
    cluster = TinyCluster(layers=True)
    cluster.add_member(start=False)
    with pytest.raises(RequestRejectedError, match="unhealthy"):
        cluster.add_member()
    cluster.remove_member("S4")
    with pytest.raises(UserError, match="removed"):
        cluster["S4"].restart()


def test_the_prompt_prints_what_etcdctl_does():
    cluster = TinyCluster(layers=True)
    added = etcdctl(cluster, "member add spare http://spare.example:7001")
    member_id = re.match(r"Added member named spare with ID (\w+) to cluster\n", added)[1]
    assert f"{member_id}[unstarted]: peerURLs=http://spare" in etcdctl(cluster, "member list")
    assert etcdctl(cluster, "cluster-health").endswith("cluster is degraded")
    cluster["S4"].restart()
    cluster.run(seconds=1)
    assert etcdctl(cluster, "cluster-health").endswith("cluster is healthy")
    assert f"etcdctl member remove {member_id}" in etcdctl(cluster, "member remove spare")
    removed = etcdctl(cluster, f"member remove {member_id}")
    assert removed == f"Removed member {member_id} from cluster"
    with pytest.raises(UserError, match="<name> <peerURL>"):
        etcdctl(cluster, "member add spare")


def test_a_copy_of_an_earlier_release_is_told_how_to_upgrade(tmp_path):
    folder = copy_with(tmp_path, "raft.py", (FOLDER / "raft.py").read_text().replace("CHANGE", "X"))
    (folder / "etcd.py").unlink()
    assert TinyCluster(folder).wait_for_leader()
    verdict = try_scenario(MEMBER_STORIES[0], folder)
    assert verdict.outcome == "skipped"
    assert "learnetcd lesson start ." in verdict.reason


def test_a_finished_project_is_not_failed_for_a_change_of_members(tmp_path, capsys):
    folder = copy_of(tmp_path, PRE_VOTE_AS_FOLLOWER)
    outcomes = run_scenarios(folder, find_scenarios("removal-crash"), Breakpoints())
    assert outcomes == {"removal-crash": "skipped"}
    assert "cannot change its members" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("name", "file", "line"),
    [
        ("join", "raft", "self.quorum = len(voters)"),
        ("join", "raft", "self.peers = [name for"),
        ("join", "raft", "self.next_index = {peer"),
        ("join", "raft", "self.match_index = {peer"),
        ("join", "state", "self.roster.restore(roster)"),
        ("join", "etcd", "self.nursery.start_soon(self.membership.publish"),
        ("removed-leader", "raft", 'self.follow("")'),
        ("missed-removal", "cluster/transport", "self.peers.send(message.sender, Removed())"),
        ("missed-removal", "cluster/transport", "self.removed.set()"),
        ("rival-changes", "raft", "return  # the members change"),
        ("removal-crash", "etcd", "self.raft.save_commit()"),
        ("removal-crash", "cluster/membership", "return any(index"),
        ("restore", "cluster/backup", "await member.reads.catch_up()"),
    ],
)
def test_a_scenario_fails_without_the_line_that_it_is_about(name, file, line, tmp_path):
    file = f"{file}.py"
    (whole,) = re.findall(f"{re.escape(line)}.*", (FOLDER / file).read_text())
    (scenario,) = find_scenarios(name)
    verdict = try_scenario(scenario, copy_with(tmp_path, file, {whole: "pass"}))
    assert verdict.outcome == "failed"


def test_deleting_a_line_about_members_opens_the_run_that_needed_it(tmp_path):
    line = "        self.quorum = len(voters) // 2 + 1\n"
    search = Search(Watcher(copy_with(tmp_path, "raft.py", {line: ""})))
    while not (search.found or search.poll()):
        pass
    assert "2 of 4 copies" in search.found.failure
    assert "majorities overlap" in search.found.purpose


def type_at(controller, line):
    """Type a command in the TUI, and return its report."""
    moment = controller.run.moment
    name = moment.leader or "S1"
    return send_input(controller, name, parse_at(moment, name, line), controller.perform)


def after_typing(*lines):
    controller = TinyController(open_run(layers=True))
    while not controller.run.moment.has_caught_up:
        controller.next()
    for line in lines:
        type_at(controller, line)
    return controller


def test_a_restore_is_shown_with_its_own_reason_and_the_restored_keys():
    controller = after_typing("put a 1", "snapshot save b", "set /late 1", "snapshot restore b")
    beat = controller.view().beat
    assert "S1, S2 and S3 get the backup" in beat.caption
    assert "written after it is gone" in beat.why
    assert controller.run.moment.uses_v3
    assert controller.run.moment.beat.why == beat.why
    kinds = [occurrence.kind for occurrence in beat.occurrences]
    assert (kinds.count("new-cluster"), kinds.count("lost-entries")) == (3, 0)


def test_a_restored_member_keeps_its_name_and_its_url():
    controller = after_typing("member add m4 http://m4:7001", "backup --backup-dir b")
    type_at(controller, "restore --backup-dir b")
    type_at(controller, "set /a 1")
    assert "name=m4 peerURLs=http://m4:7001" in type_at(controller, "member list").output
    while not controller.run.moment.has_caught_up:
        controller.next()
    assert controller.run.moment.states["S4"].store == {"a": "1"}


@pytest.mark.parametrize(
    "line",
    [
        "member add m4 http://m4:2380",
        "member add m4 --peer-urls=http://m4:2380",
        "member update S3 http://m3:2380",
        "member remove S3",
        "ETCDCTL_API=3 member remove S3",
    ],
)
def test_the_response_to_a_change_shows_its_function_and_its_rule(line):
    beat = after_typing(line).view().beat
    assert f"responds to member {beat.code.function}" in beat.caption
    assert beat.why


@pytest.mark.parametrize("line", ["endpoint status", "lease list", "cluster-health"])
def test_a_response_without_code_does_not_blame_python(line):
    assert after_typing(line).view().beat.code != NO_SOURCE


def test_a_crash_that_brings_back_the_old_quorum_says_so():
    controller = after_typing("member add m4 http://m4:2380")
    controller.run.perform(Command("crash", controller.run.moment.leader))
    beat = controller.run.moment.beat
    assert [(meter.needed, meter.slots) for meter in standing_meters(beat.after)] == [(2, 3)]
    assert "quorum is 2 of 3" in beat.caption


def test_starting_an_added_member_is_advised_if_that_restores_the_quorum():
    controller = after_typing("member add m4 http://m4:2380", "set /a 1")
    assert not controller.quorum_advice
    controller.run.perform(Command("crash", "S3"))
    controller.show_round()
    assert "Starting S4" in controller.view().beat.aside
    assert "Starting S4" in type_at(controller, "set /a 2").note
    controller.run.perform(Command("restart", "S4"))
    assert not controller.quorum_advice
    while not controller.run.moment.has_caught_up:
        controller.next()
    assert type_at(controller, "set /a 3").output == "3"


def test_a_member_whose_name_is_lost_with_the_leader_proposes_it_again():
    controller = after_typing("member add m4 http://m4:2380")
    run = controller.run
    run.perform(Command("restart", "S4"))
    while not any("publish" in one.command for one in run.moment.states["S1"].log.entries):
        run.next()
    run.perform(Command("crash", "S1"))
    while not run.moment.lasting_leader:
        controller.next()
    report = type_at(controller, "member list")
    assert "unstarted" in report.output
    assert "retries" in report.note
    while run.moment.beat.after.now_ms < 7000:
        controller.next()
    assert "name=m4" in type_at(controller, "member list").output
