"""From what a learner wrote to a verdict."""

import csv
import io
from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.old_files import engine_1
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt, Predict, Right, Round
from learnetcd_lessons.checks.run import REJECTIONS_HEADING, Run
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import answer_sheet, folder
from learnetcd_lessons.grading.explanations import explain_quiz
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.run_grader import describe_setup_change
from learnetcd_lessons.grading.spreadsheet import write_csv

VOTES = chapter_by_number(3)


@pytest.fixture
def lessons_dir(lesson_folder: Path) -> Path:
    return lesson_folder


def append_commands(lessons_dir: Path, id_: str, commands: str) -> None:
    path = folder.path_of(lessons_dir, id_)
    path.write_text(f"{path.read_text()}\n{commands}\n")


# --- make it happen, break it ---------------------------------------------------------------------


def test_an_untouched_folder_has_nothing_done(lessons_dir: Path):
    for id_ in ("3.1", "3.2", "3.4", "3.quiz"):
        assert not grade(lessons_dir, id_).passed, id_


def test_any_solution_passes_and_its_commands_are_counted(lessons_dir: Path):
    append_commands(
        lessons_dir, "3.2", "timer S1 12\ntimer S2 12\ntimer S3 12\nrun 1250 ms\nrun 10 ms"
    )
    verdict = grade(lessons_dir, "3.2")
    assert verdict.passed
    assert verdict.acts == 3


def test_captions_in_a_solution_do_not_count_as_commands(lessons_dir: Path):
    timers = "timer S1 12\ntimer S2 12\ntimer S3 12"
    append_commands(lessons_dir, "3.2", f'{timers}\n" A tie.\nrun 1250 ms\n"! until term 1: Split.')
    verdict = grade(lessons_dir, "3.2")
    assert (verdict.passed, verdict.acts) == (True, 3)


def test_a_split_vote_with_a_dead_member_does_not_count(lessons_dir: Path):
    append_commands(lessons_dir, "3.2", "crash S3\ntime out S1\ntime out S2")
    assert "must keep running" in grade(lessons_dir, "3.2").sentence


def test_with_two_candidates_the_verdict_names_the_remaining_voter(lessons_dir: Path):
    append_commands(lessons_dir, "3.2", "time out S1\ntime out S2")
    assert "S3 can still vote" in grade(lessons_dir, "3.2").sentence


def test_a_recording_beside_the_file_counts_too(lessons_dir: Path):
    solution = parse("x", VOTES.attempt(VOTES.exercise("split_vote"), "solution.txt"))
    path = folder.path_of(lessons_dir, "3.2").with_suffix(".recording")
    Run.from_scene(solution).save(path, "Mine")
    assert grade(lessons_dir, "3.2").passed


def test_an_invalid_command_is_reported_with_its_line(lessons_dir: Path):
    append_commands(lessons_dir, "3.2", "time owt S1")
    verdict = grade(lessons_dir, "3.2")
    assert not verdict.passed
    assert "time owt S1" in verdict.sentence
    assert "line " in verdict.sentence


def test_only_the_permitted_rule_may_be_turned_off(lessons_dir: Path):
    append_commands(lessons_dir, "3.4", "rule one-vote off\ntime out S1\ntime out S3\nrun 100 ms")
    assert "The rule one-vote must stay on." in grade(lessons_dir, "3.4").sentence


def test_a_run_of_another_cluster_does_not_count(lessons_dir: Path):
    path = folder.path_of(lessons_dir, "3.2")
    head, _, commands = path.read_text().partition("\n\n")
    path.write_text(f"{head}\nsetup: members S1 S2 S3 S4 S5\n\n{commands}\ntime out S1\n")
    assert "you changed its members" in grade(lessons_dir, "3.2").sentence


def test_exceeding_the_command_limit_fails(lessons_dir: Path):
    padding = "pause S3\nresume S3\n" * 3
    append_commands(lessons_dir, "3.4", padding + VOTES.text("two_leaders/solution.txt"))
    assert "12 commands; 8 are enough." in grade(lessons_dir, "3.4").sentence


def test_a_failure_names_the_invariant_that_still_holds(lessons_dir: Path):
    append_commands(lessons_dir, "3.4", "time out S1\nsettle")
    sentence = grade(lessons_dir, "3.4").sentence
    assert "Election safety still holds after 1 command." in sentence
    assert "at most one leader" in sentence.lower()


def test_every_make_it_and_break_it_exercise_has_a_second_solution():
    for exercise in VOTES.exercises:
        if isinstance(exercise, MakeIt | BreakIt):
            assert VOTES.has_file(f"{exercise.name}/second.txt")


def test_a_failure_lists_the_rejections_that_prevented_the_goal(lessons_dir: Path):
    append_commands(
        lessons_dir, "5.4", "elect S1\ncut 12|3\nput S1 x=1\nsettle\nheal\ntime out S3\nrun 50 ms"
    )
    message = grade(lessons_dir, "5.4").sentence
    assert REJECTIONS_HEADING in message
    assert "S1 rejects S3's RequestVote: S3's log is behind" in message


def test_electing_the_current_leader_is_reported_as_having_no_effect(lessons_dir: Path):
    append_commands(lessons_dir, "3.2", "elect S1\nelect S1")
    assert "'elect S1', had no effect" in grade(lessons_dir, "3.2").sentence


def test_an_unwinnable_election_is_reported_with_the_reason(lessons_dir: Path):
    append_commands(lessons_dir, "5.5", "elect S1\ncut 12|3\nput S1 x=1\nsettle\nheal\nelect S3")
    message = grade(lessons_dir, "5.5").sentence
    assert "'elect S3': S3 was not elected" in message
    assert "S2 rejects S3's RequestVote: S3's log is behind" in message


def test_the_hidden_rule_is_revealed_only_after_a_violation(lessons_dir: Path):
    append_commands(lessons_dir, "16.3", "put S1 x=1\nrun 1 s")
    message = grade(lessons_dir, "16.3").sentence
    assert message == "All 20 invariants still hold. Try another fault."
    append_commands(lessons_dir, "16.3", "put S1 y=1 ttl:2\npause S3\nrun 3 s\nresume S3\nrun 1 s")
    verdict = grade(lessons_dir, "16.3")
    assert verdict.passed
    assert "The missing rule is leaders-clock." in verdict.sentence


def test_a_failure_shows_the_command_to_watch_its_file(lessons_dir: Path):
    append_commands(lessons_dir, "16.1", "cut 12|3")
    path = "16_partial_failures/a_terms_rise.txt"
    assert f"Watch it: learnetcd tui --scene {path}" in grade(lessons_dir, "16.1").sentence


@pytest.mark.parametrize(
    ("command", "message"),
    [
        ("run 1 s", "Oak still holds the lock"),
        ("crash S1\ncrash S2\ncrash S3", "No member is running."),
        ("v3 delete S1 lock", "Let its lease expire instead."),
        ("v3 put S1 lock=elm", "Let its lease expire instead."),
    ],
)
def test_a_lock_whose_lease_did_not_expire_is_explained(
    lessons_dir: Path, command: str, message: str
):
    append_commands(lessons_dir, "15.7", f"v3 put S3 prices=oak\n{command}\nsettle")
    assert message in grade(lessons_dir, "15.7").sentence


# --- questions ------------------------------------------------------------------------------------


def write_answers(lessons_dir: Path, id_: str, *letters: str) -> None:
    path = folder.path_of(lessons_dir, id_)
    text = path.read_text()
    for number, letter in enumerate(letters, 1):
        text = answer_sheet.with_answer(text, number, letter)
    path.write_text(text)


def test_a_fresh_answer_sheet_reveals_no_answers(lessons_dir: Path):
    text = folder.path_of(lessons_dir, "3.1").read_text()
    assert "The answer is" not in text
    assert answer_sheet.parse_answers(text, [4] * 5) == (None,) * 5
    assert grade(lessons_dir, "3.1").sentence.startswith("Unanswered: questions 1, 2, 3, 4, 5")


def test_a_wrong_prediction_shows_only_its_own_run(lessons_dir: Path):
    write_answers(lessons_dir, "3.1", "A")
    verdict = grade(lessons_dir, "3.1")
    question, *narration, watch = verdict.sentence.partition("\n\n")[0].split("\n")
    assert question.startswith("Question 1: incorrect. The answer is B (S2)")
    assert [line.split()[:3] for line in narration] == [
        ["1,100", "ms", "S2"],
        ["1,122", "ms", "S2"],
    ]
    file = "03_leader_election/1_next_leader.question-1.recording"
    assert watch == f"Watch it: learnetcd tui --recording {file} --step 0"
    assert Run.read(lessons_dir / file).decisions
    assert "term 3" not in verdict.sentence
    assert (verdict.score, verdict.unanswered) == ("0 of 5", 4)


def test_a_wrong_prediction_is_explained_in_at_most_five_lines():
    """Also where the answer holds from the beginning, and where a member comes later."""
    for chapter, name in ((4, "which_part"), (12, "entries_or_snapshot")):
        exercise = chapter_by_number(chapter).exercise(name)
        assert isinstance(exercise, Predict)
        for round_ in exercise.rounds:
            run, asked_at = answer_sheet.play_round(round_)
            narration = run.narrate_decisive_events(
                asked_at, answer_sheet.deciding_step(round_, run, asked_at)
            )
            assert 1 <= len(narration) <= 5
            assert "nothing else happened" not in narration[0]


def test_a_long_run_is_narrated_briefly_and_in_order():
    which_part = chapter_by_number(4).exercise("which_part")
    assert isinstance(which_part, Predict)
    for round_ in which_part.rounds:
        run, asked_at = answer_sheet.play_round(round_)
        narration = run.narrate(after=asked_at)
        times = [int(line.split()[0].replace(",", "")) for line in narration]
        assert times == sorted(times)
        assert len(narration) <= 24


def test_leader_clock_entries_do_not_crowd_out_client_responses():
    refresh = "run 4 s; put S1 x ttl:5 prev_exist:on refresh:on"
    round_ = Round(
        "A v2 key with a TTL is refreshed twice.",
        options=(),
        setup="members S1",
        start="elect S1; put S1 x=1 ttl:5; settle",
        then=f"{refresh}; {refresh}; run 2 s; get S1 x",
    )
    run, asked_at = answer_sheet.play_round(round_)
    narration = run.narrate(after=asked_at)
    assert [line.split("S1 ")[1].split()[0] for line in narration] == [
        *("commits", "responds", "commits", "responds", "responds"),
    ]


def test_correct_predictions_pass(lessons_dir: Path):
    exercise = VOTES.exercises[0]
    assert isinstance(exercise, Predict)
    letters = [
        "ABCD"[answer_sheet.correct_option_index(r, answer_sheet.play_round(r)[0].world)]
        for r in exercise.rounds
    ]
    assert len(set(letters)) > 2, "an exercise whose answer is always the same is none"
    write_answers(lessons_dir, "3.1", *letters)
    verdict = grade(lessons_dir, "3.1")
    assert verdict.passed
    assert verdict.score == "5 of 5"


@pytest.mark.parametrize("letter", ["E", "AB", "1"])
def test_an_invalid_answer_letter_is_rejected(lessons_dir: Path, letter: str):
    write_answers(lessons_dir, "3.1", letter)
    assert f"one of A, B, C, D, but got '{letter}'." in grade(lessons_dir, "3.1").sentence


@pytest.mark.parametrize(
    "line",
    [
        *("Answer 1: B", "   answer 1: b", "answer 1 : B.", "answer1:(B)", "answer 1 B"),
        *("answer 1: B  # I think", "answer 1: \N{FULLWIDTH LATIN CAPITAL LETTER B}"),
        "answer 1: B\nanswer 1:",
    ],
)
def test_an_answer_is_read_however_it_is_spelled(line: str):
    assert answer_sheet.parse_answers(f"{line}\nanswer 2:\n", [3, 3]) == (1, None)


def test_an_ambiguous_answer_is_explained():
    with pytest.raises(UserError, match="cyrillic"):
        answer_sheet.parse_answers("answer 1: \N{CYRILLIC CAPITAL LETTER VE}", [3])
    with pytest.raises(UserError, match="A and B"):
        answer_sheet.parse_answers("answer 1: A\nanswer 1: B", [3])


def test_a_sheet_that_is_not_utf8_is_reported(lessons_dir: Path):
    folder.path_of(lessons_dir, "3.quiz").write_bytes("answer 1: A # für".encode("cp1252"))
    assert grade(lessons_dir, "3.quiz").sentence.startswith("quiz.txt is not valid UTF-8 (line 1).")


def test_an_old_answers_corrections_do_not_count_as_a_changed_setup(lessons_dir: Path):
    setup = parse("stub", folder.path_of(lessons_dir, "3.2").read_text()).setup
    old = replace(setup, engine=1)
    assert not describe_setup_change(Run(engine_1.with_corrections(old), []), Run(old, []))
    assert describe_setup_change(Run(setup.with_knobs(hold_proposals=False), []), Run(setup, []))


@pytest.mark.parametrize("name", ["=1+1", "+1", "-1", "@SUM(A1)", " =1", "\t=1", "a;=1"])
def test_csv_export_escapes_spreadsheet_formulas(name: str):
    out = io.StringIO()
    write_csv(["folder", "tries"], [(name, -1)], out)
    [_, [cell, number]] = csv.reader(io.StringIO(out.getvalue()))
    assert not any(part.lstrip().startswith(tuple("=+-@")) for part in cell.split(";"))
    assert number == "-1"


def test_a_missing_answer_line_is_reported(lessons_dir: Path):
    path = folder.path_of(lessons_dir, "3.1")
    path.write_text(path.read_text().replace("answer 2:", ""))
    assert "The line 'answer 2:' is missing" in grade(lessons_dir, "3.1").sentence


def test_a_wrong_quiz_answer_names_the_belief_and_a_run_that_refutes_it(lessons_dir: Path):
    quiz = VOTES.quiz("split")
    number = VOTES.quizzes.index(quiz) + 1
    options = answer_sheet.shuffled_options(quiz)
    wrong = next(
        index for index, option in enumerate(options) if getattr(option, "belief", "") == "M10"
    )
    path = folder.path_of(lessons_dir, "3.quiz")
    path.write_text(answer_sheet.with_answer(path.read_text(), number, "ABC"[wrong]))
    verdict = grade(lessons_dir, "3.quiz")
    assert "Common misconception: A split vote is a split brain." in verdict.sentence
    assert "learnetcd tui --scenario split" in verdict.sentence


def test_right_quiz_answers_pass(lessons_dir: Path):
    indexes = [
        next(
            index
            for index, option in enumerate(answer_sheet.shuffled_options(quiz))
            if isinstance(option, Right)
        )
        for quiz in VOTES.quizzes
    ]
    assert len(set(indexes)) > 1, "the right answer should not always stand at the same place"
    write_answers(lessons_dir, "3.quiz", *("ABC"[index] for index in indexes))
    assert grade(lessons_dir, "3.quiz").passed


def test_a_missing_file_suggests_lesson_reset(lessons_dir: Path):
    folder.path_of(lessons_dir, "3.2").unlink()
    assert "learnetcd lesson reset split_vote" in grade(lessons_dir, "3.2").sentence


def test_an_unchanged_stub_is_reported_without_running_it(tmp_path: Path):
    folder.start(tmp_path)
    assert grade(tmp_path, "3.3").sentence.startswith("3_grant_vote.py is unchanged.")


def test_an_earlier_releases_stub_is_unchanged_too(tmp_path: Path):
    folder.write(
        folder.path_of(tmp_path, "19.1"), (Path(__file__).parent / "released_stub.txt").read_bytes()
    )
    assert "is unchanged" in grade(tmp_path, "19.1").sentence


def test_an_earlier_releases_cell_is_unchanged_too():
    cell = folder.initial_cell("3.6")
    assert folder.is_initial_cell("3.6", cell.replace("self: Raft", 'self: "Raft"'))
    assert not folder.is_initial_cell("3.6", cell.replace("True", "False"))


def test_a_wrong_answer_that_no_listed_belief_explains_gets_no_headline():
    quiz = chapter_by_number(10).quiz("atomic_revision")
    _, one_for_each_key, one_for_each_entry = quiz.options
    assert "misconception" not in explain_quiz(quiz, one_for_each_key)
    assert explain_quiz(quiz, one_for_each_key).endswith(one_for_each_key.because)
    assert "misconception" in explain_quiz(quiz, one_for_each_entry)
