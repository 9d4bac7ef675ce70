"""The bundled incidents: two repairs solve each, and neither its trap nor waiting does."""

import re

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import (
    FOLDER,
    INCIDENTS,
    MEMBER_INCIDENTS,
    load_scene,
)
from learnetcd.stepping.stage.incidents.incident import incident_view
from learnetcd.views.controller.on_call import OnCall

SLOW_TIMERS = "--heartbeat-interval=300 --election-timeout=3000"
BUMP = "--bump-revision 1000 --mark-compacted"
COMPACT = load_scene("on-call-no-space").incident.repair[1:3]


def peer_url(member):
    return f"http://127.0.0.1:{2378 + 2 * member}"


def peers(members):
    return ",".join(f"S{member}={peer_url(member)}" for member in members)


def restore(backup, members, flags="", cluster=None):
    """Restore some members into their usual data directories, and start them."""
    names = " ".join(f"S{member}" for member in members)
    return [
        f"stop {names}",
        *(
            f"rm -rf S{member}.etcd; etcdutl snapshot restore {backup} --name S{member} "
            f"--initial-advertise-peer-urls {peer_url(member)} "
            f"--initial-cluster {peers(cluster or members)} {flags}"
            for member in members
        ),
        f"start {names}",
        "sleep 1",
    ]


SECOND_REPAIRS = {
    "on-call-rolling-restart": [
        "etcdctl --endpoints=S2 snapshot save copy.db",
        *("systemctl stop S2", "systemctl start S2", "etcdctl move-leader 2"),
        *("systemctl restart S1", "systemctl restart S3"),
    ],
    "on-call-no-space": [
        *(f"restart S{member} --quota-backend-bytes=8000000" for member in (2, 3, 1)),
        "etcdctl alarm disarm",
    ],
    "on-call-lost-member": [
        "etcdctl member remove 3",
        f"etcdctl member add S4 --learner --peer-urls={peer_url(4)}",
        f"etcd --name S4 --initial-cluster-state existing --initial-cluster {peers((1, 2, 4))}",
        "etcdctl member promote 4",
    ],
    "on-call-slow-writes": ["restart S1"],
    "on-call-leader-changes": [
        "stop S1 S2 S3",
        "start S1 S2 S3 --heartbeat-interval=100 --election-timeout=1000",
        "sleep 3",
    ],
    "on-call-missing-keys": [
        "for key in config/database config/replicas; do "
        "etcdctl put $key $(etcdctl get $key --rev=4 --print-value-only); done"
    ],
    "on-call-missing-again": [
        "stop S2 S3",
        *restore("backup.db", [1], BUMP),
        f"etcdctl member add S4 --peer-urls={peer_url(4)}",
        f"start S4 --initial-cluster-state existing --initial-cluster {peers((1, 4))}",
        "sleep 5",
        f"etcdctl member add S5 --peer-urls={peer_url(5)}",
        f"start S5 --initial-cluster-state existing --initial-cluster {peers((1, 4, 5))}",
    ],
    "on-call-lost-quorum": [
        "etcdctl --endpoints=S3 snapshot save survivor.db",
        *restore("survivor.db", [3, 4, 5]),
    ],
}

BACKUP = "etcdctl snapshot save backup.db"
TRAPS = [
    ("on-call-rolling-restart", [BACKUP, "stop S2 S3", "start S2 S3", "restart S1"], "stalls"),
    ("on-call-rolling-restart", [BACKUP, "systemctl restart S2 S3", "restart S1"], "stalls"),
    ("on-call-rolling-restart", [BACKUP, "stop S2 S3; start S2 S3", "restart S1"], "stalls"),
    ("on-call-rolling-restart", [BACKUP, "restart S2 & restart S3", "restart S1"], "stalls"),
    ("on-call-rolling-restart", [BACKUP, "restart S1", "restart S2", "restart S3"], "one election"),
    ("on-call-rolling-restart", ["restart S2", BACKUP, "restart S3", "restart S1"], "taken first"),
    ("on-call-no-space", ["etcdctl del report"], "is lost"),
    ("on-call-no-space", [*COMPACT, "etcdctl alarm disarm"], "Writes succeed"),
    (
        "on-call-no-space",
        [*COMPACT, "etcdctl defrag --endpoints=S1", "etcdctl alarm disarm"],
        "Writes succeed",
    ),
    ("on-call-lost-member", [f"etcdctl member add S4 --peer-urls={peer_url(4)}"], "survive"),
    ("on-call-lost-member", ["etcdctl member remove 2"], "survive"),
    ("on-call-slow-writes", [f"restart S2 {SLOW_TIMERS}", f"restart S3 {SLOW_TIMERS}"], "fast"),
    ("on-call-leader-changes", [f"restart S1 {SLOW_TIMERS}"], "disrupt the others"),
    ("on-call-missing-keys", restore("backup.db", [1, 2, 3], BUMP), "No order is lost"),
    ("on-call-missing-again", restore("backup.db", [2], BUMP, cluster=[1, 2, 3]), "keys are back"),
    ("on-call-missing-again", restore("backup.db", [1, 2, 3]), "No watcher"),
    (
        "on-call-missing-again",
        [
            line.replace("1000", "2000") if "rf S3" in line else line
            for line in restore("backup.db", [1, 2, 3], BUMP)
        ],
        "One cluster",
    ),
    ("on-call-lost-quorum", restore("backup.db", [3, 4, 5], BUMP), "is lost"),
]
"""The incident, the lines, and a part of the goal that they miss."""


def play(name, lines, seed=1):
    """Type some lines. Return the incident, and the transcript for a failure's message."""
    session = Session.open(name, seed=seed)
    printed = Prompt(session).run("\n".join(lines))
    assert not session.history.timeline.world.judge.violations
    return incident_view(session), "\n".join(line.ps1 + line.text for line in printed)


def test_every_incident_is_listed_and_has_a_second_repair_and_a_trap():
    files = {entry.name.removesuffix(".txt") for entry in FOLDER.iterdir()}
    assert {name for name in files if name.startswith("on-call-")} == {*INCIDENTS}
    assert {*MEMBER_INCIDENTS} == {*SECOND_REPAIRS} == {name for name, _, _ in TRAPS}


@pytest.mark.parametrize("seed", [1, 2, 3])
@pytest.mark.parametrize("name", MEMBER_INCIDENTS)
def test_the_reference_repair_solves_each_variant_without_harm(name, seed):
    view, transcript = play(name, load_scene(name, seed).incident.repair, seed)
    assert view.is_solved, f"{view.goals}\n{transcript}"
    assert {command.effect for command in view.review} - {"none"} == {"helped"}, view.review
    assert len(view.hints) == 3
    assert view.prevention


@pytest.mark.parametrize("name", MEMBER_INCIDENTS)
def test_another_repair_counts_too(name):
    view, transcript = play(name, SECOND_REPAIRS[name])
    assert view.is_solved, f"{view.goals}\n{transcript}"
    assert {command.effect for command in view.review} - {"none"} == {"helped"}, view.review


@pytest.mark.parametrize(("name", "lines", "goal"), TRAPS)
def test_a_trap_misses_a_goal(name, lines, goal):
    view, transcript = play(name, lines)
    assert any(goal in one.text and not one.is_reached for one in view.goals), transcript
    was_rejected = "Error: etcdserver: unhealthy cluster" in transcript  # and changed nothing
    assert sum(bool(one.why) for one in view.goals) == 1 or was_rejected, view.goals


def debrief(name, lines):
    """The texts of the notes, by their kind."""
    session = Session.open(name)
    Prompt(session).run("\n".join(lines))
    view, notes = OnCall(session).view(), {}
    assert view.is_solved, view.goals
    for kind, _, text in view.notes:
        notes.setdefault(kind, []).append(text)
    return notes


def test_a_line_is_a_mistake_only_if_the_repair_works_without_it():
    lines = ["etcdctl alarm disarm", "stop S2", "start S2 --quota-backend-bytes=8000000"]
    notes = debrief("on-call-no-space", [*lines, *SECOND_REPAIRS["on-call-no-space"][1:]])
    assert [text.split("`")[1] for text in notes["early"]] == ["etcdctl alarm disarm"]
    assert "postpones" in notes["price"][0]


def test_a_huge_election_timeout_gets_a_price_and_no_praise():
    flags = "--heartbeat-interval=800 --election-timeout=8000"
    notes = debrief("on-call-leader-changes", [f"restart S1 S2 S3 {flags}", "sleep 30"])
    assert {"harmed", "price"} <= {*notes}
    assert "helped" not in notes


def test_each_step_of_a_recovery_has_its_own_credit_and_the_flag_must_be_removed():
    notes = debrief("on-call-lost-quorum", load_scene("on-call-lost-quorum").incident.repair)
    sentences = [text.partition("\n")[2] for text in notes["helped"]]
    assert len(sentences) == len({*sentences}) == 8
    assert "--force-new-cluster" in notes["afterward"][0]


def test_the_dead_member_stays_unlisted_while_its_successor_has_not_started():
    view, _ = play("on-call-lost-member", load_scene("on-call-lost-member").incident.repair[:-3])
    assert [goal.is_reached for goal in view.goals] == [True, True, False, True]


@pytest.mark.parametrize("name", MEMBER_INCIDENTS)
def test_waiting_solves_nothing(name):
    view, _ = play(name, ["sleep 12"], seed=2)
    assert not view.is_solved
    assert view.review[0].effect == "none"


@pytest.mark.parametrize("line", [f"member add S4 --peer-urls={peer_url(4)}", "member remove 2"])
def test_a_dead_endpoint_does_not_hide_why_a_change_was_rejected(line):
    _, transcript = play("on-call-lost-member", [line])
    assert "Error: etcdserver: unhealthy cluster" in transcript


@pytest.mark.parametrize("flags", ["", "--name copy --listen-client-urls http://127.0.0.1:2385"])
def test_keys_can_be_copied_from_a_backup_that_runs_beside_the_cluster(flags):
    read = "etcdctl --endpoints=127.0.0.1:2385 get $key --print-value-only"
    view, transcript = play(
        "on-call-missing-again",
        [
            "etcdutl snapshot restore backup.db --data-dir copy",
            f"etcd --data-dir copy {flags} &",
            "sleep 3",
            f"for key in config/database config/token; do etcdctl put $key $({read}); done",
        ],
    )
    assert view.is_solved, f"{view.goals}\n{transcript}"
    assert "--endpoints=http://127.0.0.1:2385" in transcript
    assert "keeps running" not in transcript
    assert [one.effect for one in view.review] == ["none", "none", "none", "helped"]
    assert "copied from the backup" in view.review[-1].sentence


def test_a_spare_that_is_started_before_it_is_added_takes_no_writes():
    lines = ["restart S3 --force-new-cluster", "start S4", "sleep 5"]
    view, transcript = play("on-call-lost-quorum", lines)
    assert [goal.is_reached for goal in view.goals] == [True, True, False]
    assert "S4 is in a separate cluster" in transcript


def test_an_outage_is_measured_from_the_last_write_that_succeeded():
    add = f"etcdctl --endpoints=S3 member add S4 --peer-urls={peer_url(4)}"
    view, _ = play("on-call-lost-quorum", ["restart S3 --force-new-cluster", add, "sleep 20"])
    assert re.fullmatch(r"No write has succeeded for 2[0-3] s\.", view.goals[0].why)


@pytest.mark.parametrize("typed", ["mkdir \\\n  old", "for name in a b; do\n  mkdir $name\ndone"])
def test_a_command_of_several_lines_is_reviewed_as_one_while_the_cluster_is_down(typed):
    session = Session.open("on-call-missing-again")
    Prompt(session).run(f"stop S1 S2 S3\n {typed}\nls")
    lines = [command.line for command in incident_view(session).review]
    assert lines == ["stop S1 S2 S3", typed, "ls"]
