"""`learnetcd simulate` and `learnetcd replay`, as a person meets them."""

from dataclasses import replace

import pytest

from learnetcd import cli
from learnetcd.stepping.simulator.decisions import Campaign
from learnetcd.stepping.simulator.language.library import scene_text
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.language.scene_runner import MAX_LISTED, play
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.share import make_share_code
from learnetcd.stepping.simulator.timeline import Timeline


@pytest.fixture
def learnetcd(capsys):
    """Run a command: its exit code, what it says, and what it complains about."""

    def run(*args):
        code = cli.main([str(word) for word in args])
        output = capsys.readouterr()
        return code, output.out, output.err

    return run


def test_simulate_prints_the_claim_and_state_changes(learnetcd):
    code, output, _ = learnetcd("simulate", "first-leader")
    assert code == 0
    assert "first-leader: A candidate needs the votes of a majority, not of every member." in output
    assert "  1122 ms  step\n           S2 L t1 v2 c0 []\n" in output
    assert "The scene passed" in output


def test_a_scene_without_expectations_is_not_reported_as_passed(learnetcd, tmp_path):
    mine = tmp_path / "mine.txt"
    mine.write_text("claim: S1 wins\n\nelect S1\n", encoding="utf-8")
    code, output, _ = learnetcd("simulate", mine)
    assert code == 0
    assert "The scene has no expected results to check." in output
    assert "scene passed" not in output


def test_narrate_prints_a_sentence_per_event(learnetcd):
    _, output, _ = learnetcd("simulate", "cut-leader", "--narrate")
    assert "| A network partition separates S1 from S2 and S3." in output
    assert "| S2 responds to request c3 (put x=B): done at revision 3." in output
    assert "| S2 rejects S1's heartbeat from term 1: S2 is already in term 2." in output
    assert "| S2 receives S3's heartbeat reply: no change." in output
    assert "| S1 removes entry 2: its entry 2 has term 1, but the leader's has term 2." in output
    assert not any("\u2500" <= char <= "\u259f" for char in output), "no boxes are drawn"


def test_with_narrate_the_times_never_run_backwards(learnetcd):
    for scene in ("cut-leader", "fig8", "first-leader"):
        _, output, _ = learnetcd("simulate", scene, "--narrate")
        times = [int(line.split(" ms  ")[0]) for line in output.splitlines() if " ms  " in line]
        assert times == sorted(times)
        assert len(times) > 10


def test_narration_uses_member_names_in_configurations(learnetcd):
    _, output, _ = learnetcd("simulate", "promote-learner", "--narrate")
    assert "| S1 switches its configuration to S1 S2 S3 S4 (was S1 S2 S3, learner S4)." in output
    assert "voters=" not in output


def test_a_mismatch_shows_only_the_closest_of_many_sentences():
    text = scene_text("no-check-quorum").replace("| S1 ", "| S1 never ")
    message = str(play(replace(parse("mine", text), strict=True)).mismatches[0])
    assert message.count("    found: ") == MAX_LISTED
    assert "    and " in message


def test_an_empty_recording_path_is_rejected(learnetcd):
    code, _, stderr = learnetcd("simulate", "split", "--record", "")
    assert code == 2
    assert "Is a directory" in stderr


def test_simulate_output_is_deterministic(learnetcd):
    assert learnetcd("simulate", "split", "--narrate") == learnetcd(
        "simulate", "split", "--narrate"
    )


def test_an_expected_violation_is_shown_and_is_not_a_failure(learnetcd):
    code, output, _ = learnetcd("simulate", "fig8")
    assert code == 0
    assert "VIOLATED: state machine safety" in output


@pytest.mark.parametrize(
    "args",
    [("--members", 5), ("--members", 1), ("--seed", 77), ("--profile", "etcd-3.5")],
)
def test_a_scene_can_run_with_a_different_setup(learnetcd, args):
    code, output, _ = learnetcd("simulate", "first-leader", *args)
    assert code == 0
    assert "The setup was changed" in output


@pytest.mark.parametrize(
    ("args", "sentence"),
    [
        (("cut-leadr",), "Did you mean 'cut-leader'?"),
        (("split", "--profile", "papr"), "Did you mean 'paper'?"),
        (("split", "--members", 9), "A cluster must have 1 to 7 members, not 9."),
        (("nowhere.txt",), "No such file"),
    ],
)
def test_invalid_simulate_arguments_are_rejected(learnetcd, args, sentence):
    code, _, stderr = learnetcd("simulate", *args)
    assert code == 2
    assert sentence in stderr


def test_a_failing_user_scene_shows_the_failed_line(learnetcd, tmp_path):
    mine = tmp_path / "mine.txt"
    mine.write_text(scene_text("split").replace("? not leader", "? leader"), encoding="utf-8")
    code, output, _ = learnetcd("simulate", mine)
    assert code == 1
    assert "The scene failed:" in output
    assert "? leader\n    found: the condition is false" in output


def test_a_run_is_recorded_and_replayed(learnetcd, tmp_path):
    recorded = tmp_path / "run.recording"
    _, output, _ = learnetcd("simulate", "fig8", "--record", recorded)
    assert f"recorded: {recorded}" in output
    code, output, _ = learnetcd("replay", recorded)
    assert code == 0
    assert "S2 F t4 v3 c1 [c@2]" in output
    code, output, _ = learnetcd("replay", recorded, "--narrate")
    assert "| S2 removes entry 1: its entry 1 has term 1, but the leader's has term 2." in output


def test_record_does_not_overwrite_an_existing_file(learnetcd, tmp_path):
    mine = tmp_path / "mine"
    mine.write_text("mine", encoding="utf-8")
    code, output, stderr = learnetcd("simulate", "fig8", "--record", mine)
    assert (code, output) == (2, "")
    assert "mine already exists" in stderr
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
def test_a_corrupt_recording_is_rejected_with_its_line(learnetcd, tmp_path, damage, sentence):
    recorded = tmp_path / "run.recording"
    learnetcd("simulate", "fig8", "--record", recorded)
    recorded.write_text(damage(recorded.read_text(encoding="utf-8")), encoding="utf-8")
    code, _, stderr = learnetcd("replay", recorded)
    assert code == 2
    assert sentence in stderr


def test_a_truncated_recording_is_replayed_with_a_warning(learnetcd, tmp_path):
    recorded = tmp_path / "run.recording"
    learnetcd("simulate", "fig8", "--record", recorded)
    text = recorded.read_text(encoding="utf-8")
    recorded.write_text(text[: len(text) // 2], encoding="utf-8")
    code, output, _ = learnetcd("replay", recorded)
    assert code == 0
    assert "recording is truncated" in output


def test_a_diverging_recording_fails_and_names_its_version(learnetcd, tmp_path):
    recorded = tmp_path / "run.recording"
    learnetcd("simulate", "fig8", "--record", recorded)
    other = Recording.read(recorded)
    marks = tuple(replace(mark, digest="0" * 16) for mark in other.marks)
    recorded.write_text(replace(other, marks=marks, written_by="0.0.9").text(), encoding="utf-8")
    code, output, _ = learnetcd("replay", recorded)
    assert code == 1
    assert "It was written by learnetcd 0.0.9" in output


def test_a_share_code_in_a_file_is_replayed(learnetcd, tmp_path):
    timeline = Timeline(Setup())
    timeline.decide(Campaign(2))
    code = make_share_code(timeline.setup, timeline.decisions())
    (tmp_path / "code.txt").write_text(f"{code[:30]}\r\n{code[30:]}\r\n", encoding="utf-8")
    assert learnetcd("replay", tmp_path / "code.txt") == learnetcd("replay", code)
    assert learnetcd("replay", code)[0] == 0


def test_replay_rejects_a_binary_file(learnetcd, tmp_path):
    (tmp_path / "picture").write_bytes(b"\x89PNG\xff\xfe")
    code, _, stderr = learnetcd("replay", tmp_path / "picture")
    assert code == 2
    assert "is not valid UTF-8" in stderr
