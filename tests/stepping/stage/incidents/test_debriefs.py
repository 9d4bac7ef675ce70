"""The judge of incidents, on reference repairs into which one more line has been inserted.

`python -m tests.stepping.stage.incidents.test_debriefs [INCIDENT...]` inserts every line at every
position.
"""

import re
import sys
from random import Random

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import INCIDENTS, NODE_INCIDENTS, load_scene
from learnetcd.stepping.stage.incidents.incident import incident_view
from learnetcd.views.controller.on_call import LABELS, OnCall
from tests.stepping.prompt.kubeadm.repairs import (
    BACKUP,
    BUMP,
    CERTIFICATES,
    MANIFESTS,
    RESTORE,
    SET_VOLUME,
    TLS,
    UNPACK,
)
from tests.stepping.stage.incidents.test_wrong_repairs import complaint

ETCDCTL = "etcdctl --endpoints=S1,S2,S3 --command-timeout=1s"
IRRELEVANT = (f"{ETCDCTL} put note 1", f"{ETCDCTL} lease grant 600", "mkdir notes")
HARMFUL = ("rm *.db", f"{ETCDCTL} del orders/ --prefix")
IRRELEVANT_ON_NODE = (
    f"etcdctl {TLS} put note 1",
    f"cp {BACKUP} /root/copy.db",
    "cp /etc/kubernetes/admin.conf /etc/kubernetes/admin.bak",
)
HARMFUL_ON_NODE = (f"rm {BACKUP}", f"rm {MANIFESTS}/kube-scheduler.yaml")

ONLY_LOOKS = re.compile(
    r"sleep|curl|kubectl get|etcd[cu]tl (--\S+ )?(get|endpoint|\w+ list|snapshot status)"
)
"""Every other line of a reference repair has a purpose."""


def play(name, lines, seed=1):
    session = Session.open(name, seed=seed)
    Prompt(session).run("\n".join(lines))
    return session


def verdicts(session):
    """What the reader is told about each command, as (command, kind)."""
    on_call = OnCall(session)
    on_call.do("reveal")
    notes = [one for one in on_call.view().notes if one.kind in LABELS]
    return [(note.text.split("`")[1], note.kind) for note in notes]


def list_insertions(name):
    """Each as (seed, position, line). The variants take turns."""
    lines = IRRELEVANT_ON_NODE + HARMFUL_ON_NODE if name in NODE_INCIDENTS else IRRELEVANT + HARMFUL
    return [
        ((position + number) % 3 + 1, position, line)
        for position in range(len(load_scene(name).incident.repair) + 1)
        for number, line in enumerate(lines)
    ]


def check_insertion(name, seed, position, inserted):
    repair = load_scene(name, seed).incident.repair
    session = play(name, [*repair[:position], inserted, *repair[position:], "sleep 1"], seed)
    found = verdicts(session)
    view = incident_view(session)
    assert (inserted, "helped") not in found, found
    if inserted in IRRELEVANT + IRRELEVANT_ON_NODE:
        assert view.is_solved, view.goals
        assert (inserted, "harmed") not in found, found
    if view.is_solved:
        necessary = [(line, "helped") for line in repair if not ONLY_LOOKS.match(line)]
        assert [one for one in found if one[0] != inserted] == necessary, found
    else:
        assert any(goal.why for goal in view.goals), view.goals
    return session


def check_as_one_line(name, seed):
    line = "; ".join(load_scene(name, seed).incident.repair).replace("&;", "&")
    view = incident_view(play(name, [line, "sleep 2"], seed))
    assert view.is_solved, view.goals


def check_stays_healthy(name, session, seconds):
    prompt = Prompt(session)
    prompt.run(f"sleep {seconds}")
    view = incident_view(session)
    assert view.is_solved, view.goals
    assert not view.review[-1].harms
    if name in NODE_INCIDENTS:
        listed = "\n".join(line.text for line in prompt.run("kubectl get deployments -o yaml"))
        assert sorted(re.findall(r"image: \w+-(\S+)", listed)) == ["1.9", "4.2"], listed
    else:
        assert not complaint(session.history.timeline.world)


@pytest.mark.parametrize("name", INCIDENTS)
def test_only_the_lines_of_the_repair_get_credit_and_its_result_lasts(name):
    insertions = [one for one in list_insertions(name) if one[2] not in HARMFUL + HARMFUL_ON_NODE]
    session = check_insertion(name, *Random(name).choice(insertions))
    check_stays_healthy(name, session, seconds=5)


@pytest.mark.parametrize("name", ["on-call-no-space", "on-call-lost-member"])
def test_a_command_does_not_overtake_the_replication_of_the_one_before(name):
    check_as_one_line(name, seed=2)


def test_a_goal_that_is_lost_again_says_why():
    session = play("on-call-rolling-restart", ["etcdctl snapshot save a.db", "rm a.db"])
    assert incident_view(session).goals[0].why == "There is no snapshot file."


def test_a_late_effect_goes_to_its_cause_and_not_to_the_next_command():
    lines = [f"{UNPACK} {BUMP}", SET_VOLUME, f"rm {BACKUP}", "sleep 3"]
    assert [kind for _, kind in verdicts(play(RESTORE, lines))] == ["helped", "helped", "harmed"]


def test_the_edit_gets_the_blame_for_what_happens_during_a_later_command():
    lines = [UNPACK, SET_VOLUME, f"cp {BACKUP} a.db", "systemctl restart kubelet", "sleep 3"]
    assert verdicts(play(RESTORE, lines)) == [(SET_VOLUME, "harmed")]


def test_a_command_of_several_lines_is_judged_once_although_it_was_repeated():
    restore = f"{UNPACK} \\\n  {BUMP}"
    session = play(RESTORE, [restore, "", restore, SET_VOLUME, "sleep 3"])
    assert verdicts(session) == [(restore, "helped"), (SET_VOLUME, "helped")]
    assert len(session.history.timeline.branches()) == 1


def test_an_open_goal_states_the_symptom_and_a_hint_the_cause():
    session = play(CERTIFICATES, ["kubeadm certs renew all", "sleep 20"])
    on_call = OnCall(session)
    assert on_call.view().goals[0].why == "kubectl fails with its default configuration."
    assert not on_call.view().notes
    on_call.do("hint")
    assert "~/.kube/config" in on_call.view().notes[-1].text
    on_call.do("hint")
    assert [note.label for note in on_call.view().notes] == ["Hint.", "Hint 1."]
    Prompt(session).run("cp /etc/kubernetes/admin.conf ~/.kube/config")
    assert "kubeconfig" not in str(on_call.view())
    on_call.do("hint")
    assert [note.label for note in on_call.view().notes] == ["Hint 1.", "Hint."]
    assert "kubeconfig" in on_call.view().notes[-1].text


def test_the_first_hint_does_not_give_away_the_cause_of_the_alert():
    on_call = OnCall(play("on-call-no-space", ["etcdctl put a 1"]))
    on_call.do("hint")
    assert "versions" not in str(on_call.view())


def test_a_copy_of_a_running_members_database_gets_a_warning_and_no_praise():
    session = play("on-call-rolling-restart", ["cp S1.etcd/member/snap/db b.db"])
    assert "not a safe backup" in incident_view(session).goals[0].why
    assert not verdicts(session)


NO_SPACE = load_scene("on-call-no-space").incident.repair[1:]
LEASED = "etcdctl put config/replicas 12 --lease=$(etcdctl lease grant 60 | cut -d' ' -f2)"
PATIENT = "restart S1 S2 S3 --heartbeat-interval=500 --election-timeout=5000"


@pytest.mark.parametrize(
    ("name", "lines", "goal", "is_true"),
    [
        ("no-space", ["etcdctl del report", *NO_SPACE, "etcdctl put report x"], "is lost", False),
        ("no-space", [*NO_SPACE, "crash S1; crash S2"], "room to grow", True),
        ("no-space", ["stop S3", *NO_SPACE], "room to grow", False),
        ("no-space", ["stop S3", "rm -r S3.etcd", *NO_SPACE], "room to grow", True),
        ("missing-keys", ["etcdctl put config/database db-7", LEASED], "are back", False),
        ("missing-keys", ["stop S1 S2 S3"], "are back", False),
        ("missing-keys", ["stop S1 S2 S3"], "No order is lost", True),
        ("missing-keys", ["stop S1 S2 S3", "rm -r S?.etcd"], "No order is lost", False),
        ("lost-quorum", ["crash S3", "start S3 &", "sleep 1"], "is lost", True),
        ("leader-changes", [PATIENT, "stop S1 S2"], "can disrupt", True),
        ("rolling-restart", ["restart S1 S2 S3", "stop S1"], "been restarted", True),
    ],
)
def test_a_goal_holds_exactly_if_its_words_are_true(name, lines, goal, is_true):
    goals = incident_view(play(f"on-call-{name}", lines)).goals
    assert [one.is_reached for one in goals if goal in one.text] == [is_true]


def test_a_step_before_its_turn_is_too_early_and_reads_are_not_judged():
    reads = ["kubectl get pods", "etcdctl lease list"]
    session = play("on-call-no-space", [*reads, "alarm disarm", "defrag --cluster", *NO_SPACE])
    mistakes = [verdict for verdict in verdicts(session) if verdict[1] != "helped"]
    assert mistakes == [("alarm disarm", "early"), ("defrag --cluster", "early")]


@pytest.mark.parametrize("actions", [["undo"] * 3, ["start_over"]])
def test_an_undone_mistake_is_explained_but_costs_nothing(actions):
    session = play("on-call-no-space", ["crash S2", "crash S3", "sleep 1"])
    on_call = OnCall(session)
    for action in actions:
        on_call.do(action)
    assert not on_call.view().notes
    Prompt(session).run("\n".join(NO_SPACE))
    view = on_call.view()
    first, second = (note.text for note in view.notes if note.kind == "undone")
    assert "Without S2" in first
    assert "quorum" in second
    assert view.title.startswith("Resolved:")


def test_a_mistake_that_is_made_again_does_not_count_as_undone():
    on_call = OnCall(play("on-call-no-space", ["del report"]))
    on_call.do("undo")
    Prompt(on_call.session).run("del report")
    on_call.do("reveal")
    assert [note.kind for note in on_call.view().notes] == ["cause", "harmed"]


def main(names):
    failures = 0
    for name in names:
        insertions = list_insertions(name)
        for insertion in insertions:
            try:
                check_insertion(name, *insertion)
            except AssertionError as error:
                failures += 1
                print(f"Wrong verdict for {name}, {insertion}: {error}", flush=True)
        for seed in (1, 2, 3):
            session = play(name, load_scene(name, seed).incident.repair, seed)
            check_stays_healthy(name, session, seconds=60)
            check_as_one_line(name, seed)
        print(f"{name}: {len(insertions)} debriefs checked", flush=True)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or INCIDENTS))
