"""`learnetcd simulate` and `learnetcd replay`, as a person meets them."""

from dataclasses import replace

import pytest

from learnetcd import cli
from learnetcd.simulator.decisions import Campaign
from learnetcd.simulator.language.library import scene_text
from learnetcd.simulator.language.scene_file import parse
from learnetcd.simulator.language.scene_runner import SHOWN, play
from learnetcd.simulator.recording import Recording
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.share import code_of
from learnetcd.simulator.timeline import Timeline


@pytest.fixture
def learnetcd(capsys):
    """Run a command: its exit code, what it says, and what it complains about."""

    def run(*words):
        code = cli.main([str(word) for word in words])
        said = capsys.readouterr()
        return code, said.out, said.err

    return run


def test_a_scene_is_told_by_what_changes(learnetcd):
    code, said, _ = learnetcd("simulate", "first-leader")
    assert code == 0
    assert "first-leader: A candidate needs the votes of a majority, not of every member." in said
    assert "  1122 ms  step\n           S2 L t1 v2 c0 []\n" in said
    assert "The scene passed" in said


def test_a_scene_without_expected_lines_is_not_said_to_show_its_claim(learnetcd, tmp_path):
    mine = tmp_path / "mine.txt"
    mine.write_text("claim: S1 wins\n\nelect S1\n", encoding="utf-8")
    code, said, _ = learnetcd("simulate", mine)
    assert code == 0
    assert "The scene has no expected results to check." in said
    assert "scene passed" not in said


def test_with_narrate_each_thing_that_happens_is_a_sentence(learnetcd):
    _, said, _ = learnetcd("simulate", "cut-leader", "--narrate")
    assert "| A network partition separates S1 from S2 and S3." in said
    assert "| S2 responds to request c3 (put x=B): done at etcd index 2." in said
    assert "| S2 rejects S1's heartbeat from term 1: S2 is already in term 2." in said
    assert "| S2 receives S3's heartbeat response: no change." in said
    assert "| S1 removes entry 2: its entry 2 has term 1, but the leader's has term 2." in said
    assert not any("\u2500" <= sign <= "\u259f" for sign in said), "no boxes are drawn"


def test_with_narrate_the_times_never_run_backwards(learnetcd):
    for scene in ("cut-leader", "fig8", "first-leader"):
        _, said, _ = learnetcd("simulate", scene, "--narrate")
        times = [int(line.split(" ms  ")[0]) for line in said.splitlines() if " ms  " in line]
        assert times == sorted(times)
        assert len(times) > 10


def test_members_are_named_as_everywhere(learnetcd):
    _, said, _ = learnetcd("simulate", "promote-learner", "--narrate")
    assert "| S1 switches its configuration to S1 S2 S3 S4 (was S1 S2 S3, learner S4)." in said
    assert "voters=" not in said


def test_a_mismatch_shows_only_the_closest_of_many_sentences():
    text = scene_text("no-check-quorum").replace("| S1 ", "| S1 never ")
    shown = str(play(replace(parse("mine", text), strict=True)).mismatches[0])
    assert shown.count("    found: ") == SHOWN
    assert "    and " in shown


def test_a_recording_without_a_name_is_refused(learnetcd):
    code, _, complaint = learnetcd("simulate", "split", "--record", "")
    assert code == 2
    assert "Is a directory" in complaint


def test_the_same_words_print_the_same_bytes(learnetcd):
    assert learnetcd("simulate", "split", "--narrate") == learnetcd(
        "simulate", "split", "--narrate"
    )


def test_a_violation_that_a_scene_is_about_is_shown_and_is_no_failure(learnetcd):
    code, said, _ = learnetcd("simulate", "fig8")
    assert code == 0
    assert "VIOLATED: state machine safety" in said


@pytest.mark.parametrize(
    "words",
    [("--members", 5), ("--members", 1), ("--seed", 77), ("--profile", "etcd-3.5")],
)
def test_a_scene_may_be_played_otherwise(learnetcd, words):
    code, said, _ = learnetcd("simulate", "first-leader", *words)
    assert code == 0
    assert "The setup was changed" in said


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        (("cut-leadr",), "Did you mean 'cut-leader'?"),
        (("split", "--profile", "papr"), "Did you mean 'paper'?"),
        (("split", "--members", 9), "A cluster must have 1 to 7 members, not 9."),
        (("nowhere.txt",), "No such file"),
    ],
)
def test_what_is_not_there_is_refused_in_a_sentence(learnetcd, words, sentence):
    code, _, complaint = learnetcd("simulate", *words)
    assert code == 2
    assert sentence in complaint


def test_a_scene_of_ones_own_that_is_wrong_says_where(learnetcd, tmp_path):
    mine = tmp_path / "mine.txt"
    mine.write_text(scene_text("split").replace("? not leader", "? leader"), encoding="utf-8")
    code, said, _ = learnetcd("simulate", mine)
    assert code == 1
    assert "The scene failed:" in said
    assert "? leader\n    found: the condition is false" in said


def test_a_run_is_recorded_and_replayed(learnetcd, tmp_path):
    recorded = tmp_path / "run.recording"
    _, said, _ = learnetcd("simulate", "fig8", "--record", recorded)
    assert f"recorded: {recorded}" in said
    code, said, _ = learnetcd("replay", recorded)
    assert code == 0
    assert "S2 F t4 v3 c1 [c@2]" in said
    code, said, _ = learnetcd("replay", recorded, "--narrate")
    assert "| S2 removes entry 1: its entry 1 has term 1, but the leader's has term 2." in said


def test_a_file_that_is_there_is_not_written_over(learnetcd, tmp_path):
    mine = tmp_path / "mine"
    mine.write_text("mine", encoding="utf-8")
    code, said, complaint = learnetcd("simulate", "fig8", "--record", mine)
    assert (code, said) == (2, "")
    assert "mine already exists" in complaint
    assert mine.read_text(encoding="utf-8") == "mine"


@pytest.mark.parametrize(
    ("damage", "sentence"),
    [
        (lambda text: text.replace("campaign S3", "campaign S2"), "Line"),
        (lambda text: text.replace("campaign S3", "champagne S3"), "Did you mean 'campaign'?"),
        (lambda text: "Dear diary,\n", "not a learnetcd recording"),
        (lambda text: "", "not a learnetcd recording"),
    ],
)
def test_a_damaged_recording_is_refused_with_its_line(learnetcd, tmp_path, damage, sentence):
    recorded = tmp_path / "run.recording"
    learnetcd("simulate", "fig8", "--record", recorded)
    recorded.write_text(damage(recorded.read_text(encoding="utf-8")), encoding="utf-8")
    code, _, complaint = learnetcd("replay", recorded)
    assert code == 2
    assert sentence in complaint


def test_a_recording_that_was_cut_is_replayed_up_to_there(learnetcd, tmp_path):
    recorded = tmp_path / "run.recording"
    learnetcd("simulate", "fig8", "--record", recorded)
    text = recorded.read_text(encoding="utf-8")
    recorded.write_text(text[: len(text) // 2], encoding="utf-8")
    code, said, _ = learnetcd("replay", recorded)
    assert code == 0
    assert "recording is truncated" in said


def test_a_recording_that_comes_out_differently_is_replayed_up_to_there(learnetcd, tmp_path):
    recorded = tmp_path / "run.recording"
    learnetcd("simulate", "fig8", "--record", recorded)
    other = Recording.read(recorded)
    marks = tuple(replace(mark, digest="0" * 16) for mark in other.marks)
    recorded.write_text(replace(other, marks=marks, written_by="0.0.9").text(), encoding="utf-8")
    code, said, _ = learnetcd("replay", recorded)
    assert code == 1
    assert "It was written by learnetcd 0.0.9" in said


def test_a_share_code_in_a_file_is_replayed(learnetcd, tmp_path):
    timeline = Timeline(Setup())
    timeline.decide(Campaign(2))
    code = code_of(timeline.setup, timeline.decisions())
    (tmp_path / "code.txt").write_text(f"{code[:30]}\r\n{code[30:]}\r\n", encoding="utf-8")
    assert learnetcd("replay", tmp_path / "code.txt") == learnetcd("replay", code)
    assert learnetcd("replay", code)[0] == 0


def test_a_file_that_is_no_text_is_no_recording(learnetcd, tmp_path):
    (tmp_path / "picture").write_bytes(b"\x89PNG\xff\xfe")
    code, _, complaint = learnetcd("replay", tmp_path / "picture")
    assert code == 2
    assert "is not valid UTF-8" in complaint
