"""Grade an answer sheet: the predictions of an exercise, or the quizzes of a chapter.

A learner's sheet may be older than the course. The questions that it lacks are *new*, and those
that it can pass without are *omitted*. Others may have been reworded, with the same correct letter.
"""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from string import ascii_uppercase

from learnetcd.util.text import read_text
from learnetcd_lessons.checks.exercise import Predict, Right
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import QUIZ, Chapter
from learnetcd_lessons.grading import answer_sheet, explanations
from learnetcd_lessons.grading.folder import (
    RECORDING_SUFFIX,
    open_in_tui_command,
    open_scene_command,
)
from learnetcd_lessons.old_files.sheets import SECOND_EDITION, is_first_edition


def grade_predictions(chapter: Chapter, exercise: Predict, path: Path) -> ExerciseResult:
    """Play the run of each answered question."""
    text = read_text(path, "answer")
    count = len(exercise.rounds)
    released = chapter.released.rounds.get(exercise.name, 0)
    new, omitted = new_questions(chapter.id_of(exercise), text, released, count)
    option_counts = [len(round_.options) for round_ in exercise.rounds]
    answers = answer_sheet.parse_answers(text, option_counts, {*omitted, *new})
    right_count = 0
    corrections = []
    for number, answer in enumerate(answers, 1):
        if answer is None:
            continue
        if feedback := check_prediction(exercise, number, answer, path):
            round_ = exercise.rounds[number - 1]
            options = [option.text for option in round_.options]
            if answer_sheet.has_other_wording(text, number, [round_.question, *options]):
                lines = [exercise.question_of(number), *answer_sheet.describe_situation(round_)]
                feedback = after_question("\n    ".join(lines), options, feedback)
            corrections.append(f"Question {number}: incorrect. {feedback}")
        else:
            right_count += 1
    result = sheet_result(right_count, unanswered_questions(answers, omitted), corrections)
    blocks = {
        number: answer_sheet.format_prediction(number, exercise.rounds[number - 1])
        for number in new
    }
    return append_new_questions(result, blocks)


def check_prediction(exercise: Predict, number: int, answer: int, sheet: Path) -> str:
    """Return "" for a correct answer. Otherwise, save the run next to the sheet and explain it."""
    round_ = exercise.rounds[number - 1]
    correct = answer_sheet.correct_index(round_)
    if answer == correct:
        return ""
    run, asked_at = answer_sheet.play_round(round_)
    decided_at = answer_sheet.deciding_step(round_, run, asked_at)
    narration = "\n".join(run.narrate_decisive_events(asked_at, decided_at))
    recording = sheet.with_name(f"{sheet.stem}.question-{number}{RECORDING_SUFFIX}")
    run.save(recording, f"{exercise.title} ({number})")
    explanation = explanations.explain_prediction(round_, answer, correct)
    command = f"{open_in_tui_command(recording)} --step {asked_at}"
    return f"{explanation}\n{narration}\n{command}"


def grade_quizzes(chapter: Chapter, path: Path, *, is_assigned: bool = False) -> ExerciseResult:
    """Grade a chapter's quizzes. A wrong answer gets its misconception and a refuting run.

    On an assigned sheet, no question is optional, or a blank would earn more than a wrong answer.
    """
    text = read_text(path, "answer")
    quizzes = chapter.quizzes
    released = len(chapter.released.quizzes)
    new, omitted = new_questions(f"{chapter.number}.{QUIZ}", text, released, len(quizzes))
    if not is_first_edition(text):  # the first edition had no optional quizzes
        omitted |= {number for number, quiz in enumerate(quizzes, 1) if quiz.optional}
    option_counts = [len(quiz.options) for quiz in quizzes]
    answers = answer_sheet.parse_answers(text, option_counts, {*omitted, *new})
    if is_assigned:
        spare = {number for number, quiz in enumerate(quizzes, 1) if not chapter.is_on_sheet(quiz)}
        omitted = spare.difference(answer_sheet.printed_questions(text))
    right_count = 0
    corrections = []
    for number, (answer, quiz) in enumerate(zip(answers, quizzes, strict=True), 1):
        if answer is None:
            continue
        option = answer_sheet.shuffled_options(quiz)[answer]
        if isinstance(option, Right):
            right_count += 1
        else:
            explanation = explanations.explain_quiz(quiz, option)
            command = open_scene_command(chapter, option.refuted_by, path.parent.parent)
            feedback = f"{explanation}\nWatch it: {command}"
            options = answer_sheet.option_texts(quiz)
            if answer_sheet.has_other_wording(text, number, [quiz.question, *options]):
                feedback = after_question(quiz.question, options, feedback)
            corrections.append(f"Question {number}: incorrect. {feedback}")
    result = sheet_result(right_count, unanswered_questions(answers, omitted), corrections)
    blocks = {
        number: answer_sheet.quiz_text(number, quiz)
        for number, quiz in enumerate(quizzes, 1)
        if number in new and not quiz.optional
    }
    return append_new_questions(result, blocks)


def after_question(question: str, options: Sequence[str], feedback: str) -> str:
    """Put today's question before its feedback, which would not fit the one on an older sheet."""
    lettered = zip(ascii_uppercase, options, strict=False)  # letters are left over
    choices = "\n".join(f"  {letter}   {option}" for letter, option in lettered)
    notice = "Your sheet has an older version of it. It now reads:"
    return "\n\n".join([notice, question, choices, feedback])


def unanswered_questions(answers: tuple[int | None, ...], omitted: set[int]) -> list[str]:
    """Return the numbers of the required questions that have no answer."""
    blank = [number for number, answer in enumerate(answers, 1) if answer is None]
    return [str(number) for number in blank if number not in omitted]


def new_questions(id_: str, text: str, first_count: int, count: int) -> tuple[list[int], set[int]]:
    """Return the questions added since a sheet was created, and those that it can pass without.

    `first_count` is the number of questions in the first edition, or 0 if it had no such sheet.
    """
    if is_first_edition(text):
        last_required = first_count or count
        return [], set(range(last_required + 1, count + 1))
    released = SECOND_EDITION.get(id_, 0)
    new = [number for number in answer_sheet.missing_questions(text, count) if number > released]
    omitted = set(new) if released else set()
    return new, omitted


def append_new_questions(result: ExerciseResult, blocks: dict[int, str]) -> ExerciseResult:
    """Add the text of the questions that are newer than the sheet to its feedback."""
    notes = [
        f"Question {number} is new, and still open. Add this to your answer sheet:\n\n{block}"
        for number, block in blocks.items()
    ]
    return replace(result, sentence="\n\n".join([result.sentence, *map(str.rstrip, notes)]))


def sheet_result(right: int, unanswered: list[str], wrong: list[str]) -> ExerciseResult:
    """Return a sheet's result. `right` is a count, and `wrong` has the feedback on each mistake."""
    count = right + len(unanswered) + len(wrong)
    sentences = [*wrong]
    if unanswered:
        noun = "question" if len(unanswered) == 1 else "questions"
        sentences.append(f"Unanswered: {noun} {', '.join(unanswered)}.")
    if not count:
        return ExerciseResult(False, "No question has been answered yet.")
    success_message = (
        "Your answer is correct." if count == 1 else f"All {count} answers are correct."
    )
    return ExerciseResult(
        right == count,
        "\n\n".join(sentences) or success_message,
        score=f"{right} of {count}",
        unanswered=len(unanswered),
    )
