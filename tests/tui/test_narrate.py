"""The controller without a screen: what is said, and that nothing is drawn."""

import subprocess
import sys
from pathlib import Path

from learnetcd.session.controller.controller import Controller
from learnetcd.session.controller.keys import KEYS
from learnetcd.session.session import Session
from learnetcd_tui.narrate import narrate

BOXES = set("─━│┃═╪▶▸▲█▣▪")


def told(*lines: str, scene: str | None = None) -> list[str]:
    """What is said to these lines."""
    said: list[str] = []
    narrate(Controller(Session.open(scene)), lines, said.append)
    return said


def test_it_begins_with_the_state_of_all_members_and_a_hint():
    said = told()
    assert said[1:4] == ["S1 F t0 v. c0 []", "S2 F t0 v. c0 []", "S3 F t0 v. c0 []"]
    assert "Type a key" in said[4]


def test_each_step_is_told_in_sentences_with_their_place_in_the_paper():
    said = told("n")
    assert any("starts an election for term 1" in line and "[Raft §5.2" in line for line in said)
    assert said[-3:] == ["S1 F t0 v. c0 []", "S2 C t1 v2 c0 []", "S3 F t0 v. c0 []"]


def test_nothing_is_drawn():
    said = " ".join(told("n n n", "P x=1", "n", "C 1|23", "!", "?", "O", "S", "B", "F1"))
    assert BOXES & set(said) == set()
    assert "\x1b" not in said


def test_a_violation_is_said_with_its_word():
    assert "VIOLATED: election safety" in told("r", "end", scene="lost-vote")


def test_a_line_that_is_no_key_is_answered():
    assert told("hello")[-1] == "Unknown key 'hello'. F1 lists all keys."


def test_all_keys_can_be_listened_to():
    said = "\n".join(told("F1"))
    for key in KEYS:
        assert f"{key.label}: " in said


def test_a_recording_that_breaks_off_says_so_and_is_not_written_over(tmp_path: Path):
    run = Session.open("first-leader")
    run.act("elect S2")
    text = run.recording().text()
    cut = tmp_path / "cut.recording"
    cut.write_text(text[: text.index("\nend ") - 3], encoding="utf-8")
    said = told(f"o {cut}", f"w {cut}")
    assert any("recording is truncated" in line for line in said)
    assert "already exists" in said[-1]


def test_it_ends_with_q_and_with_the_last_line():
    assert told("q", "n") == told()


def run(arguments: list[str], text: str) -> "subprocess.CompletedProcess[str]":
    command = [sys.executable, "-m", "learnetcd", "tui", *arguments]
    return subprocess.run(command, input=text, capture_output=True, text=True, timeout=30)


def test_it_speaks_into_a_pipe():
    result = run(["--narrate", "--scene", "first-leader"], "n\n.\n.\nq\n")
    assert result.returncode == 0
    assert "S2 L t1 v2 c0 []" in result.stdout.splitlines()
    assert result.stderr == ""


def test_the_screen_does_not_draw_into_a_pipe_but_says_how_to_listen():
    result = run([], "")
    assert result.returncode == 2
    assert result.stdout == ""
    assert "--narrate" in result.stderr
    assert result.stderr.count("\n") == 1


def test_a_scene_that_is_not_there_is_one_sentence():
    result = run(["--narrate", "--scene", "cut-leade"], "")
    assert result.returncode == 2
    assert "Did you mean 'cut-leader'?" in result.stderr
    assert "Traceback" not in result.stderr


def test_what_stands_in_a_pane_can_be_heard():
    said = told("P x=1", "n", "k", "d", "b", "h", "i", scene="cut-leader")
    for words in (
        "S1: etcd index ",
        "wal/0000000000000000-0000000000000000.wal",
        "GET /raft/stream/",
        "curl -X PUT http://S1:2379/v2/keys/x -d value=1",
        "A simulated member has no tasks",
    ):
        assert any(words in line for line in said), words
    assert BOXES & set(" ".join(said)) == set()


def test_the_v3_store_is_asked_by_c():
    assert "There is no v3 request 'foo'." in told("c foo")[-1]
    assert told("c put x")[-1].endswith("For example: v3 put S1 x=1.")
    for line in ("c put x=1", "c put S1 x=1", "c v3 put S1 x=1"):
        assert any("receives request c" in said and "v3 put x=1" in said for said in told(line))


def test_a_file_that_does_not_exist_is_one_sentence(tmp_path):
    assert told("S now.txt")[-1] == "Cannot open now.txt: No such file or directory."
    no_scene = tmp_path / "notes.txt"
    no_scene.write_text("one\ntwo\nthree\n")
    assert "\n" not in told(f"S {no_scene}")[-1]


def test_the_glossary_and_the_first_scenes_can_be_heard():
    assert told("g quorum")[-1].startswith("quorum: The number of members")
    assert any(line.startswith("one-write: A client writes") for line in told("s"))
    assert any("S1 C t1 v1" in line for line in told("s split", "n"))
