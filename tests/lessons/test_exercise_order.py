"""Readers meet exercises in order, and the numbers of earlier versions keep their meaning."""

import re
from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd_lessons.authoring.lint import check_exercise_order
from learnetcd_lessons.content.chapter import chapter_by_number, chapters, ids_by_label
from learnetcd_lessons.grading import folder, folder_merge
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal.messages import format_overview

FIRST = chapter_by_number(1)
SOLUTION = FIRST.attempt(FIRST.exercise("first_failover"), "solution.txt")
RELEASED_LETTERS = {
    1: "efcdab",
    9: "abcdfe",
    10: "bdefac",
    11: "dbefac",
    12: "abecdf",
    13: "abdc",
    15: "gedfacb",
    16: "abdc",
    18: "fghabcdei",
}
"""By chapter: the letters of its exercises, in the order of their numbers."""


def new_folder(path: Path, progress: str = folder.NO_PROGRESS) -> Path:
    folder.write(path / folder.PROGRESS_FILE, progress)
    return path


def test_every_chapter_shows_its_exercises_in_order():
    assert [problem for chapter in chapters() for problem in check_exercise_order(chapter)] == []


def test_the_lint_reports_numbers_that_are_out_of_order():
    (problem,) = check_exercise_order(replace(chapter_by_number(10), is_lettered=False))
    assert "as 10.5, 10.1, " in problem


def test_the_overview_lists_labels_in_order():
    labels = re.findall(r"^    \. (\d+)\.(\w+) ", format_overview(None), re.M)
    assert labels[:2] == [("1", "a"), ("1", "b")]
    labels.remove(("12", "f"))  # it has taken the place of 12.b
    assert labels == sorted(labels, key=lambda label: (int(label[0]), label[1]))


@pytest.mark.parametrize(("number", "letters"), RELEASED_LETTERS.items())
def test_every_released_letter_is_pinned(number: int, letters: str):
    assert "".join(each.letter for each in chapter_by_number(number).exercises) == letters
    for position, letter in enumerate(letters, 1):
        assert ids_by_label()[f"{number}.{letter}"] == f"{number}.{position}"


def test_no_text_refers_to_an_exercise_by_its_label():
    for chapter in chapters():
        texts = [chapter.full_text()]
        for exercise in chapter.exercises:
            texts += [exercise.task, *exercise.hints.levels]
        assert re.findall(r"exercises?\s+\d+\.\w", "\n".join(texts), re.I) == []


def test_a_new_folder_lists_its_files_in_reading_order(tmp_path: Path):
    new_folder(tmp_path)
    ids = [id_ for id_ in ids_by_label().values() if id_.startswith("1.")]
    names = [folder.path_of(tmp_path, id_).name for id_ in ids]
    assert names[0] == "a_first_failover.txt"
    assert names == sorted(names)


@pytest.mark.parametrize("typed", ["1.a", "1.5"])
@pytest.mark.parametrize(
    ("progress", "file"),
    [(folder.NO_PROGRESS, "a_first_failover.txt"), ('{"edition": 2}', "5_first_failover.txt")],
)
def test_a_label_and_a_released_number_check_the_same_exercise(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    typed: str,
    progress: str,
    file: str,
):
    monkeypatch.chdir(new_folder(tmp_path, progress))
    folder.write(folder.chapter_dir(tmp_path, FIRST) / file, SOLUTION)
    assert main(["lesson", "check", typed]) == 0
    assert "Done: 1.a " in capsys.readouterr().out
    assert Progress.read(tmp_path).for_exercise("1.5").done


def test_importing_a_numbered_file_fills_in_the_lettered_one(tmp_path: Path):
    old, new = new_folder(tmp_path / "old", "{}"), new_folder(tmp_path / "new")
    folder.write(folder.path_of(old, "1.5"), SOLUTION)
    folder.write(folder.path_of(old, "1.5").with_suffix(".recording"), "a run")
    folder_merge.merge(old, Progress.read(new))
    names = sorted(path.name for path in folder.chapter_dir(new, FIRST).iterdir())
    assert names == ["a_first_failover.recording", "a_first_failover.txt"]
