"""Destroying the only copy of the data gets a warning and no praise, but changes no verdict."""

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.incidents.data_loss import DESTROYED, REWRITTEN
from learnetcd.stepping.simulator.language.library import INCIDENTS, load_scene
from learnetcd.stepping.stage.incidents.incident import incident_view
from learnetcd.views.controller.on_call import OnCall
from tests.stepping.stage.incidents.test_on_call import BUMP, restore

AGAIN, QUORUM = "on-call-missing-again", "on-call-lost-quorum"
STOP = "stop S1 S2 S3"
FORCE = "restart S3 --force-new-cluster"


def play(name, lines):
    session = Session.open(name)
    Prompt(session).run("\n".join(lines))
    return session


@pytest.mark.parametrize(
    ("name", "lines", "warning"),
    [
        (AGAIN, [STOP, "rm -rf S?.etcd"], DESTROYED),
        (AGAIN, ["rm -rf S?.etcd"], DESTROYED),
        (AGAIN, [STOP, "rm -r S1.etcd S2.etcd", "start S3 empty"], DESTROYED),
        (AGAIN, [STOP, "mkdir old", "mv S?.etcd old", "rm -r old"], DESTROYED),
        (AGAIN, [STOP, "rm -r S1.etcd S2.etcd"], ""),
        (AGAIN, [STOP, "mkdir old", "mv S?.etcd old"], ""),
        (AGAIN, [STOP, "cp -a S1.etcd copy", "rm -r S?.etcd"], ""),
        (AGAIN, ["snapshot save now.db", "sleep 1", STOP, "rm -r S?.etcd"], ""),
        (AGAIN, [*load_scene(AGAIN).incident.repair, "rm -r S?.etcd"], ""),
        (QUORUM, [FORCE], REWRITTEN),
        (QUORUM, ["snapshot save a.db --endpoints=S3", FORCE], ""),
        (QUORUM, ["stop S3", "cp -a S3.etcd copy", FORCE], ""),
        ("on-call-kubeadm-restore", ["rm -rf /var/lib/etcd"], DESTROYED),
        ("on-call-kubeadm-restore", ["mv /var/lib/etcd /var/lib/etcd.old"], ""),
    ],
)
def test_only_the_command_that_destroys_the_last_copy_is_warned_of(name, lines, warning):
    *earlier, last = incident_view(play(name, lines)).review
    assert last.warning == warning
    assert not any(command.warning for command in earlier)


def test_no_deletion_is_called_helpful_although_the_repair_needs_it():
    stop, *restores, start, wait = restore("backup.db", [1, 2, 3], BUMP)
    lines = [part for line in restores for part in line.split("; ")]
    view = OnCall(play(AGAIN, [stop, *lines, start, wait])).view()
    assert view.is_solved
    assert [note.kind for note in view.notes if "`rm -rf" in note.text] == ["dangerous"] * 3


def test_the_warning_comes_at_once_and_is_remembered_after_an_undo():
    on_call = OnCall(play(QUORUM, [FORCE]))
    assert [note.kind for note in on_call.view().notes] == ["dangerous"]
    on_call.do("hint")
    assert [note.label for note in on_call.view().notes][-1].startswith("Hint")
    on_call.do("undo")
    assert "dangerous" not in [note.kind for note in on_call.view().notes]
    on_call.do("reveal")
    assert [note.kind for note in on_call.view().notes if REWRITTEN in note.text] == ["undone"]


@pytest.mark.parametrize("name", INCIDENTS)
def test_a_reference_repair_and_its_hints_are_safe_on_a_real_cluster(name):
    incident = load_scene(name).incident
    quoted = [command for hint in incident.hints for command in hint.split("`")[1::2]]
    for line in (*incident.repair, *quoted):
        assert_safe(line)
    review = incident_view(play(name, incident.repair)).review
    assert not any(command.warning or command.deletes_data for command in review)


def assert_safe(line):
    """The three rules of chapter 19: one member at a time, a new token, and no deleted data."""
    words = line.split()
    if "defrag" in words:
        assert "--cluster" not in words
        assert "--endpoints=" in line
        assert "--command-timeout=" in line
    if "restore" in words and "--help" not in words:
        assert "--initial-cluster-token" in words
        assert "--data-dir" in words or "snapshot" not in words  # the real etcdutl requires it
    assert not ("rm" in words and ".etcd" in line)
