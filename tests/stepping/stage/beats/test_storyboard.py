"""A scene's captions, question and client names shape its beats, but never change its run."""

import json
from dataclasses import replace
from itertools import pairwise
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.stepping.simulator.language.storyboard import Storyboard, build_storyboard
from learnetcd.stepping.simulator.share import read_code
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.assembly import titles
from learnetcd.stepping.stage.assembly.hops import OUTER_HOPS
from learnetcd.view_model.model import CLIENT
from learnetcd_book.storyboards import storyboard_from_json, storyboard_to_json
from learnetcd_lectures.spoilers import without_warnings
from learnetcd_lessons.terminal.pages import played

HEADER = "claim: A claim.\nstart: elect S1\n\n"

LOST_UPDATE = """\
claim: One of two updates is lost.
title: A lost update
picture: store
question: Do both updates stay?
start: elect S1; Eve: v3 put S1 web=a; settle

# Both reads are linearizable.
Ann: v3 get S1 web
Bob: v3 get S2 web
run until answered c2 and answered c3
" Ann and Bob both read the list.
Ann: v3 put S1 web=a+b
settle
"! Ann adds b."
Bob: v3 put S2 web=a+c
settle
" Bob overwrites it.
"""

WRITTEN = ["Ann and Bob both read the list.", "Ann adds b.", "Bob overwrites it."]


def stage_of(text: str) -> Stage:
    return Stage(played(parse("mine", text)))


def storyboard(text: str) -> Storyboard:
    scene = parse("mine", text)
    return build_storyboard(scene, scene.setup)


def captions(stage: Stage) -> list[str]:
    return [beat.caption for beat in stage.beats()]


def scene_file(folder: Path, text: str) -> str:
    (folder / "mine.txt").write_text(text, encoding="utf-8")
    return str(folder / "mine.txt")


# --- syntax ---------------------------------------------------------------------------------------


def test_a_users_file_has_its_own_title_picture_and_captions(tmp_path: Path):
    stage = Stage.open(scene_file(tmp_path, LOST_UPDATE))
    assert (stage.view().title, stage.view().picture) == ("A lost update", "store")
    assert captions(stage) == ["Do both updates stay?", *WRITTEN]
    assert stage.beats()[1].why == "Both reads are linearizable."
    assert stage.beats()[2].why != stage.beats()[1].why


def test_the_stage_title_replaces_the_title_only_on_the_stage():
    assert load_scene("first-leader").title == "Leader election"
    assert Stage.open("first-leader", api="scene").view().title == "Who becomes leader?"
    assert stage_of(f"stage-title: Why?\n{LOST_UPDATE}").view().title == "Why?"


def test_clients_are_named_in_the_body_and_in_the_start_commands():
    names = storyboard(LOST_UPDATE).client_names
    assert names == {
        1: "Eve",
        2: "Ann",
        3: "Bob",
        4: "Ann",
        5: "Bob",
    }


def test_the_decisive_beat_is_the_marked_one_or_else_the_last():
    marked, unmarked = storyboard(LOST_UPDATE), storyboard(LOST_UPDATE.replace('"!', '"'))
    assert marked.marked_steps[-1] == marked.captions[1].last
    assert unmarked.marked_steps[-1] == unmarked.captions[2].last
    assert storyboard(f"{HEADER}crash S1").marked_steps == []


def test_captions_and_names_do_not_change_the_run():
    lines = [line for line in LOST_UPDATE.splitlines() if not line.startswith('"')]
    plain = "\n".join(lines).replace("Ann: ", "").replace("Bob: ", "").replace("Eve: ", "")
    assert play(parse("a", plain)).decisions == play(parse("b", LOST_UPDATE)).decisions


def test_caption_without_a_condition_keeps_the_computed_beats():
    body = "put S1 x=1\nsettle\n"
    computed = captions(stage_of(HEADER + body))
    assert len(computed) > 3
    assert captions(stage_of(f'{HEADER}{body}"\ncrash S1\n" Gone.')) == [*computed, "Gone."]


def test_conditions_divide_one_command_into_beats():
    body = (
        'put S1 x=1\nsettle\n" until S2 stored 1: Stored: twice.\n"! until answered c1: OK.\n" End.'
    )
    _, stored, answered, end = stage_of(HEADER + body).beats()
    assert [stored.caption, answered.caption, end.caption] == ["Stored: twice.", "OK.", "End."]
    assert [len(member.log) for member in stored.after.members] == [1, 1, 0]
    assert [beat.after.clients[0].response for beat in (stored, answered)] == ["", "OK"]


def test_a_beat_that_ends_at_a_condition_includes_the_sync_that_follows():
    _, stored, *_ = stage_of(f'{HEADER}put S1 x=1\nsettle\n" until all stored 1: Stored.').beats()
    assert [member.log[0].state for member in stored.after.members] == ["disk"] * 3


@pytest.mark.parametrize(
    ("body", "message"),
    [
        ('" First.\ncrash S1', "line 4: This caption has no command before it.*'question:'"),
        ('crash S1\n" One.\n# A note.\n" Two.', "line 7: This caption has no command"),
        ('crash S1\n"\n" Two.', "line 6: This caption has no command"),
        ('settle\n" until S1 leeds: Text.', "line 5: .*'S1 leads'"),
        ("ann: put S1 x=1", "line 4: Expected a client name such as 'Ann: put S1 x=1'"),
        ("Ann:put S1 x=1", "followed by a colon and a space"),
        (f"{'A' * 21}: put S1 x=1", "at most 20 characters"),
        (": put S1 x=1", "Expected a client name"),
        ("Ann: crash S1", "'crash S1' cannot have a client name"),
        ("Ann: put S1", "is not a valid command"),
    ],
)
def test_a_mistake_in_the_body_is_reported_with_its_line(body: str, message: str):
    with pytest.raises(UserError, match=message):
        parse("mine", HEADER + body)


@pytest.mark.parametrize(
    ("value", "message"), [("stor", "Did you mean 'store'"), ("disk 2", "a member such as S2")]
)
def test_an_invalid_picture_is_reported(value: str, message: str):
    with pytest.raises(UserError, match=message):
        parse("mine", f"picture: {value}\n{HEADER}")


@pytest.mark.parametrize(
    ("body", "reason"),
    [
        ('run until S1 leads\n" Missing.', "nothing has happened"),
        ('run 50 ms\n" until S2 leads: Missing.', "its condition does not become true"),
    ],
)
def test_simulate_warns_of_a_caption_that_is_not_shown(
    body: str, reason: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    path = scene_file(tmp_path, f'{HEADER}{body}\ncrash S1\n" until S1 is down: Shown.')
    assert main(["simulate", path]) == 0
    assert f"The caption in line 5 is not shown: {reason}" in capsys.readouterr().err
    assert captions(Stage.open(path))[1:] == ["Shown."]


def test_updating_the_expected_lines_keeps_the_storyboard(tmp_path: Path):
    text = LOST_UPDATE + "| S2 applies something else.\n"
    assert play(parse("mine", text)).updated_text.startswith(LOST_UPDATE)
    path = scene_file(tmp_path, text)
    assert main(["simulate", path, "--refresh"]) == 0
    refreshed = Path(path).read_text(encoding="utf-8")
    assert refreshed != text
    assert refreshed.startswith(LOST_UPDATE)


# --- on the stage ---------------------------------------------------------------------------------


def test_captions_disappear_where_the_learner_leaves_the_script_and_return_on_undo():
    stage = stage_of(LOST_UPDATE)
    stage.next()
    stage.session.full().crash(3)
    for line in ("v3 put S1 web=a+b", "settle"):
        stage.session.full().act(line)
    assert [caption for caption in captions(stage) if caption in WRITTEN] == WRITTEN[:1]
    for _ in range(3):
        stage.session.full().undo()
    assert captions(stage)[1:] == WRITTEN


def test_a_beat_that_the_learner_interrupts_loses_its_caption():
    stage = stage_of(LOST_UPDATE)
    stage.session.seek(stage.view().stops[1].step - 1)
    assert stage.view().beat.caption not in WRITTEN
    stage.session.full().crash(2)
    assert not set(captions(stage)) & set(WRITTEN)


def test_switching_pictures_keeps_the_step():
    stage = stage_of(LOST_UPDATE)
    written = stage.seek(2)
    raft = stage.show("raft")
    assert (raft.beat.last, raft.beat.board) == (written.beat.last, None)
    assert len(raft.stops) > len(written.stops)
    assert not set(captions(stage)) & set(WRITTEN)
    assert stage.show("store") == written

    stage.show("raft")
    step = stage.back().beat.last  # within the written beat
    assert stage.show("store").beat.last == step
    assert stage.next() == written


def test_a_written_beat_shows_a_few_hops_and_takes_its_most_important_label():
    body = (
        'crash S1\nrun until leader\nsettle\n" A failover.\n'
        'restart S1\nrun 300 ms\n" A restart.\n'
        'put S1 x=1\nsettle\n" A forwarded write.\n'
        'run 1 s\n" A wait.'
    )
    beats = stage_of(f"picture: raft\n{HEADER}{body}").beats()
    assert [beat.kind for beat in beats[1:]] == ["elected", "restart", "commit", "heartbeat"]
    assert beats[1].label.endswith("leads")
    for earlier, beat in pairwise(beats):
        assert beat.before.step == earlier.after.step
        assert 0 < len({flight.departs for flight in beat.flights}) <= 2 * OUTER_HOPS
    messages = [flight.message for flight in beats[3].flights]
    assert CLIENT in {message.sender for message in messages}
    assert CLIENT in {message.receiver for message in messages}


def test_a_commit_stays_visible_after_a_crash_in_the_same_beat():
    _, beat = stage_of(f'{HEADER}put S1 x=1\nsettle\ncrash S1\n" Both.').beats()
    assert [tile.state for tile in beat.after.members[0].log] == ["committed"]


@pytest.mark.parametrize("name", titles.STARTER_SCENES)
def test_a_recording_of_a_library_scene_has_its_captions(name: str, tmp_path: Path):
    assert main(["simulate", name, "--record", str(tmp_path / "run")]) == 0
    stage = Stage.open(name, api="scene")
    written = [caption.text for caption in stage.session.full().history.storyboard.captions]
    assert written
    for shown in (captions(stage), captions(Stage(Session.load(tmp_path / "run")))):
        assert [caption for caption in shown if caption in written] == written


def test_another_run_with_the_name_of_a_library_scene_does_not_get_its_captions():
    other = read_code(Stage.open("split", api="scene").session.full().share_code())
    stage = Stage(Session.of(replace(other, title="first-leader")))
    written = build_storyboard(scene := load_scene("first-leader"), scene.setup).captions
    assert not set(captions(stage)) & {caption.text for caption in written}


def test_a_scene_without_a_storyboard_has_computed_captions():
    text = f"{HEADER}put S1 x=1\nsettle"
    assert storyboard(text) == Storyboard(shows_stores=False)
    assert captions(stage_of(text))[:2] == [
        "S1 is the leader of term 1.",
        "A client sends put x=1 to S1, which saves it in its log.",
    ]


def test_the_scrubber_of_a_board_does_not_label_routine_commits():
    stage = Stage.open("v3-lock-lost", api="scene")
    assert "committed" not in [stop.label for stop in stage.view().stops]
    assert "committed" in [stop.label for stop in stage.show("raft").stops]


# --- labels ---------------------------------------------------------------------------------------

LABELED = LOST_UPDATE.replace('adds b."\n', 'adds b."\n@ Ann: was first\n@ S1: has a+b\n')


def test_a_label_stays_on_its_member_for_one_beat():
    text = f'{HEADER}crash S1\n" One.\n@ S1:\n@ S2: a\n@ S2: b\ncrash S3\n" Two.\n'
    notes = [[member.notes for member in beat.after.members] for beat in stage_of(text).beats()]
    assert notes[1:] == [[(), ("a", "b"), ()], [(), (), ()]]


def test_a_label_goes_on_its_row_or_on_a_new_one_and_is_hidden_during_a_vote():
    boards = [beat.board for beat in stage_of(LABELED).beats()]
    notes = {row.label: [note.text for note in row.notes] for row in boards[2].rows}
    assert (notes["Ann"], notes["S1"]) == (["was first"], ["has a+b"])
    assert boards[2].description.endswith("Ann: was first. S1: has a+b.")
    for board in (boards[1], boards[3], without_warnings(boards[2], is_voting=True)):
        assert "was first" not in repr(board)


def test_labels_reach_the_site():
    session = played(parse("mine", LABELED))
    sent = storyboard_from_json(json.loads(json.dumps(storyboard_to_json(session))))
    assert sent.captions == session.history.storyboard.captions
    assert sent.captions[1].labels == (("Ann", "was first"), ("S1", "has a+b"))


def test_a_label_disappears_with_its_caption():
    text = f'{HEADER}crash S2\n" One.\nrun until S1 leads\n" Lost.\n@ S1: a\n'
    assert [caption.labels for caption in storyboard(text).captions] == [()]


@pytest.mark.parametrize(
    ("body", "error"),
    [
        ("@ S1: a", "has no caption"),
        ('"\n@ S1: a', "has no caption"),
        ('" One.\n@ S1 is down', "Expected a name"),
        (f'" One.\n@ S1: {"a" * 41}', "at most 40 characters"),
        ('" One.\n@ S9: a', r"line \d+: There is no member S9. .* are S1, S2, S3\."),
        ('" One.\n@ S4: a', "no member S4"),
        ('" One.\n@ s2: a', "no member s2"),
        ('start S4\n" One.\n@ S5: a', "no member S5.* S3, S4"),
    ],
)
def test_an_invalid_label_is_an_error(body: str, error: str):
    with pytest.raises(UserError, match=error):
        parse("mine", f"{HEADER}crash S1\n{body}")


@pytest.mark.parametrize(
    ("header", "later"),
    [
        ("setup: members 4\n", ""),
        ("setup: learners S4\n", ""),
        ("start: start S4\n", ""),
        ("", "start S4"),
        ("", "change S2 -S1 +S4 learner"),
    ],
)
def test_a_label_may_name_any_member_that_the_scene_has_or_adds(header: str, later: str):
    text = f'claim: Mine.\n{header}\ncrash S1\n" One.\n@ S4: a\n{later}'
    assert storyboard(text).captions[0].labels == (("S4", "a"),)
