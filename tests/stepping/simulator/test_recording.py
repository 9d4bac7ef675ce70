"""Recordings: read back as they were written, and refused as soon as a line was touched."""

from dataclasses import replace

import pytest

from learnetcd import __version__
from learnetcd.errors import UserError
from learnetcd.stepping.simulator import recording
from learnetcd.stepping.simulator.class_vote import ClassVote
from learnetcd.stepping.simulator.decisions import Campaign, Crash, parse
from learnetcd.stepping.simulator.recording import TRUNCATED_MESSAGE, Recording
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.timeline import FRAME_INTERVAL, Timeline

STEPS = 2 * FRAME_INTERVAL + 40


@pytest.fixture(scope="module")
def recorded():
    timeline = Timeline(Setup(seed=5, profile="etcd-3.3", network_ms=(1, 9)))
    timeline.decide(Campaign(2))
    while timeline.step < STEPS:
        timeline.decide(timeline.world.next_decision())
    return Recording.from_timeline(timeline, "Who leads?")


@pytest.fixture(scope="module")
def text(recorded):
    return recorded.text()


def lines_of(text):
    return text.removesuffix("\n").split("\n")


def text_of(lines):
    return "".join(f"{line}\n" for line in lines)


def parse_error(text):
    with pytest.raises(UserError) as raised:
        Recording.parse(text)
    return str(raised.value)


def test_a_recording_is_read_back_from_its_text(recorded, text):
    assert Recording.parse(text) == recorded
    assert Recording.parse(text).text() == text


def test_a_recording_has_the_expected_lines(text):
    lines = lines_of(text)
    assert lines[0] == f"learnetcd recording 3 by {__version__}"
    assert lines[1:5] == ["title Who leads?", "engine 2", "members S1 S2 S3", "seed 5"]
    assert lines[lines.index("run") + 1] == "campaign S2"
    assert sum(line.startswith("check ") for line in lines) == 2
    assert lines[-1].startswith(f"end {STEPS} at ")


@pytest.mark.plain("it replaces a function")
def test_decisions_are_parsed_lazily(recorded, text, monkeypatch):
    read = []
    monkeypatch.setattr(recording, "parse", lambda line: read.append(line) or parse(line))
    opened = Recording.parse(text)
    assert (read, len(opened.decisions)) == ([], STEPS)
    assert opened.decisions[0] == Campaign(2)
    assert read == ["campaign S2"]


def test_a_recording_is_played_again_to_the_same_end(recorded):
    timeline = recorded.play()
    assert timeline.length == STEPS
    assert Recording.from_timeline(timeline, "Who leads?") == recorded


def test_a_run_in_which_nothing_happened_can_be_recorded():
    empty = Recording.from_timeline(Timeline(Setup()))
    assert Recording.parse(empty.text()) == empty
    assert empty.play().length == 0


def test_a_branch_is_recorded_from_the_beginning():
    timeline = Timeline(Setup())
    for member in (1, 2, 3):
        timeline.decide(Campaign(member))
    timeline.seek(1)
    timeline.decide(Crash(3, 0))
    assert Recording.from_timeline(timeline).decisions == (Campaign(1), Crash(3, 0))


def test_recording_does_not_move_the_timeline(recorded):
    timeline = recorded.play()
    timeline.seek(12)
    Recording.from_timeline(timeline)
    assert timeline.step == 12


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("", "Line 1 .* not a learnetcd recording"),
        ("\n", "Line 1 .* not a learnetcd recording"),
        ("hello\nworld\n", "Line 1 .* 'hello', so this is not a learnetcd recording"),
        ("\x00\x01\x02", "Line 1 .* not a learnetcd recording"),
        ("learnetcd recording 1\nrun\n", "Line 1 .* format '1'; expected 2 to 4"),
        ("learnetcd recording 9 by 7.0\nrun\n", "format '9'; expected 2 to 4. It was written by"),
        ("learnetcd recording 2\n", "Line 1 .* truncated before the run begins"),
        ("learnetcd recording 2", "Line 1 .* truncated before the run begins"),
    ],
)
def test_other_texts_and_unsupported_versions_are_rejected(text, expected):
    with pytest.raises(UserError, match=expected):
        Recording.parse(text)


@pytest.mark.parametrize("index", [1, 5])
def test_a_recording_truncated_before_its_run_is_rejected(text, index):
    assert parse_error(text_of(lines_of(text)[:index])).startswith(
        f"Line {index} of the recording:"
    )


@pytest.mark.parametrize("index", [12, 20, 270, 400, STEPS, STEPS + 12])
def test_a_truncated_recording_opens_up_to_the_truncation(text, recorded, index):
    cut = Recording.parse(text_of(lines_of(text)[:index]))
    assert cut.is_truncated
    assert cut.decisions == recorded.decisions[: len(cut.decisions)]
    timeline, error = cut.play_until_divergence()
    assert timeline.length == len(cut.decisions) > 0
    assert error == TRUNCATED_MESSAGE


def test_a_recording_may_be_truncated_at_any_byte_of_its_run(text, recorded):
    for end in range(text.index("\nrun\n") + 5, len(text) - 1, 97):
        decisions = Recording.parse(text[:end]).decisions
        assert decisions == recorded.decisions[: len(decisions)]


def test_a_truncated_recording_round_trips(text):
    cut = text[: text.index("\ncheck 500 ") + 1]
    assert Recording.parse(cut).text() == cut


def test_line_endings_trailing_whitespace_and_a_bom_are_ignored(text, recorded, tmp_path):
    file = tmp_path / "run.recording"
    for saved in (
        text.removesuffix("\n"),
        text + "\n",
        text.replace("\n", "\r\n"),
        text.replace("\n", " \n").replace("leads? \n", "leads?\n") + "  \n",
        "\ufeff" + text,
    ):
        file.write_bytes(saved.encode())
        assert Recording.read(file) == recorded


def test_a_recording_of_format_2_opens_and_keeps_its_form(recorded):
    """It does not say which learnetcd wrote it."""
    old = replace(recorded, written_by="").text()
    assert old.startswith("learnetcd recording 2\ntitle ")
    assert Recording.parse(old).text() == old
    assert Recording.parse(old).play().length == STEPS


VOTE = ClassVote("Who leads?", ["S1", "é"], [1, 2], right=1, asked_at=3, answered_at=9)


def test_class_votes_round_trip_and_require_format_4(recorded, text):
    voted = replace(recorded, class_votes=(VOTE, VOTE))
    assert voted.text().startswith("learnetcd recording 4 by")
    assert Recording.parse(voted.text()) == voted
    assert replace(Recording.parse(voted.text()), class_votes=()).text() == text


@pytest.mark.parametrize(
    "wrong",
    [
        *(replace(VOTE, counts=[1]), replace(VOTE, right=2), replace(VOTE, asked_at=-1)),
        *(replace(VOTE, asked_at=10), replace(VOTE, options=["x"] * 27, counts=[1] * 27)),
    ],
)
def test_an_invalid_class_vote_is_rejected(wrong):
    for line in (wrong.line(), "class-vote []", 'class-vote {"question": "a"}'):
        with pytest.raises(UserError, match="is not a valid class vote"):
            Recording.parse(f"learnetcd recording 4 by 1\n{line}\nmembers 3\nrun\n")


def test_a_corrupt_line_is_reported_with_its_number(text):
    lines = lines_of(text)
    index = lines.index("run") + 30
    lines[index] = lines[index][:-1] + "\x07"
    assert parse_error(text_of(lines)).startswith(
        f"Line {index + 1} of the recording: the line is corrupt"
    )


@pytest.mark.parametrize("index", [1, 3, 9, 30, 300, 500])
def test_an_edited_line_is_detected_by_the_next_checksum(text, index):
    lines = lines_of(text)
    check = next(i for i in range(index, len(lines)) if lines[i].startswith(("check", "end")))
    lines[index] = "seed 6" if index < 10 else "timer S3"
    assert f"Line {check + 1} of" in parse_error(text_of(lines))


@pytest.mark.parametrize("index", [0, 1, 2, 8, 30, 300, -1])
def test_a_line_that_is_missing_doubled_or_moved_is_found(text, index):
    lines = lines_of(text)
    without = lines.copy()
    line = without.pop(index)
    if index == -1:
        assert Recording.parse(text_of(without)).is_truncated
    else:
        assert parse_error(text_of(without)).startswith("Line ")
    moved = without.copy()
    moved.insert(len(moved) // 2 + 3, line)
    assert parse_error(text_of(moved)).startswith("Line ")
    doubled = lines.copy()
    doubled.insert(index, line)
    assert parse_error(text_of(doubled)).startswith("Line ")


def test_every_single_changed_character_is_found(text):
    for index in range(0, len(text), 101):
        changed = text[:index] + ("x" if text[index] != "x" else "y") + text[index + 1 :]
        assert parse_error(changed).startswith("Line ")


def test_nothing_may_follow_the_end(text):
    lines = lines_of(text)
    assert parse_error(text + "timer S1\n").startswith(f"Line {len(lines) + 1} of the recording")


def test_control_characters_in_a_title_are_escaped():
    text = Recording.from_timeline(Timeline(Setup()), "\x1b[2Jgone").text()
    assert r"title \x1b[2Jgone" in text
    assert Recording.parse(text).title == r"\x1b[2Jgone"


def test_a_multiline_title_is_rejected():
    with pytest.raises(UserError, match="single line"):
        Recording.from_timeline(Timeline(Setup()), "a\nb")


def test_a_diverging_replay_stops_and_names_the_recording_version(
    recorded,
):
    """The text is whole, but this program no longer does what that one did."""
    setup = Setup(seed=5, profile="etcd-3.3", disk_ms=(3, 3))
    other = Recording.parse(replace(recorded, setup=setup, written_by="0.0.9").text())
    with pytest.raises(UserError, match=r"step \d+|Step \d+"):
        other.play()
    timeline, error = other.play_until_divergence()
    assert 0 < timeline.length < STEPS
    assert "It was written by learnetcd 0.0.9" in error
    assert error.endswith(f"The replay stops at step {timeline.length}.")


class Teleport:
    """A decision of a later version."""

    def text(self):
        return "teleport S1"


@pytest.mark.plain("it has a decision of its own")
def test_a_recording_replays_up_to_an_unknown_decision(recorded):
    decisions = (*recorded.decisions[:300], Teleport(), *recorded.decisions[301:])
    later = Recording.parse(replace(recorded, decisions=decisions, written_by="7.0").text())
    timeline, error = later.play_until_divergence()
    assert timeline.length == 300
    assert "'teleport S1' is not a valid step" in error
    assert "It was written by learnetcd 7.0" in error
    with pytest.raises(UserError, match="'teleport S1' is not a valid step"):
        later.play()
