"""The adapter that shows a copy of the tiny edition on the stage."""

import shutil
from itertools import pairwise

import pytest

from learnetcd.cli import main
from learnetcd.stage.model import MAX_CAPTION_WORDS
from learnetcd.verification.tiny import editions, stage


@pytest.mark.parametrize("seed", range(1, 6))
def test_the_beats_show_an_election_a_write_and_a_failover(seed):
    beats = stage.record(editions.installed(), seed)
    labels = [beat.label.split()[-1] for beat in beats if beat.label]
    assert labels == ["leads", "x=1", "crashes", "leads"]
    assert sorted(member.role for member in beats[-1].after.members) == [
        "down",
        "follower",
        "leader",
    ]
    assert all(len(beat.caption.split()) <= MAX_CAPTION_WORDS for beat in beats)
    for earlier, beat in pairwise(beats):
        assert beat.before == earlier.after
        arrived = {flight.message for flight in beat.flights if flight.fate == "arrives"}
        assert arrived <= set(beat.before.messages) - set(beat.after.messages)


def test_a_violation_ends_the_run():
    edition = editions.load_with_bug("respond-before-fsync")
    endings = {stage.record(edition, seed)[-1].after.violation for seed in range(1, 11)}
    assert "Leader completeness is violated" in endings


def test_stage_html_reflects_the_modified_copy(tmp_path):
    copy = shutil.copytree(editions.FOLDER, tmp_path / "mine")
    source = (copy / "raft.py").read_text("utf-8")
    (copy / "raft.py").write_text(source.replace("self.term + 1", "self.term + 10"), "utf-8")
    page = tmp_path / "run.html"
    assert main(["check", "tiny", str(copy), "--stage", str(page)]) == 0
    assert "becomes a leader in term 10." in page.read_text("utf-8")


def test_unwritable_stage_file_is_an_error(tmp_path, capsys):
    assert main(["check", "tiny", "--stage", str(tmp_path)]) == 2
    assert "Cannot write" in capsys.readouterr().err
