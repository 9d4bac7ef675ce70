"""No vote is lost: not by stepping back, by a show of hands, or by correcting the lecture."""

import json
import random
import re
from pathlib import Path

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.views.controller.controller import Controller
from learnetcd_lectures.class_record import RECORDING, ClassRecord, record_paths
from learnetcd_lectures.command import open_room, print_comparison, save_class
from learnetcd_lectures.lecture import parse
from learnetcd_lectures.lecturer import presenter as presenter_module
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.lecturer.resuming import class_to_resume, removal_notice
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import QuestionPart
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.rehearsal import rehearse
from tests.lectures.helpers import terminal_after

TEXT = """\
title: Mine
api: v3
card: Elections
ask: Ready?
- yes
- no
scene: first-leader
. .
ask: When does S2 lead?
- with S1's vote: S2 leads and not S3 term 1
- with all votes: S2 leads and S3 term 1
.
ask: Ready?
- yes
- no
card: The end
"""


def give(text: str = TEXT, folder: Path = Path()) -> Presenter:
    """Start or resume a class, as the command does."""
    rehearsed = rehearse(parse("mine", text))
    record = class_to_resume(rehearsed, folder) or ClassRecord.new("mine", text, folder)
    presenter = Presenter(
        Presentation(rehearsed, record, open_room(record), Controller(Session.open()))
    )
    presenter.publish()
    return presenter


def vote(presenter: Presenter, **options: int) -> None:
    room = presenter.presentation.room
    for student, option in options.items():
        assert room.vote(student, room.number, option) == ""


def next_question(presenter: Presenter) -> None:
    presenter.act("next")
    while not presenter.presentation.is_voting:
        presenter.act("next")


def recorded(presenter: Presenter) -> list[list[int]]:
    presenter.poll()
    record = ClassRecord.read(presenter.presentation.record.path)
    return [vote.counts for vote in record.votes.values()]


def test_each_question_keeps_each_students_latest_choice():
    rng = random.Random(1)
    presenter = give()
    lecture = presenter.presentation
    choices = {}
    for _ in range(120):
        presenter.act(rng.choice(["next", "next", "next", "back", "back"]))
        if lecture.is_voting:
            student, option = rng.choice("abcdef"), rng.randrange(2)
            if not lecture.room.vote(student, lecture.room.number, option):
                choices.setdefault(str(lecture.part.number), {})[student] = option
    presenter.poll()
    assert len(choices) > 1
    for line, by_student in choices.items():
        options = list(by_student.values())
        assert lecture.record.votes[line].counts == [options.count(0), options.count(1)]


def test_typed_counts_end_the_vote_by_phone_until_they_are_cleared():
    presenter = give()
    room = presenter.presentation.room
    next_question(presenter)
    presenter.enter_counts("4 19")
    presenter.enter_counts("0 0")
    assert recorded(presenter) == [[0, 0]]
    vote(presenter, ann=1)
    presenter.enter_counts("4 19")
    assert "not counted" in room.vote("ben", room.number, 0)
    assert (room.counts(), recorded(presenter)) == ((4, 19), [[4, 19]])
    assert not room.screen["notice"]
    presenter.enter_counts("0 0")
    assert (room.counts(), recorded(presenter)) == ((0, 1), [[0, 1]])


def test_the_record_restores_the_counts_of_a_lost_room():
    presenter = give()
    next_question(presenter)
    vote(presenter, ann=1, ben=1)
    presenter.poll()
    presenter.presentation.record.path.with_suffix(".room").unlink()
    assert recorded(give()) == [[0, 2]]


def test_a_corrected_lecture_continues_with_its_votes_and_its_pages():
    before = give()
    next_question(before)
    vote(before, ann=0)
    next_question(before)
    vote(before, ann=1, ben=1)
    before.poll()
    corrected = TEXT.replace("card: Elections", "card: Raft\ncard: Terms").replace(
        "- no", "- not yet", 1
    )
    after = give(corrected)
    after.act("keep")
    assert after.presentation.part.text == "When does S2 lead?"
    assert after.presentation.room.secret == before.presentation.room.secret
    vote(after, ann=0)
    assert recorded(after) == [[1, 0], [1, 1]]
    assert list(after.presentation.record.votes) == ["5", "10"]


def test_a_question_keeps_its_votes_through_two_edits_even_if_it_is_moved():
    question = "ask: Tea?\n- yes\n- no\n"
    cards = "".join(f"card: {number}\n" for number in range(6))
    presenter = give(f"title: Mine\n{question}{cards}card: The end")
    vote(presenter, ann=0, ben=1)
    presenter.poll()
    for text in (f"card: New\n{question}{cards}", f"{cards}{question}"):
        presenter = give(f"title: Mine\n{text}card: The end")
        if not presenter.presentation.is_voting:
            next_question(presenter)
        vote(presenter, ann=1)
        assert recorded(presenter) == [[0, 2]]


def test_a_namesake_in_another_folder_begins_its_own_class(tmp_path):
    next_question(give())
    assert give(f"{TEXT}card: More", tmp_path).presentation.position == 0


def test_phones_lose_a_question_that_the_lecture_has_left():
    presenter = give()
    next_question(presenter)
    next_question(presenter)
    presenter.act("back")
    room = presenter.presentation.room
    assert json.loads(room.public_events[-1]) == {"withdrawn": 2}
    assert room.vote("ann", 2, 0)


@pytest.mark.parametrize(("seconds", "is_voting"), [(0.2, True), (2, False)])
def test_a_double_press_does_not_skip_a_vote(monkeypatch, seconds, is_voting):
    monkeypatch.setattr(presenter_module, "MIN_VOTE_S", 1)
    monkeypatch.setattr(presenter_module, "monotonic", lambda: 100)
    presenter = give()
    presenter.act("next")
    monkeypatch.setattr(presenter_module, "monotonic", lambda: 100 + seconds)
    presenter.act("next")
    assert presenter.presentation.is_voting == is_voting


def answered_prediction() -> Presenter:
    """A class that looks at the answer to the second question, which Ann got wrong."""
    presenter = give()
    next_question(presenter)
    next_question(presenter)
    vote(presenter, ann=1, ben=0)
    presenter.act("next")
    presenter.act("next")
    return presenter


def recorded_in_files(presenter: Presenter) -> list[list[int]]:
    save_class(presenter.presentation.rehearsed, presenter.presentation.record)
    recordings = map(Recording.read, record_paths("mine", RECORDING))
    return [vote.counts for one in recordings for vote in one.class_votes if any(vote.counts)]


@pytest.mark.parametrize("is_restarted", [False, True])
def test_nobody_can_vote_after_the_answer(is_restarted):
    presenter = answered_prediction()
    for action in ("back", "back", "back", "next", "next", "next"):
        presenter = give() if is_restarted else presenter
        presenter.act(action)
        room = presenter.presentation.room
        assert room.vote("ann", 2, 0)
        assert recorded(presenter)[1] == [1, 1]


@pytest.mark.parametrize("is_restarted", [False, True])
@pytest.mark.parametrize("way", ["step", "jump", "detour", "earlier detour"])
def test_votes_are_final_once_the_class_may_have_seen_the_outcome(way, is_restarted):
    presenter = give()
    next_question(presenter)
    next_question(presenter)
    question = presenter.presentation.position
    vote(presenter, ann=1, ben=1)
    if way == "step":
        presenter.act("next")
    elif way == "jump":
        presenter.execute(PageCommand("go_to", str(len(presenter.presentation.parts))))
    else:
        if way == "earlier detour":
            presenter.act("back")
        presenter.execute(PageCommand("crash", "member 3"))
    assert presenter.presentation.room.vote("ann", 2, 0)
    presenter.execute(PageCommand("go_to", str(question + 1)))
    presenter = give() if is_restarted else presenter
    assert presenter.presentation.is_voting
    assert presenter.presentation.room.vote("ann", 2, 0)
    presenter.act("why")
    assert "final" in presenter.controller.notice
    assert recorded(presenter)[1] == [0, 2]


def results(capsys) -> str:
    capsys.readouterr()
    print_comparison([])
    return capsys.readouterr().out


@pytest.mark.parametrize("typed_after", [0, 1, 2])
@pytest.mark.parametrize("corrected_after", [0, 1, 2])
def test_typed_counts_can_be_corrected_at_any_time(typed_after, corrected_after, capsys):
    presenter = give(
        TEXT.replace("ask: Ready?\n- yes\n- no\ncard: The", "card: 1\ncard: 2\ncard: The")
    )
    next_question(presenter)
    next_question(presenter)
    for presses, counts in (typed_after, "5 71"), (corrected_after, "5 7"):
        for _ in range(presses):
            presenter.act("next")
        presenter.execute(PageCommand("counts", words=counts))
        assert presenter.presentation.room.screen["option_count"] == 2
    assert recorded(presenter)[1] == [5, 7]
    assert "the lecturer corrected the counts 5 71" in results(capsys)
    save_class(presenter.presentation.rehearsed, presenter.presentation.record)
    if typed_after + corrected_after >= 2:  # the answer has been shown
        (recording,) = map(Recording.read, record_paths("mine", RECORDING))
        assert [vote.counts for vote in recording.class_votes[1].earlier] == [[5, 71]]


def test_corrected_counts_replace_the_result_that_the_class_sees():
    presenter = answered_prediction()
    presenter.enter_counts("5 7")
    assert json.loads(presenter.presentation.room.public_events[-1])["result"]["counts"] == [5, 7]


@pytest.mark.parametrize("is_reworded", [False, True])
def test_a_confirmed_vote_survives_a_kill_before_the_next_poll(is_reworded, capsys):
    before = give()
    next_question(before)
    vote(before, ann=1, ben=1)
    if is_reworded:
        give(TEXT.replace("- no", "- not yet", 1)).act("vote_again")
    assert re.search(r"B  no +2 +100%", results(capsys))


def test_results_have_every_vote_on_words_that_were_changed_and_changed_back(capsys):
    presenter = give()
    next_question(presenter)
    vote(presenter, ann=0)
    presenter = give(TEXT.replace("- no", "- not yet", 1))
    presenter.act("vote_again")
    vote(presenter, ann=1, ben=1)
    presenter = give()
    presenter.act("vote_again")
    vote(presenter, ann=0, ben=0, cy=0)
    found = re.findall(r"(\w+) +(\d) +100%", results(capsys))
    assert sorted(found) == [("yes", "1"), ("yes", "3"), ("yet", "2")]


@pytest.mark.parametrize("steps_back", [0, 1, 2])
def test_no_vote_is_shown_under_other_words_until_the_lecturer_has_chosen(steps_back, capsys):
    before = answered_prediction()
    for _ in range(steps_back):
        before.act("back")
    seen = len(before.presentation.room.public_events)
    text = TEXT.replace("with all votes", "with no votes")
    for _ in range(2):  # the choice outlasts another kill
        after = give(text)
        after.act("next")
        after.execute(PageCommand("go_to", "1"))
        room = after.presentation.room
        assert after.presentation.position == before.presentation.position
        assert "with no votes" not in "".join(room.public_events[seen:]) + results(capsys)
        assert room.vote("cy", room.number, 0)
        old, new = room.screen["rewording"]["wordings"]
        assert (old[-1], new[-1]) == ("B  with all votes (1)", "B  with no votes")


@pytest.mark.parametrize(("key", "counts"), [("k", (1, 1)), ("a", (0, 0))])
def test_the_terminal_offers_the_same_choice(key, counts):
    answered_prediction()
    lecture = give(TEXT.replace("with all votes", "with no votes")).presentation
    screen = terminal_after(lecture, "right")
    for words in "with all votes (1)", "with no votes", "keep the votes", "vote again":
        assert words in screen, screen
    assert "with all votes" not in terminal_after(lecture, key)
    assert lecture.room.counts() == counts


def test_the_votes_on_a_deleted_question_are_announced(capsys):
    before = give()
    next_question(before)
    vote(before, ann=0)
    lecture = give(TEXT.replace("ask: Ready?\n- yes\n- no\n", "")).presentation
    assert "--results" in removal_notice(lecture.record)
    assert re.search(r"A  yes +1 +100%", results(capsys))


@pytest.mark.parametrize(
    ("old", "new", "steps_back"),
    [("with all votes", "unanimously", 0), ("S1's", "S3's", 1), ("When does S2 lead", "So", 0)],
)
def test_a_killed_class_votes_again_on_a_rewritten_question(old, new, steps_back):
    before = answered_prediction()
    for _ in range(steps_back):
        before.act("back")
    after = give(TEXT.replace(old, new))
    after.act("vote_again")
    lecture = after.presentation
    assert new in " ".join([lecture.part.text, *lecture.part.question.options])
    vote(after, ann=0)
    assert sorted(recorded(after)) == [[0, 0], [1, 0], [1, 1]]


@pytest.mark.parametrize("presses", [0, 1])
def test_a_rewritten_quiz_is_asked_again(presses):
    before = give()
    next_question(before)
    vote(before, ann=0)
    for _ in range(presses):
        before.act("next")
    before.poll()
    after = give(TEXT.replace("- no", "- not yet", 1))
    after.act("vote_again")
    assert after.presentation.is_voting


def test_nobody_can_vote_on_an_outcome_that_the_lecturer_jumped_to():
    lecture = give().presentation
    lecture.go_to(6)
    lecture.go_to(7)
    lecture.go_back()
    assert lecture.open_question
    assert lecture.room.vote("ann", lecture.room.number, 0)
    lecture.go_back()  # nobody has voted, so there is nothing to overwrite
    assert lecture.room.vote("ann", lecture.room.number, 0) == ""


@pytest.mark.parametrize(
    ("old", "new"), [("all votes", "all vote"), ("When does", "When dose"), ("with S1", "With S1")]
)
def test_a_typo_is_corrected_without_losing_votes_or_the_place(old, new, capsys):
    before = answered_prediction()
    assert recorded_in_files(before) == [[1, 1]]
    after = give(TEXT.replace(old, new))
    after.act("keep")
    lecture = after.presentation
    assert lecture.position == before.presentation.position
    assert (lecture.room.counts(), lecture.room.votes["ann"][lecture.room.number]) == ((1, 1), 1)
    assert new in " ".join([lecture.room.question.text, *lecture.room.question.options])
    assert recorded_in_files(after) == [[1, 1]]
    now, then = results(capsys).split("the lecturer kept the votes")
    assert (new in now, old in then) == (True, True)


@pytest.mark.parametrize("options", ["- S2\n- S1", "- S1\n- S2\n- S3", "- S2\n- nobody"])
def test_votes_are_not_counted_for_other_options_and_stay_in_their_recording(options):
    text = "title: Mine\nscene: first-leader\nask: Who?\n{}\nask: Tea?\n- yes\n- no\ncard: End"
    before = give(text.format("- S1\n- S2"))
    for choice in (0, 1):
        next_question(before)
        vote(before, ann=choice)
    before.act("next")
    recorded_in_files(before)
    after = give(text.format(options))
    after.act("keep")
    assert not after.presentation.room.screen["rewording"]["can_keep"]
    after.act("vote_again")
    assert after.presentation.room.counts() in [(0, 0), (0, 0, 0)]
    assert [1, 0] in recorded_in_files(after)


@pytest.mark.parametrize("new", ["ask: Ready now?\n- yes\n- no\n", ""])
def test_votes_never_move_to_a_later_question_with_the_same_words(new):
    before = give()
    next_question(before)
    vote(before, ann=1)
    after = give(TEXT.replace("ask: Ready?\n- yes\n- no\n", new, 1)).presentation
    twin = [part for part in after.parts if isinstance(part, QuestionPart)][-1]
    assert str(twin.number) not in after.record.votes
    assert bool(after.rewording) == bool(new)


def test_a_repeated_press_makes_only_one_choice(monkeypatch):
    before = give()
    for _ in range(2):
        next_question(before)
        vote(before, ann=1)
    after = give(TEXT.replace("- no", "- not yet", 1).replace("all votes", "no votes"))
    monkeypatch.setattr(presenter_module, "MIN_VOTE_S", 3600)
    after.act("keep")
    after.act("keep")
    assert after.presentation.rewording.part.text == "When does S2 lead?"


def test_results_list_a_correction_to_zero(capsys):
    presenter = give()
    next_question(presenter)
    presenter.enter_counts("5 71")
    presenter.enter_counts("0 0")
    presenter.poll()
    assert "corrected the counts 5 71" in results(capsys)
