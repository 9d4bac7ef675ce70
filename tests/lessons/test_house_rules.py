"""The rules for our own chapters, and what keeps the first edition's files valid."""

from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.stepping.simulator.language.library import scene_names
from learnetcd_lessons.authoring.cheats import accepted_cheats
from learnetcd_lessons.authoring.house_rules import scripting_in, style_violations
from learnetcd_lessons.checks import goals
from learnetcd_lessons.checks.exercise import Right
from learnetcd_lessons.content import claims, lesson
from learnetcd_lessons.content.chapter import (
    Chapter,
    chapter_by_number,
    first_edition_ids,
    read_chapter,
)
from learnetcd_lessons.grading import answer_sheet, folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.grading.sheet_grader import grade_quizzes
from learnetcd_lessons.terminal.messages import appendix_text

VOTES, DISK = chapter_by_number(3), chapter_by_number(6)


def test_goal_that_accepts_a_cheat_is_detected():
    def has_x(run):
        return "" if goals.value_at(run, 1, "x") == "1" else "S1 lacks x=1."

    careless = replace(DISK.exercise("worst_disk"), goal=has_x)
    found = [message.partition(" passes")[0] for message in accepted_cheats(DISK, careless)]
    assert {*found} == {"retyping a value"}
    revived = replace(careless, goal=lambda run: "" if run.world.alive(1) else "S1 is down.")
    assert next(accepted_cheats(DISK, revived)).startswith("wiping disks")
    careful = replace(
        careless, goal=goals.with_guards(has_x, goals.forbid_write("x"), goals.forbid_wipe())
    )
    assert [*accepted_cheats(DISK, careful)] == []


@pytest.mark.parametrize(
    ("command", "found"),
    [
        ("until etcdctl get x; do sleep 1; done", "a loop or a condition"),
        ("see() { etcdctl get x; }", "a function"),
        ("etcdctl watch x &", "a background job"),
        ("etcdctl get x || echo no", "several commands"),
        ("kill -STOP $m2", "a signal or a process ID"),
        ('etcdctl compaction "$(revision)"', "a substitution"),
        ("etcdctl get x 2>&1", "a redirection"),
        ("etcdctl put note 'wait; then <go> & kill'", ""),
        ("etcdctl get x -w fields | grep Revision", ""),
    ],
)
def test_scripting_in_a_transcript_is_recognized(command: str, found: str):
    assert scripting_in(command) == found


def test_a_transcript_with_scripting_is_reported_unless_it_is_for_v2(monkeypatch):
    parts = [lesson.TerminalPart("alone", "Ann$ etcdctl watch x &", (api,)) for api in ("v2", "v3")]
    monkeypatch.setattr(Chapter, "body", lambda _: parts)
    (found,) = style_violations(VOTES)
    assert "`etcdctl watch x &` has a background job" in found


def test_a_second_solution_that_only_renames_the_first_is_reported(monkeypatch: pytest.MonkeyPatch):
    assert [*style_violations(VOTES)] == []
    read = Chapter.text
    copy = VOTES.text("grant_vote/solution.py").replace("theirs", "end").replace("Vote for", "Pick")
    monkeypatch.setattr(
        Chapter, "text", lambda self, path: copy if path.endswith("second.py") else read(self, path)
    )
    assert [*style_violations(VOTES)] == [
        "grant_vote/second.py only renames solution.py; use another design"
    ]


def test_missing_reasons_sections_and_numbers_are_reported(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(Chapter, "text", lambda *_: "## Key terms\nAs the\narticle says.")
    predict, quiz = VOTES.exercise("next_leader"), VOTES.quizzes[0]
    new = replace(predict, name="new", number=0, rounds=(replace(predict.rounds[0], why=""),))
    quiz = replace(quiz, options=tuple(replace(option, why="") for option in quiz.options))
    found = "\n".join(style_violations(replace(VOTES, exercises=(new,), quizzes=(quiz,))))
    for part in ("Further reading", "the article", "question 1 needs", "answer needs", "`number`"):
        assert part in found
    assert "in this order" in found


def test_exercise_and_quiz_numbers_do_not_depend_on_declaration_order():
    count = len(VOTES.released.exercises)
    new = replace(VOTES.exercises[0], name="new", number=len(VOTES.exercises) + 1)
    exercises = (new, *reversed(VOTES.exercises))
    module = f"{VOTES.package}.exercises"
    chapter = read_chapter(module, summary="", exercises=exercises, quizzes=VOTES.quizzes[::-1])
    assert chapter.names()[:count] == tuple(VOTES.released.exercises)
    assert chapter.names()[-1] == "new"
    assert chapter.quizzes[0] == VOTES.quizzes[0]


def test_only_a_first_edition_sheet_may_lack_newer_questions(tmp_path: Path):
    chapter = replace(VOTES, quizzes=(*VOTES.quizzes, replace(VOTES.quizzes[0], name="new")))
    lines = [
        f"answer {number}: {letter}"
        for number, quiz in enumerate(VOTES.quizzes, 1)
        for letter, option in zip("ABCDE", answer_sheet.shuffled_options(quiz), strict=False)
        if isinstance(option, Right)
    ]
    path = tmp_path / "quiz.txt"
    path.write_text("\n".join(["# One letter after each `answer`, then:", *lines]))
    assert grade_quizzes(chapter, path).passed
    path.write_text("\n".join([*lines, f"answer {len(lines) + 1}:"]))
    assert grade_quizzes(chapter, path).unanswered == 1


def test_a_retired_question_still_counts_on_a_first_edition_sheet(tmp_path: Path):
    quizzes = (VOTES.quizzes[0], replace(VOTES.quizzes[1], optional=True))
    path = tmp_path / "quiz.txt"
    for heading, score in (("# One letter after each `answer`, then:", "0 of 2"), ("", "0 of 1")):
        path.write_text(f"{heading}\nanswer 1:\nanswer 2:")
        assert grade_quizzes(replace(VOTES, quizzes=quizzes), path).score == score


@pytest.mark.parametrize(
    ("saved_progress", "is_complete"), [("{}", True), (folder.NO_PROGRESS, False)]
)
def test_a_chapter_completed_in_the_first_edition_stays_complete(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, saved_progress: str, is_complete: bool
):
    new = replace(VOTES.exercises[0], name="new", optional=False)
    grown = replace(VOTES, exercises=(*VOTES.exercises, new))
    monkeypatch.setattr("learnetcd_lessons.content.chapter.catalog.chapters", lambda: (grown,))
    folder.write(tmp_path / folder.PROGRESS_FILE, saved_progress)
    progress = Progress.read(tmp_path)
    for id_ in first_edition_ids(grown):
        progress.for_exercise(id_).done = True
    assert all(map(progress.is_done_or_skipped, progress.required_ids(grown))) == is_complete


def test_every_claim_in_the_appendix_has_a_run():
    entries = claims.text().split("\n### ")[1:]
    assert {*lesson.find_markup_roles(claims.text(), "claim")} == claims.CLAIMS
    for entry in entries:
        (run,) = (part for part in lesson.parse(entry) if not isinstance(part, lesson.Prose))
        assert isinstance(run, lesson.TerminalPart) or run.scene in scene_names()
    assert "{claim}" not in appendix_text()
    assert "See chapter 3" in " ".join(appendix_text().split())
