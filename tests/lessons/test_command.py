"""`learnetcd lesson`, as it is typed."""

import csv
import io
import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import pytest

from learnetcd.cli import main
from learnetcd_lessons.checks.exercise import Right
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.cli import exercises, reading
from learnetcd_lessons.content.chapter import Chapter, all_ids, chapter_by_number, chapters, ids_of
from learnetcd_lessons.content.course import PATHS
from learnetcd_lessons.grading import answer_sheet, folder, my_etcd
from learnetcd_lessons.grading.folder import PROGRESS_FILE
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal import placement
from learnetcd_lessons.terminal.messages import format_result

STREAMS = ("stdin", "stdout", "stderr")
SOLVED = "\ntime out S1\ntime out S2\ntime out S3\n"


@pytest.fixture
def current_folder(lesson_folder: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A folder of lessons, in which we stand."""
    monkeypatch.chdir(lesson_folder)
    return lesson_folder


def solve(here: Path) -> None:
    path = folder.path_of(here, "3.2")
    path.write_text(path.read_text() + SOLVED)


def test_without_a_folder_the_list_suggests_lesson_start(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    monkeypatch.chdir(tmp_path)
    assert main(["lesson"]) == 0
    out = capsys.readouterr().out
    assert f"3 {chapter_by_number(3).title}" in out
    assert out.count(chapter_by_number(3).title) == 1
    assert "learnetcd lesson start DIR" in out
    assert main(["lesson", "check"]) == 2
    assert "Not in a lessons folder. Create one" in capsys.readouterr().err


def test_checking_a_chapter_ends_with_what_is_still_required(current_folder, capsys):
    assert main(["lesson", "check", "1"]) == 1
    summary = capsys.readouterr().out.split("\n\n")[-1]
    assert "Required, and not passed yet:" in summary
    assert "\n  Predict the outcome [how_much_failure]\n" in summary
    assert "check how_much_failure" in summary


def test_next_to_a_lessons_folder_the_error_names_it(lesson_folder, monkeypatch, capsys):
    monkeypatch.chdir(lesson_folder.parent)
    assert main(["lesson", "check"]) == 2
    assert f"run `cd {lesson_folder.name}`." in capsys.readouterr().err


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_a_chapter_opens_on_its_own_first_scene(chapter: Chapter, monkeypatch: pytest.MonkeyPatch):
    opened: list[str] = []
    terminal = SimpleNamespace(isatty=lambda: True)
    monkeypatch.setattr(reading, "sys", SimpleNamespace(**dict.fromkeys(STREAMS, terminal)))
    monkeypatch.setattr(
        "learnetcd_tui.main.run_on_screen",
        lambda session, scene, **_: opened.append(scene.name if scene else session.view().scene),
    )
    main(["lesson", str(chapter.number)])
    assert opened == [chapter.referenced_scenes()[0]]


def test_start_writes_each_exercise_file_and_keeps_existing_ones(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    assert main(["lesson", "start", str(tmp_path)]) == 0
    chapter = chapter_by_number(3)
    home = folder.chapter_dir(tmp_path, chapter)
    files = {chapter.file_of(exercise) for exercise in chapter.exercises}
    assert files - {path.name for path in home.iterdir()} == {"3_grant_vote.py"}  # not the path's
    (home / "3_grant_vote.py").write_text("mine")
    assert main(["lesson", "start", str(tmp_path)]) == 0
    assert (home / "3_grant_vote.py").read_text() == "mine"
    assert "is up to date." in capsys.readouterr().out


def test_progress_records_a_success_with_the_fewest_commands(
    current_folder: Path, capsys: pytest.CaptureFixture[str]
):
    assert main(["lesson", "check", "3.2"]) == 1
    solve(current_folder)
    assert main(["lesson", "check", "3.2"]) == 0
    assert "with 3 commands." in capsys.readouterr().out
    path = folder.path_of(current_folder, "3.2")
    path.write_text(path.read_text().replace(SOLVED, f"\ntimer S1 5{SOLVED}"))
    assert main(["lesson", "check", "3.2"]) == 0
    capsys.readouterr()
    assert main(["lesson", "list", "3"]) == 0
    assert "x Cause a split vote " in capsys.readouterr().out
    assert Progress.read(current_folder).for_exercise("3.2").acts == 3


def test_hints_come_in_order_and_the_last_one_repeats(
    current_folder: Path, capsys: pytest.CaptureFixture[str]
):
    chapter = chapter_by_number(3)
    hints = chapter.hints(chapter.exercise("split_vote"))
    assert "time out S2" in hints[-1]
    assert "time out S3" not in hints[-1], "the last act is the learner's"
    capsys.readouterr()
    for level in (*hints, hints[-1]):
        assert main(["lesson", "hint", "3.2"]) == 0
        assert level.split() == capsys.readouterr().out.split()[6:]  # after "Hint 1 of 3 for NAME:"


def test_concurrent_hints_are_all_counted(current_folder: Path):
    ids = ["3.2", "3.3", "3.4"]
    with ThreadPoolExecutor(6) as pool:
        list(
            pool.map(lambda id_: exercises.print_hint(Progress.read(current_folder), id_), ids * 2)
        )
    assert [Progress.read(current_folder).for_exercise(id_).hints for id_ in ids] == [2, 2, 2]


def test_a_check_marks_optional_exercises():
    ids = ids_of(chapter_by_number(1))
    marked = [id_ for id_ in ids if "(optional)" in format_result(id_, ExerciseResult(False, ""))]
    assert marked
    assert marked == [id_ for id_ in ids if id_ not in Progress(Path()).required_ids(chapters()[0])]


def test_the_solution_and_an_alternative_are_shown_only_after_success(
    current_folder: Path, capsys: pytest.CaptureFixture[str]
):
    assert main(["lesson", "solution", "3.2"]) == 2
    captured = capsys.readouterr()
    assert "shown once yours passes" in captured.err
    assert "time out S3" not in captured.out + captured.err
    solve(current_folder)
    main(["lesson", "check", "3.2"])
    assert main(["lesson", "solution", "3.2"]) == 0
    out = capsys.readouterr().out
    assert "\n+# " in out
    assert "An alternative solution:" in out


def test_skip_moves_on_and_reset_restores_the_stub(
    current_folder: Path, capsys: pytest.CaptureFixture[str]
):
    first = ["lesson", "skip", "3.1"]
    assert main(first) == 0
    solve(current_folder)
    assert main(["lesson", "check", "3.2"]) == 0
    path = folder.path_of(current_folder, "3.2")
    Run.read(path).save(path.with_suffix(".recording"), "mine")
    assert main(["lesson", "reset", "3.2"]) == 0
    assert main(["lesson", "check", "3.2"]) == 1, "a recording beside the file is set aside, too"
    assert SOLVED not in path.read_text()
    assert SOLVED in path.with_name(f"{path.name}.before").read_text()
    assert main(["lesson", "reset"]) == 2
    assert main(["lesson", "reset", "--all"]) == 0
    capsys.readouterr()
    main(["lesson", "list"])
    assert "    x " not in capsys.readouterr().out


def test_an_unknown_exercise_or_chapter_is_rejected(
    current_folder: Path, capsys: pytest.CaptureFixture[str]
):
    assert main(["lesson", "check", "3.9"]) == 2
    assert "There is no exercise '3.9'." in capsys.readouterr().err
    assert main(["lesson", "99"]) == 2
    assert "There is no chapter 99." in capsys.readouterr().err


def test_results_are_regraded_regardless_of_saved_progress(
    current_folder: Path, capsys: pytest.CaptureFixture[str]
):
    solve(current_folder)
    for id_ in my_etcd.methods():  # grading their stubs takes seconds
        folder.path_of(current_folder, id_).unlink()
    progress_file = current_folder / folder.PROGRESS_FILE
    progress_file.write_text('{"3.1": {"done": true}, "3.2": {"hints": 2}}')
    capsys.readouterr()
    assert main(["lesson", "results", "."]) == 0
    rows = {row["exercise"]: row for row in csv.DictReader(io.StringIO(capsys.readouterr().out))}
    assert rows["3.1"]["folder"] == current_folder.name
    assert (rows["3.1"]["done"], rows["3.2"]["done"]) == ("no", "yes")
    assert (rows["3.2"]["acts"], rows["3.2"]["hints"]) == ("3", "2")
    assert main(["lesson", "results", "/"]) == 2


def test_unknown_progress_fields_from_a_later_version_are_kept(current_folder: Path):
    progress_file = current_folder / folder.PROGRESS_FILE
    content = '\ufeff{"version": 2, "3.1": {"done": true, "stars": 1}}\r\n'
    progress_file.write_text(content, encoding="utf-8")
    progress = Progress.read(current_folder)
    assert progress.for_exercise("3.1").done
    progress.next_hint("3.1", ["a question back"])
    saved = json.loads(progress_file.read_text())
    assert (saved["version"], saved["3.1"]["stars"]) == (2, 1)


def test_a_corrupt_progress_file_is_reported(
    current_folder: Path, capsys: pytest.CaptureFixture[str]
):
    (current_folder / folder.PROGRESS_FILE).write_text("{")
    assert main(["lesson"]) == 2
    assert "is corrupt" in capsys.readouterr().err


def test_a_chapter_can_be_read_in_the_terminal(capsys: pytest.CaptureFixture[str]):
    assert main(["lesson", "3"]) == 0
    out = capsys.readouterr().out
    assert "\n    def " in out
    assert "## Summary" in out
    assert "Next, build it: A server and a store." in out
    assert "{term}" not in out


@pytest.mark.parametrize(
    ("number", "code"), [("3", "can_vote = "), ("full", "knows_the_commits = ")]
)
def test_code_that_answers_an_exercise_is_at_the_end_once_that_is_settled(
    number, code, capsys, tmp_path, monkeypatch
):
    assert main(["lesson", number]) == 0
    text = capsys.readouterr().out
    assert code not in text
    assert "In a notebook" not in text
    skipped = {id_: {"skipped": True} for id_ in all_ids()}
    (tmp_path / PROGRESS_FILE).write_text(json.dumps(skipped))
    monkeypatch.chdir(tmp_path)
    main(["lesson", number])
    text, _, answers = capsys.readouterr().out.partition("## Answers")
    assert code not in text
    assert code in answers


def test_start_suggests_reading_the_chapter_first(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    main(["lesson", "start", str(tmp_path)])
    out = capsys.readouterr().out
    assert 0 < out.index("learnetcd lesson 1 ") < out.index("learnetcd lesson check")
    assert "# Read the chapter: learnetcd lesson 3" in folder.path_of(tmp_path, "3.2").read_text()


def test_the_placement_quiz_suggests_a_starting_chapter(capsys: pytest.CaptureFixture[str]):
    right = "".join(
        next(
            letter
            for letter, option in zip("ABCDE", answer_sheet.shuffled_options(quiz), strict=False)
            if isinstance(option, Right)
        )
        for _, quiz in placement.questions()
    )
    assert main(["lesson", "placement", right]) == 0
    assert "All answers are correct." in capsys.readouterr().out
    wrong = {"A": "B", "B": "C", "C": "A"}[right[1]]
    assert main(["lesson", "placement", f"{right[0]}{wrong}{right[2:]}"]) == 0
    second = placement.questions()[1][0]
    assert f"Start with chapter {second.number}, {second.title}" in capsys.readouterr().out
    assert main(["lesson", "placement", "AB"]) == 2
    count = len(placement.questions())
    assert f"Expected {count} letters, one per question, but got 2." in capsys.readouterr().err


def test_progress_from_a_concurrent_terminal_is_kept(
    current_folder: Path, monkeypatch: pytest.MonkeyPatch
):
    def grade_slowly(folder: Path, id_: str) -> ExerciseResult:
        assert main(["lesson", "hint", "3.3"]) == 0  # typed while the check is at work
        return ExerciseResult(True, "Done.")

    monkeypatch.setattr(exercises, "grade", grade_slowly)
    assert main(["lesson", "check", "3.2"]) == 0
    progress = Progress.read(current_folder)
    assert progress.for_exercise("3.2").done
    assert progress.for_exercise("3.3").hints == 1
    assert [path.name for path in current_folder.glob("*.json*")] == [folder.PROGRESS_FILE]


@pytest.mark.parametrize(
    "content", ['{"3.2": {"hints": "x"}}', '{"3.2": {"tries": []}}', '{"3.2": 1}', "[]", "{"]
)
def test_an_invalid_progress_file_is_reported_with_a_remedy(
    current_folder: Path, content: str, capsys: pytest.CaptureFixture[str]
):
    (current_folder / folder.PROGRESS_FILE).write_text(content)
    assert main(["lesson", "hint", "3.2"]) == 2
    assert "keeps your files" in capsys.readouterr().err


def test_a_learning_path_decides_the_next_exercise(
    current_folder: Path, capsys: pytest.CaptureFixture[str]
):
    assert main(["lesson", "path"]) == 0
    out = capsys.readouterr().out
    assert PATHS["operator"].audience in out
    assert max(map(len, out.split("\n"))) <= 80
    assert len(out.split("\n")) <= 24
    assert main(["lesson", "path", "operator"]) == 0
    assert "Next: " in capsys.readouterr().out
    assert Progress.read(current_folder).path == "operator"


def test_a_folder_keeps_a_path_that_can_no_longer_be_selected(
    current_folder: Path, capsys: pytest.CaptureFixture[str]
):
    progress = Progress.read(current_folder)
    with progress.updating():
        progress.path = "interview"
    with pytest.raises(SystemExit):
        main(["lesson", "path", "builder"])
    assert "operator" in capsys.readouterr().err
    assert main(["lesson"]) == 0
    assert "lesson check count_votes --watch" in capsys.readouterr().out
    for id_ in progress.ids():
        progress.for_exercise(id_).skipped = id_.partition(".")[0] in ("3", "4", "5", "8", "9")
    progress.save()
    assert main(["lesson"]) == 0
    assert "completed the interview path.\nNext: Predict the outcome" in capsys.readouterr().out


def test_a_learning_path_omits_unwritten_chapters():
    written = {chapter.number for chapter in chapters()}
    for path in PATHS.values():
        numbers = [chapter.number for chapter in path.chapters()]
        assert numbers == [number for number in path.numbers if number in written]
        assert len(numbers) > 2
