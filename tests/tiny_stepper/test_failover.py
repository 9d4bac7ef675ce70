"""`check tiny --stage`, which films a copy of the tiny edition."""

import pytest

from learnetcd.cli import main
from learnetcd.tiny_stepper.frontends.films import failover
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd.view_model import wording
from tests.tiny_stepper.copies import copy_with, phrase_of


@pytest.mark.parametrize("seed", range(1, 4))
def test_the_beats_show_an_election_a_write_and_a_failover(seed):
    beats = failover.record(read_sources(), seed).beats()
    labels = [beat.label.split()[-1] for beat in beats if beat.label]
    assert labels == ["leads", "x=1", "crashes", "leads"]
    roles = sorted(member.role for member in beats[-1].after.members)
    assert roles == ["down", "follower", "leader"]


def test_a_response_before_the_fsync_ends_in_a_lost_write(tmp_path, capsys):
    page = str(tmp_path / "run.html")
    assert main(["check", "tiny", "--bug", "respond-before-fsync", "--stage", page]) == 1
    assert "The committed write x=1 is lost" in capsys.readouterr().out


def test_stage_html_reflects_the_modified_copy(tmp_path):
    copy = str(copy_with(tmp_path, "raft.py", {"self.term + 1": "self.term + 10"}))
    page = tmp_path / "run.html"
    assert main(["check", "tiny", copy, "--stage", str(page)]) == 0
    assert f"{phrase_of(wording.DECIDING_VOTE)} 10." in page.read_text("utf-8")


def test_an_exception_ends_the_film_and_names_its_line(tmp_path, capsys):
    copy = str(copy_with(tmp_path, "raft.py", {"votes.add(": "votes.append("}))
    assert main(["check", "tiny", copy, "--stage", str(tmp_path / "run.html")]) == 1
    assert "in count_vote: AttributeError" in capsys.readouterr().out


def test_unwritable_stage_file_is_an_error(tmp_path, capsys):
    assert main(["check", "tiny", "--stage", str(tmp_path)]) == 2
    assert "Cannot write" in capsys.readouterr().err
