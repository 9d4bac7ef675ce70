"""A lecture edits the tiny edition, and the run of that code answers the class's question."""

import json
import re
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.tiny_stepper.frontends.scenarios.v3.etcd_bugs import ETCD_BUGS
from learnetcd.util.edits import released_texts
from learnetcd.views.controller.controller import Controller
from learnetcd_lectures.class_record import ClassRecord
from learnetcd_lectures.class_recordings import save_recordings
from learnetcd_lectures.command import export_slides
from learnetcd_lectures.edits.edit import Edit
from learnetcd_lectures.edits.edited_run import EditedRun
from learnetcd_lectures.lecture import InvalidLectureError, parse
from learnetcd_lectures.lecturer.presenter import FILM_NOTICE, NO_CODE_NOTICE, Presenter
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import ActionPart, AnswerPart, FilmPart, QuestionPart
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.rehearsal import rehearse
from learnetcd_lectures.room import Room
from learnetcd_lectures.slides.deck import draw_slides
from tests.lectures.helpers import (
    published_script,
    rehearsed_lecture,
    start_presentation,
    terminal_after,
)

TEXT = """\
title: Mine
api: v3
scene: first-leader
. .
card: No comparison
delete: `and up_to_date` in raft.py
scenario: outdated-log
show: MemberRestarted
" S3 is back without x=1.
ask: What breaks?
- nothing
- two leaders: violates election safety
- a lost write: violates leader completeness
show: VoteGranted S2
" S2 votes for S3.
why: Nothing stops it.
! safe
show: the end
! violated: leader completeness
card: The end
"""
CARD, FIRST, QUESTION, VOTE, LOSS, ANSWER = range(2, 8)


def rehearsed(old: str = "", new: str = ""):
    assert old in TEXT
    return rehearse(parse("mine", TEXT.replace(old, new)))


def at(position: int) -> Presentation:
    record = ClassRecord.new("mine", TEXT, Path())
    record.place = position
    return Presentation(rehearsed(), record, Room(), Controller(Session.open()))


def test_the_run_decides_the_answer():
    parts = rehearsed().parts
    assert parts[ANSWER].right == 2
    assert "x=1 is lost" in parts[LOSS].beats[-1].after.violation
    assert rehearsed("violates leader completeness", "VoteRejected").parts[ANSWER].right == 0
    assert rehearsed("violates election safety", "VoteGranted S2").parts[VOTE + 1].right == 1


def test_the_class_can_vote_on_the_card_before_any_step():
    parts = rehearsed('show: MemberRestarted\n" S3 is back without x=1.\n').parts
    assert parts[CARD + 1].hides_picture
    assert [part.right for part in parts if isinstance(part, AnswerPart)] == [2]


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("violates leader completeness", "correct", "line 10: the run decides this answer"),
        ("violates election safety", "violates election safetyy", "violates election safety"),
        ("! safe", "> S1 L t1 v1 c0 []", "only check"),
        ("card: The end", "show: BecameLeader", "cannot go past `the end`"),
        ("`and up_to_date`", "and up_to_date", "expected a line such as"),
        ("card: No comparison\n", "", "needs a card"),
        ("in raft.py", "in raft.py:tick", "is not at tick in raft.py"),
        ("`and up_to_date`", "`up_to_date`", "line 6: .* more than once"),
        ("`and up_to_date`", "`and up_to_dat e`", "has no `and up_to_dat e`"),
        ("`and up_to_date`", "`can_vote and up_to_date`", "not valid Python"),
        ("up_to_date` in raft.py", "gone` in rafts.py", "Did you mean 'raft.py'"),
    ],
)
def test_a_mistake_is_reported_before_the_class(old, new, message):
    with pytest.raises(InvalidLectureError, match=message):
        rehearsed(old, new)


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("violates election safety", "the end", "are both correct"),
        ("show: the end\n! violated: leader completeness\n", "", "line 10: no step shows"),
        ("! safe", "! violated: election safety", "line 17: expected ! violated: election"),
        ("VoteGranted S2", "2 VoteGranted", r"(?s)line 14: .*VoteGranted +S2 .*x=1 is lost"),
        ("violates election safety", "ElectionStarted", "original code.* does lead to 'a lost"),
        ("delete: `and up_to_date`", "replace: `and up_to_date` with `and oops`", "exception"),
        ("and up_to_date", "can_vote and", "does not fail .* Try `scenario: two-candidates`"),
    ],
)
def test_a_run_that_no_longer_fits_is_a_warning_and_claims_no_answer(old, new, message):
    lecture = rehearsed(old, new)
    (warning,) = lecture.warnings
    assert re.search(message, warning)
    assert not any(isinstance(part, FilmPart) for part in lecture.parts)
    assert [part.right for part in lecture.parts if isinstance(part, AnswerPart)] == [None]


def test_an_edit_follows_its_code_into_another_file():
    lecture = rehearsed("in raft.py", "in member.py")
    assert lecture.parts[ANSWER].right == 2
    (warning,) = lecture.warnings
    assert warning.startswith("line 6: `and up_to_date` is in raft.py")


def test_a_lecture_plays_to_its_end_without_the_line_that_it_quotes():
    removed = (
        "card: No expiry\ndelete: `self.next_snapshot = None` in v3/member.py\n"
        "scenario: lease-expiry\n"
        'show: RequestCompleted\n" The lease is granted.\nask: And now?\n- it stays\n'
        "- it ends: KeyChanged\nshow: the end\ncard: No comparison"
    )
    lecture = rehearsed("card: No comparison", removed)
    record = ClassRecord.new("mine", lecture.lecture.text, Path())
    presenter = Presenter(Presentation(lecture, record, Room(), Controller(Session.open())))
    room = presenter.presentation.room
    points, notes = [], []
    while not record.is_over:
        presenter.act("next")
        points += room.screen.get("points", ())
        notes.append(room.speaker_notes["say"])
        if presenter.presentation.is_voting:
            assert room.vote("ann", room.number, 1) == ""
    assert "The lease is granted." in points
    assert any("line 6: " in note and "v3/member.py" in note for note in notes)
    assert [(sum(one.counts), one.right) for one in record.votes.values()] == [(1, None), (1, 2)]
    assert any("The lease is granted." in slide.svg for slide in draw_slides(lecture, Path()))


def test_a_wrong_response_is_a_violation_and_v3_is_shown_in_data():
    text = (
        "title: Mine\ncard: Always\nreplace: `succeeded = all(` with `succeeded = 1 or all(` "
        "in v3/store.py\nscenario: racing-transactions\nshow: the end"
    )
    lecture = rehearse(parse("mine", text))
    beat = lecture.parts[1].beats[-1]
    assert "Both transactions succeeded" in beat.after.violation
    assert [tile.text for tile in beat.board.tiles] == ["nginx", "caddy", "httpd"]
    assert len(list(draw_slides(lecture, Path()))) == 2


def test_a_listing_shows_the_edit_but_no_comment_that_would_explain_it():
    image = Edit.read(1, "delete", "`os.fsync(file.fileno())` in wal.py").draw()
    assert b"line-through" in image.data
    assert image.description.endswith("-         os.fsync(file.fileno())")
    assert "power failure" not in image.description


@pytest.mark.parametrize("client", ["Bug", "Delete", "Replace", "Scenario", "Show"])
def test_a_client_may_have_the_name_of_a_keyword(client):
    lecture = parse("mine", f"title: Mine\nscene: one-write\n{client}: put S1 x=1")
    assert isinstance(lecture.parts[-1], ActionPart)


def test_the_pages_get_the_film_both_ways_and_then_the_cluster_again():
    presenter = Presenter(at(CARD))
    for action in ["next"] * (ANSWER - CARD) + ["back"] * (ANSWER - FIRST):
        presenter.act(action)
        lecture = presenter.presentation
        (beat,) = published_script(lecture)["beats"]
        assert beat["last"] == lecture.film.beats[-1].last
        assert beat["caption"]
        assert ("we delete “and up_to_date”" in beat["caption"]) == (lecture.position == QUESTION)
        assert bool(beat["after"]["violation"]) == (lecture.position >= LOSS)
    presenter.act("back")
    assert "and up_to_date" in json.loads(lecture.room.public_events[-1])["card"][-1]
    presenter.act("back")
    assert published_script(lecture)["title"] == "Mine, scene 1"


def test_code_and_why_are_about_the_film_which_nothing_can_change():
    presenter = Presenter(at(VOTE))
    lecture = presenter.presentation
    presenter.act("code")
    assert '"edit": "-"' in json.dumps(lecture.room.screen["code"])
    presenter.act("why")
    assert lecture.room.screen["why"]["lines"] == ["Nothing stops it."]
    presenter.execute(PageCommand("crash", "member 1"))
    assert lecture.room.screen["notice"] == FILM_NOTICE
    presenter.act("play")
    presenter.act("switch")
    assert (lecture.is_on_script, lecture.controller.stage.chosen_picture) == (True, "")


def test_the_card_of_an_edit_does_not_play_the_unedited_cluster():
    presenter = Presenter(at(CARD))
    presenter.act("play")
    presenter.execute(PageCommand("crash", "member 1"))
    assert presenter.presentation.is_on_script
    assert presenter.presentation.room.screen["notice"] == FILM_NOTICE


def test_a_key_at_a_closed_question_does_not_call_its_vote_open():
    presenter = Presenter(at(QUESTION))
    presenter.enter_counts("1 2 3")
    for action in "next", "back", "code":
        presenter.act(action)
    assert "final" in presenter.presentation.room.screen["notice"]


def test_a_commit_that_is_on_no_disk_looks_like_any_other_until_the_vote_closes():
    text = (
        "title: Mine\ncard: No fsync\ndelete: `os.fsync(file.fileno())` in wal.py\n"
        "scenario: power-failure\nshow: RequestCompleted\nask: And now?\n- it stays\n"
        "- it is lost: violates leader completeness\nshow: the end"
    )
    lecture = rehearse(parse("mine", text))
    _, before, _, crash, _ = lecture.parts

    def states(position):
        frame = lecture.spoilers(position).remove_from_beat(before.beats[-1]).after
        return {tile.state for member in frame.members for tile in member.log}

    assert [states(position) for position in (1, 2, 3)] == [{"committed"}] * 2 + [{"memory"}]
    assert [member.was_term for member in crash.beats[-1].after.members] == [1, 1, 1]


def test_a_short_method_is_shown_whole_even_if_its_first_line_is_edited():
    line = "`succeeded = all(` with `succeeded = any(` in v3/store.py"
    assert "return Response(" in Edit.read(1, "replace", line).draw().description


def test_the_terminal_shows_the_film_and_its_keys_change_nothing():
    lecture = at(VOTE)
    screen = terminal_after(lecture, "2", "K", "?")
    assert isinstance(lecture.part, FilmPart)
    assert lecture.is_on_script
    for words in ("S2 votes for S3.", "Nothing stops it.", "x=1"):
        assert words in screen, screen


def test_a_vote_on_a_film_is_not_saved_with_the_scene_before_it():
    lecture = at(QUESTION)
    lecture.enter_counts([1, 2, 3])
    lecture.go_to(ANSWER)
    lecture.record.write()
    assert [vote.counts for vote in lecture.record.votes.values()] == [[1, 2, 3]]
    assert save_recordings(lecture.rehearsed, lecture.record) == []
    assert not lecture.rehearsed.spoilers(1).conflicts


def test_a_phone_that_steps_back_from_the_next_card_finds_the_film():
    lecture = at(ANSWER)
    film = published_script(lecture)
    lecture.go_forward()
    assert published_script(lecture) == film


def test_a_failure_that_only_the_raft_lab_finds_is_suggested_and_can_be_shown():
    edit = "replace: `self.log.term_at(entry.index) != entry.term` with `True` in raft.py"
    text = f"title: Mine\ncard: Always\n{edit}\n"
    with pytest.raises(InvalidLectureError, match=r"Try `scenario: lab`.* x=1 is lost"):
        rehearse(parse("mine", text))
    lecture = rehearse(parse("mine", f"{text}scenario: lab\nshow: the end"))
    assert "x=1 is lost" in lecture.parts[1].beats[-1].after.violation


def test_each_place_that_an_error_offers_selects_one_of_the_repeated_lines():
    line = "`self.reset_election_timer()` in raft.py"
    with pytest.raises(UserError, match="more than once") as error:
        Edit.read(1, "delete", line).apply()
    original = released_texts()["raft.py"].split("\n")
    places = re.findall(r"`raft.py:(\S+)` \(line (\d+)\)", str(error.value))
    assert len(places) > 1
    for name, number in places:
        expected = original[: int(number) - 1] + original[int(number) :]
        for place in name, name.removeprefix("Raft."), number:
            edit = Edit.read(1, "delete", f"{line}:{place}")
            assert edit.apply().split("\n") == expected
            assert f"def {name.removeprefix('Raft.')}(" in edit.draw().description


def test_an_edit_without_steps_lists_conditions_that_lead_to_them_and_its_failure():
    text = "title: Mine\ncard: Sooner\nbug: etcd-14370\n"
    (warning,) = rehearse(parse("mine", text)).warnings
    assert warning.endswith("x=1 is lost: no member has it any more.")
    steps = re.findall(r"(?m)^  (\w+(?: \w+)?)  +(.*)", warning)
    assert len(steps) > 3
    run = EditedRun(Edit.read(3, "bug", "etcd-14370"))
    numbers = [run.find(condition) for condition, _ in steps]
    assert numbers == sorted(set(numbers))
    assert "crashes before its fsync" in steps[-1][1]


def test_an_answer_whose_condition_the_original_meets_too_is_a_warning():
    options = "violates election safety\n- a lost write: violates leader completeness"
    (warning,) = rehearsed(options, "BecameLeader").warnings
    assert warning.startswith("line 12: `BecameLeader` also holds with the original code")


def test_a_bug_of_etcd_ends_with_its_history():
    lecture = rehearse(parse("mine", "title: Mine\ncard: Sooner\nbug: etcd-14370\nshow: the end"))
    card, _, history = lecture.parts
    assert "+             self.apply_committed()" in card.image.description
    assert history.points == ETCD_BUGS["etcd-14370"].history


def test_slides_that_lack_a_run_are_an_error(tmp_path):
    (tmp_path / "mine.txt").write_text(TEXT.replace("VoteGranted S2", "2 VoteGranted"))
    with pytest.raises(UserError, match="lack an edit's run"):
        export_slides(str(tmp_path / "mine.txt"), str(tmp_path / "slides"))


def test_a_question_that_fills_the_screen_still_has_its_edit():
    lecture = rehearsed('show: MemberRestarted\n" S3 is back without x=1.\n')
    record = ClassRecord.new("mine", lecture.lecture.text, Path())
    record.place = CARD + 1
    presenter = Presenter(Presentation(lecture, record, Room(), Controller(Session.open())))
    presenter.publish()
    assert "and up_to_date" in presenter.presentation.room.screen["edit"]


def board_of_etcd_bugs(step: int):
    return rehearsed_lecture("etcd-bugs").parts[step - 1].beats[-1].board


def cells(board, parts):
    return {part.text: board.columns[part.last] for part in parts}


def test_the_watch_that_misses_a_delete_starts_at_its_revision():
    board = board_of_etcd_bugs(13)
    assert "--rev=3" in board.rows[-1].card.lines[0].text
    (bar,) = (line for line in board.lines if line.is_cursor)
    (cross,) = board.markers
    assert [board.columns[at] for at in (bar.first, bar.last, cross.column)] == ["3"] * 3
    assert cells(board, [one for one in board.tiles if one.style == "dashed"])["deleted"] == "3"


def test_the_watch_at_a_lagging_member_moves_back_and_gets_both_revisions_again():
    board = board_of_etcd_bugs(19)
    tiles = {tile.id: board.columns[tile.last] for tile in board.tiles}
    assert [(tiles[arrow.source], tiles[arrow.target]) for arrow in board.arrows] == [("4", "2")]
    assert cells(board, board.tiles)["at 1"] == "1"
    assert not any(line.is_cursor for line in board.lines)
    board = board_of_etcd_bugs(20)
    tiles = {tile.id: board.columns[tile.last] for tile in board.tiles}
    assert sorted(tiles[arrow.source] for arrow in board.arrows) == ["2", "3"]


@pytest.mark.parametrize("name", ["etcd-bugs", "election", "wal"])
def test_code_is_never_empty_has_no_comment_before_a_vote_and_stops_at_a_crash(name):
    presenter = Presenter(start_presentation(name))
    lecture = presenter.presentation
    shown = 0
    for position, part in enumerate(lecture.parts):
        if not isinstance(part, FilmPart):
            continue
        presenter.execute(PageCommand("go_to", str(position + 1)))
        presenter.act("code")
        blocks = lecture.room.screen["code"]["blocks"]
        lines = [line for one in blocks if one["kind"] == "code" for line in one["code"]["lines"]]
        shown += 1
        assert lines
        if isinstance(lecture.parts[position + 1], QuestionPart):
            assert {block["kind"] for block in blocks} == {"code"}
            assert not any("# " in line["text"] for line in lines)
        assert not any("Cancelled" in line.get("value", "") for line in lines)
        if "power" in part.caption:
            assert not any(line.get("ran") for line in lines)
    assert shown


def test_a_step_without_code_keeps_its_picture():
    presenter = Presenter(start_presentation("election"))
    lecture = presenter.presentation
    lecture.go_to(
        next(
            at
            for at, part in enumerate(lecture.parts)
            if "A network partition" in getattr(part, "caption", "")
        )
    )
    presenter.act("code")
    assert "code" not in lecture.room.screen
    assert lecture.room.screen["notice"] == NO_CODE_NOTICE
