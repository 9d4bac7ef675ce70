"""Work in a notebook counts at once, and the checklists and the contents show it."""

import pytest

from learnetcd.util import platforms
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content import course
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.grading import folder, grader_process
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import lab, layout, notebook, progress_view
from learnetcd_lessons.jupyter.cells import Lesson, show_contents
from learnetcd_lessons.jupyter.notebook_file import NotebookFile, write_contents
from learnetcd_lessons.old_files import shipped_scenes
from learnetcd_lessons.terminal.pages import correct_letter

PASSED = ExerciseResult(True, "")


def complete(lessons_dir, *numbers):
    progress = Progress.read(lessons_dir)
    with progress.updating():
        for number in numbers:
            for id_ in progress.required_ids(chapter_by_number(number)):
                progress.add_result(id_, PASSED)


def test_correct_quiz_answers_update_the_displayed_checklist(lesson_folder, monkeypatch):
    shown = []
    monkeypatch.setattr(progress_view, "publish", lambda data, **_: shown.append(data))
    lesson = Lesson(3, lesson_folder)
    view = lesson.progress()
    view._refresh()
    for number, quiz in enumerate(lesson.chapter.quizzes, 1):
        lesson.quiz(quiz.name, correct_letter("3.quiz", number))
    view._refresh()
    view._refresh()
    before, after = (data["text/markdown"] for data in shown)
    assert "○ The quiz" in before
    assert "✓ The quiz" in after


def test_a_prediction_counts_once_its_wrong_answer_is_corrected(lesson_folder):
    lesson = Lesson(3, lesson_folder)
    count = len(lesson.chapter.exercise("next_leader").rounds)
    for number in range(1, count + 1):
        letter = "A" if number == 2 else correct_letter("3.1", number)
        lesson.saver.save_answer("3.1", number, letter)
    assert "(retry question 2)" in repr(lesson.progress())
    assert lesson.predict("next_leader").question["number"] == 2
    lesson.predict("next_leader", 2, correct_letter("3.1", 2))
    state = Progress.read(lesson_folder).for_exercise("3.1")
    assert state.done
    assert state.first_score == f"{count - 1} of {count}"


def test_the_browser_learns_which_questions_are_solved(lesson_folder):
    lesson = Lesson(3, lesson_folder)
    lesson.saver.save_answer("3.1", 2, correct_letter("3.1", 2))
    widget = lesson.predict("next_leader")
    widget._handle_custom_msg({"number": 1, "letter": "A"}, [])
    assert dict(widget.results) == {1: False, 2: True}
    assert "(answer questions 1, 3, 4 and 5)" in repr(lesson.progress())


def test_the_parts_list_each_chapter_once():
    listed = [number for route in course.ROUTES for number in route.numbers]
    assert sorted(listed) == [chapter.number for chapter in chapters()]


def test_the_contents_count_the_stages_of_the_lab(lesson_folder):
    chapter = chapter_by_number(18)
    Progress.read(lesson_folder).record(chapter.id_of(chapter.exercise("elections")), PASSED)
    *_, row = (
        line for line in repr(show_contents(lesson_folder)).split("\n") if "Raft lab" in line
    )
    assert "1 of 6 stages" in row


@pytest.mark.parametrize("taken", [17, 18])
def test_the_contents_lead_on_after_either_of_two_alternatives(lesson_folder, taken):
    complete(lesson_folder, *range(1, 17), taken)
    text = repr(show_contents(lesson_folder))
    assert text.startswith("**Next: chapter [19 ")
    assert text.count("✓ [") == 17


def test_a_returning_learner_starts_at_current_contents_and_loses_no_note(lesson_folder):
    path = lesson_folder / layout.CONTENTS_FILE
    backup = path.with_suffix(".before.ipynb")
    write_contents(lesson_folder)
    assert path.name not in lab.first_notebook_url(lesson_folder)
    complete(lesson_folder, 1)
    write_contents(lesson_folder)
    assert path.name in lab.first_notebook_url(lesson_folder)
    assert "✓ [1 " in path.read_text(encoding="utf-8")
    assert not backup.exists()
    path.write_bytes(path.read_bytes().replace(b"# The etcd course", b"My note"))
    write_contents(lesson_folder)
    assert b"My note" in backup.read_bytes()


def test_without_unix_a_chapter_is_complete_without_real_servers(lesson_folder, monkeypatch):
    lesson = Lesson(13, lesson_folder)
    with monkeypatch.context() as patch:
        patch.setattr(platforms, "IS_UNIX", False)
        complete(lesson_folder, 13)
        assert "is complete" in repr(lesson.progress())
        assert "WSL" in repr(lesson.check("repair", "learnetcd serve"))
    assert "is complete" not in repr(lesson.progress())


@pytest.mark.parametrize("has_passed_before", [False, True])
def test_a_time_limit_is_no_verdict_and_loses_no_code(
    lesson_folder, monkeypatch, has_passed_before
):
    lesson = Lesson(3, lesson_folder)
    exercise = lesson.chapter.exercise("grant_vote")
    solution = lesson.chapter.text("grant_vote/solution.py")

    def check_with_result(code, result):
        with monkeypatch.context() as patch:
            patch.setattr(lesson, "grade_file", lambda *_: result)
            lesson.check_cell(exercise, code, code)

    if has_passed_before:
        check_with_result(solution, PASSED)
    before = Progress.read(lesson_folder).by_id
    monkeypatch.setattr(grader_process, "TIMEOUT_S", 0)
    result, _ = lesson.check_cell(exercise, solution, solution)
    assert result.status == "No result"
    assert Progress.read(lesson_folder).by_id == before
    check_with_result("wrong", ExerciseResult(False, ""))
    path = folder.path_of(lesson_folder, "3.3")
    kept = path if has_passed_before else path.with_suffix(".py.before")
    assert kept.read_text(encoding="utf-8") == solution


def test_an_update_renews_only_the_scenes_that_were_not_edited(lesson_folder, monkeypatch):
    earlier = b"claim: An earlier version.\n"
    monkeypatch.setattr(shipped_scenes, "_known_digests", lambda: {shipped_scenes._digest(earlier)})
    untouched, edited, *_ = lesson_folder.glob("*/scenes/*.txt")
    current = untouched.read_bytes()
    untouched.write_bytes(earlier)
    edited.write_bytes(earlier + b"crash S1\n")
    lab.handle_outdated(lesson_folder, update=True)
    assert untouched.read_bytes() == current
    assert edited.read_bytes().endswith(b"crash S1\n")


def test_an_updated_notebook_shows_what_is_solved(lesson_folder, monkeypatch):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(lesson_folder.parent / "jupyter"))
    lesson = Lesson(3, lesson_folder)
    for number, quiz in enumerate(lesson.chapter.quizzes, 1):
        lesson.quiz(quiz.name, correct_letter("3.quiz", number))
    file = NotebookFile(lesson_folder, lesson.chapter)
    file.path.write_text(notebook.serialize_notebook([]))
    file.update()
    assert "✓ The quiz" in file.path.read_text()
    assert not file.is_outdated()


def test_an_update_says_where_a_begun_exercise_has_moved(lesson_folder, monkeypatch, capsys):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(lesson_folder.parent / "jupyter"))
    chapter = chapter_by_number(12)
    (exercise,) = (each for each in chapter.exercises if each.shown_in == "full")
    file = NotebookFile(lesson_folder, chapter)
    file.path.write_text(notebook.serialize_notebook(notebook.exercise_cells(chapter, exercise)))
    work = folder.path_of(lesson_folder, chapter.id_of(exercise))
    work.write_text("# my attempt\n")
    lab.handle_outdated(lesson_folder, update=True)
    (note,) = (line for line in capsys.readouterr().out.splitlines() if exercise.title in line)
    assert "appendix_full_edition.ipynb" in note
    assert work.name in note
