"""The controller without a screen: what is said, and that nothing is drawn."""

import subprocess
import sys
from pathlib import Path

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.keys import HIDDEN, KEYS
from learnetcd_tui.narrate import narrate
from tests.support.waiting import TIMEOUT_S

BOXES = set("─━│┃═╪▶▸▲█▣▪")


def narration_output(*lines: str, scene: str | None = None) -> list[str]:
    """What is said to these lines."""
    output: list[str] = []
    narrate(Controller(Session.open(scene, api="scene")), lines, output.append)
    return output


def test_narration_begins_with_the_state_of_all_members_and_a_hint():
    output = narration_output()
    assert output[1:4] == ["S1 F t0 v. c0 []", "S2 F t0 v. c0 []", "S3 F t0 v. c0 []"]
    assert "Type a key" in output[4]


def test_each_step_is_narrated_with_citations():
    output = narration_output("n")
    assert any("starts an election for term 1" in line and "[Raft §5.2" in line for line in output)
    assert output[-3:] == ["S1 F t0 v. c0 []", "S2 C t1 v2 c0 []", "S3 F t0 v. c0 []"]


def test_each_line_of_a_commands_output_is_printed_by_itself():
    assert narration_output("$ echo one; echo two")[-2:] == ["one", "two"]


def test_nothing_is_drawn():
    output = " ".join(
        narration_output("n n n", "P x=1", "n", "C 1|23", "!", "?", "O", "S", "B", "F1")
    )
    assert BOXES & set(output) == set()
    assert "\x1b" not in output


def test_a_violation_is_announced():
    assert "VIOLATED: election safety" in narration_output("r", "end", scene="lost-vote")


def test_an_unknown_key_is_reported():
    assert narration_output("hello")[-1] == "Unknown key 'hello'. F1 lists all keys."


def test_help_lists_all_keys_in_narration_mode():
    output = "\n".join(narration_output("F1"))
    for key in KEYS:
        assert (f"  {key.label}: " in output) == (key.group != HIDDEN), key.label


def test_a_truncated_recording_is_reported_and_not_overwritten(tmp_path: Path):
    run = Session.open("first-leader", api="scene")
    run.act("elect S2")
    text = run.recording().text()
    cut = tmp_path / "cut.recording"
    cut.write_text(text[: text.index("\nend ") - 3], encoding="utf-8")
    output = narration_output(f"o {cut}", f"w {cut}")
    assert any("recording is truncated" in line for line in output)
    assert "already exists" in output[-1]


def test_narration_ends_at_q_or_at_the_end_of_input():
    assert narration_output("q", "n") == narration_output()


def run(arguments: list[str], text: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-m", "learnetcd", "tui", *arguments]
    return subprocess.run(command, input=text, capture_output=True, text=True, timeout=TIMEOUT_S)


def test_narration_works_through_a_pipe():
    result = run(["--narrate", "--scene", "first-leader"], "n\n.\n.\nq\n")
    assert result.returncode == 0
    assert "S2 L t1 v2 c0 []" in result.stdout.splitlines()
    assert result.stderr == ""


def test_the_tui_in_a_pipe_suggests_narrate():
    result = run([], "")
    assert result.returncode == 2
    assert result.stdout == ""
    assert "--narrate" in result.stderr
    assert result.stderr.count("\n") == 1


def test_an_unknown_scene_gets_a_suggestion():
    result = run(["--narrate", "--scene", "cut-leade"], "")
    assert result.returncode == 2
    assert "Did you mean 'cut-leader'?" in result.stderr
    assert "Traceback" not in result.stderr


def test_pane_contents_are_available_in_narration_mode():
    output = narration_output("P x=1", "n", "k", "d", "b", "h", "i", scene="cut-leader")
    for expected in (
        "S1's store: revision ",
        "wal/0000000000000000-0000000000000000.wal",
        "GET /raft/stream/",
        "curl -X POST http://S1:2379/v3/kv/put",
        "A simulated member has no tasks",
    ):
        assert any(expected in line for line in output), expected
    assert BOXES & set(" ".join(output)) == set()


def test_the_c_key_sends_v3_requests():
    assert "There is no v3 request 'foo'." in narration_output("c foo")[-1]
    assert narration_output("c put x")[-1].endswith("For example: v3 put S1 x=1.")
    for line in ("c put x=1", "c put S1 x=1", "c v3 put S1 x=1"):
        assert any(
            "receives request c" in output and "put x=1" in output
            for output in narration_output(line)
        )


def test_a_missing_file_gives_a_one_line_error(tmp_path):
    assert narration_output("S now.txt")[-1] == "Cannot open now.txt: No such file or directory."
    no_scene = tmp_path / "notes.txt"
    no_scene.write_text("one\ntwo\nthree\n")
    assert "\n" not in narration_output(f"S {no_scene}")[-1]


def test_the_glossary_and_starter_scenes_work_in_narration_mode():
    assert narration_output("g quorum")[-1].startswith("quorum: The number of members")
    assert any(line.startswith("one-write: A client writes") for line in narration_output("s"))
    assert any("S1 C t1 v1" in line for line in narration_output("s split", "n"))
