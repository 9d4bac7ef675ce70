"""Each kind of input is rejected beyond its limit, with an error that names the limit."""

import base64
import json
import re
import tomllib
import zlib

import pytest

from learnetcd.cli.entry_point import main
from learnetcd.errors import UserError
from learnetcd.stepping.simulator import share
from learnetcd.stepping.simulator.class_vote import KEYWORD, ClassVote
from learnetcd.stepping.simulator.decisions import parse
from learnetcd.stepping.simulator.language import scene_file
from learnetcd.stepping.simulator.setup import Setup, recorded_lines
from learnetcd.util import input_limits
from learnetcd.util.input_limits import Limit, parse_nested
from learnetcd_lectures.class_record import ClassRecord
from learnetcd_lectures.room import read_events
from learnetcd_lessons.assignments.handout import read_handout
from learnetcd_lessons.belief_test.answers import Answers
from learnetcd_lessons.grading.folder import PROGRESS_FILE
from learnetcd_lessons.grading.progress import Progress
from tests.support.paths import ROOT

DEEP = "[" * 3_000 + "]" * 3_000
ASSIGNMENT = 'seed = "0123456789abcdef"\nstudents = "class.csv"\n[points]\n"13.b" = 1\n'


@pytest.fixture
def error_of(tmp_path, monkeypatch, capsys):
    """Run a command line in an empty folder, and return its error."""
    monkeypatch.chdir(tmp_path)

    def run(command):
        assert main(command.split()) == 2
        return capsys.readouterr().err

    return run


def test_the_manual_lists_every_limit():
    text = (ROOT / "docs/limits.md").read_text(encoding="utf-8")
    listed = re.findall(r"(?m)^\| (.+?) \| ([0-9].+?) \|", text)
    limits = [value for value in vars(input_limits).values() if isinstance(value, Limit)]
    assert sorted(listed) == sorted((limit.subject, str(limit)) for limit in limits)


@pytest.mark.parametrize(
    ("name", "command", "limit"),
    [
        ("a.txt", "simulate a.txt", input_limits.TEXT_FILE),
        ("a.txt", "class a.txt --refresh", input_limits.TEXT_FILE),
        ("a.recording", "replay a.recording", input_limits.RECORDING),
        ("a.toml", "lesson assign a.toml", input_limits.TEXT_FILE),
        ("class.csv", "lesson assign a.toml", input_limits.ROSTER),
        ("a.html", "lesson verify a.html", input_limits.SAVED_WORK),
    ],
)
def test_a_huge_file_is_rejected(tmp_path, error_of, name, command, limit):
    (tmp_path / "a.toml").write_text(ASSIGNMENT)
    with (tmp_path / name).open("wb") as file:
        file.truncate(limit.maximum + 1)  # sparse, so it takes no space
    assert f"{name} is over the limit of {limit}" in error_of(command)


@pytest.mark.parametrize(
    ("text", "command"),
    [
        (f"title = {DEEP}", "lesson assign a.txt"),
        ("title" + ".a" * 200 + " = 1", "lesson assign a.txt"),
        (f'<script type="application/json" id="work">{DEEP}</script>', "lesson verify a.txt"),
        ("claim: A.\n\n? " + "not " * 3_000 + "quiet", "simulate a.txt"),
    ],
    ids=["arrays", "dotted keys", "certificate", "condition"],
)
def test_a_deeply_nested_file_is_rejected(tmp_path, error_of, text, command):
    (tmp_path / "a.txt").write_text(text)
    assert "limit of 100 levels" in error_of(command)


@pytest.mark.parametrize(
    ("name", "read"),
    [
        ("class.json", ClassRecord.read),
        ("room", read_events),
        ("assignment.json", lambda path: read_handout(path.parent)),
        ("test.json", lambda path: Answers.read(path.parent)),
        (PROGRESS_FILE, lambda path: Progress(path.parent).refresh()),
        ("vote", lambda path: ClassVote.parse(f"{KEYWORD} {path.read_text()}")),
    ],
)
def test_deeply_nested_saved_work_is_rejected(tmp_path, name, read):
    (tmp_path / name).write_text(f"{DEEP}\n")
    with pytest.raises(UserError, match="limit of 100 levels"):
        read(tmp_path / name)


def test_nesting_up_to_the_limit_is_accepted():
    assert parse_nested(json.loads, "[" * 100 + "1" + "]" * 100, "It")
    assert parse_nested(tomllib.loads, f"a = '{DEEP}'", "It") == {"a": DEEP}
    with pytest.raises(UserError, match="It is over the limit"):
        parse_nested(json.loads, "[" * 101 + "]" * 101, "It")


def test_a_share_code_with_too_many_steps_is_rejected(tmp_path, error_of):
    packed = zlib.compress(b"members S1\nrun" + b"\ntimer S1" * 1_000_001)
    (tmp_path / "code").write_text(share.PREFIX + base64.urlsafe_b64encode(packed).decode())
    assert "limit of 1,000,000 steps" in error_of("replay code")


@pytest.mark.parametrize("name", ["SHARED_STEPS", "SHARED_BYTES"])
def test_a_share_code_is_made_only_if_it_opens(monkeypatch, name):
    setup = Setup(members=(1,))
    steps = [parse("timer S1")] * 3
    longer_code = share.make_share_code(setup, steps)
    size = 2 if name == "SHARED_STEPS" else len("\n".join(recorded_lines(setup)) + "\nrun") + 18
    monkeypatch.setattr(share, name, getattr(share, name)._replace(maximum=size))
    assert len(share.read_code(share.make_share_code(setup, steps[:2])).decisions) == 2
    with pytest.raises(UserError, match="as a recording"):
        share.make_share_code(setup, steps)
    with pytest.raises(UserError, match="as a recording"):
        share.read_code(longer_code)


def test_a_huge_table_in_a_scene_is_rejected():
    with pytest.raises(UserError, match=r"line 2: .* limit of 5,000 characters"):
        scene_file.parse("a", "claim: A.\nlogs:\n" + "S1: 1 1 2\n" * 1_000)


@pytest.mark.parametrize(
    ("first_line", "command"),
    [("claim: A.", "simulate a.txt"), ("title: A", "class a.txt --refresh")],
)
def test_a_wrong_file_gives_a_short_report(tmp_path, error_of, first_line, command):
    (tmp_path / "a.txt").write_text(f"{first_line}\n{'x, ' * 10_000}\n" + "12345\n" * 1_000)
    lines = error_of(command).splitlines()
    assert len(lines) == 101
    assert max(map(len, lines)) < 2_100
    assert "limit of 100 mistakes" in lines[-1]


def test_a_large_file_that_is_no_recording_is_rejected_at_its_first_line(tmp_path, error_of):
    with (tmp_path / "a.recording").open("wb") as file:
        file.write(b"a video\xff")
        file.truncate(900 * input_limits.MB)
    assert "is not valid UTF-8" in error_of("replay a.recording")


@pytest.mark.plain("lowers the limit")
def test_saving_says_if_the_recording_would_not_open(tmp_path, error_of, monkeypatch):
    monkeypatch.setattr(
        "learnetcd.stepping.simulator.recording.RECORDING", Limit("a recording", 100)
    )
    assert "would not open" in error_of("simulate one-write --record a.recording")
    assert (tmp_path / "a.recording").exists()
