"""Readers know exercises by name, and the labels of earlier versions keep their meaning."""

import re
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd_lessons.assignments.assignment import read_assignment
from learnetcd_lessons.content.chapter import (
    all_ids,
    chapter_by_number,
    chapters,
    find_id,
    label_of,
    name_of,
    parse_id,
)
from learnetcd_lessons.content.chapter.ids import place_of
from learnetcd_lessons.content.chapter.programs import method_exercises
from learnetcd_lessons.grading import folder, folder_merge
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.prose import exercise_heading
from learnetcd_lessons.old_files.retired_exercises import RETIRED_EXERCISES
from learnetcd_lessons.terminal.overview import format_contents
from tests.support.paths import ROOT

FIRST = chapter_by_number(1)
SOLUTION = FIRST.attempt(FIRST.exercise("first_failover"), "solution.txt")
RELEASED_LETTERS = {
    1: "efcdab",
    9: "abcdfe",
    10: "bdefacgh",
    11: "dbefacg",
    12: "abecdfg",
    13: "abdc",
    15: "gedfacbh",
    16: "abdc",
    18: "fghabcdei",
}
"""By chapter: the letters of its exercises, in the order of their numbers."""


def new_folder(path: Path, progress: str = folder.NO_PROGRESS) -> Path:
    folder.write(path / folder.PROGRESS_FILE, progress)
    return path


def test_every_name_and_label_leads_back_to_its_exercise():
    for id_ in all_ids():
        assert parse_id(name_of(id_)) == parse_id(label_of(id_)) == id_


def test_no_two_exercises_have_the_same_name():
    names = [exercise.public_name for chapter in chapters() for exercise in chapter.exercises]
    assert len(names) == len(set(names))


def test_the_name_in_each_heading_and_in_each_file_is_accepted():
    for chapter in chapters():
        for exercise in chapter.exercises:
            (name,) = re.findall(r"\(exercise (\S+)\)", exercise_heading(exercise))
            in_file = chapter.full_name_of(exercise)
            assert parse_id(name) == parse_id(in_file) == chapter.id_of(exercise)


def test_a_methods_own_name_never_checks_another_exercise():
    methods = method_exercises()
    for method in methods:
        same = [
            each.id_of(other)
            for other, each in methods.items()
            if other.function == method.function
        ]
        assert find_id(method.function) in (None, *same)


@pytest.mark.parametrize(
    ("typed", "advice"),
    [
        ("compact", "log_compact .* or full_compact"),
        ("advance_commit", "commit .* or safe_commit .* or full_commit"),
        ("append_", "Did you mean 'append'"),
        ("quiz", "3.quiz"),
    ],
)
def test_an_ambiguous_or_unknown_name_gets_advice(typed: str, advice: str):
    with pytest.raises(UserError, match=advice):
        parse_id(typed)


def test_an_assignment_accepts_names(tmp_path: Path):
    path = tmp_path / "hw.toml"
    path.write_text("[points]\n7.append = 1\nvote = 2\n12.f = 3\n")
    assert read_assignment(path).points == {"7.5": 1, "3.6": 2, "12.6": 3}


def test_an_assignment_keeps_the_meaning_of_a_released_name(tmp_path: Path):
    path = tmp_path / "hw.toml"
    path.write_text("[points]\ncompact = 1\nadvance_commit = 2\n19.recover = 3\nrepair_log = 4\n")
    assert read_assignment(path).points == {"12.2": 1, "8.3": 2, "19.5": 3, "7.2": 4}


def test_the_list_has_titles_and_names_in_reading_order():
    rows = re.findall(r"^    \. (.+?) +(\S+)$", format_contents(None).partition(" 7  Log")[2], re.M)
    assert rows[:3] == [
        ("Write the follower", "append"),
        ("Handle the follower's replies", "reply"),
        ("Make the longer log lose (optional)", "longer_log"),
    ]


def test_the_list_has_each_exercise_once_and_those_on_v2_under_their_appendix():
    text = format_contents(None)
    names = re.findall(r"^    \. (?!On call).* (\S+)$", text, re.M)
    assert sorted(names) == sorted({*map(name_of, all_ids())} - {"ttl", "pre_vote"})
    assert "(v2)" not in text.partition("\nv2  ")[0]


def test_a_released_sheet_that_was_since_reworded_is_untouched_until_it_is_edited(tmp_path: Path):
    released = (ROOT / "tests/released/49b7719b/1_when_answered.txt").read_text("utf-8")
    assert released != folder.initial_text("5.1")
    folder.write(folder.path_of(tmp_path, "5.1"), released)
    assert folder.is_untouched(tmp_path, "5.1")
    folder.write(folder.path_of(tmp_path, "5.1"), released + "# my note\n")
    assert not folder.is_untouched(tmp_path, "5.1")


def test_a_released_stub_whose_commands_have_a_label_is_untouched(tmp_path: Path):
    released = (ROOT / "tests/released/e4ab5148/planted_bug.txt").read_text("utf-8")
    assert "lesson check 18.h" in released
    folder.write(folder.path_of(new_folder(tmp_path), "18.3"), released)
    assert folder.is_untouched(tmp_path, "18.3")


@pytest.mark.parametrize(("number", "letters"), RELEASED_LETTERS.items())
def test_every_released_letter_is_pinned(number: int, letters: str):
    kept = ""
    for position, letter in enumerate(letters, 1):
        if retired := RETIRED_EXERCISES.get(f"{number}.{position}"):
            assert retired.label == f"{number}.{letter}"
        else:
            assert parse_id(f"{number}.{letter}") == f"{number}.{position}"
            kept += letter
    assert "".join(each.letter for each in chapter_by_number(number).exercises).startswith(kept)


def test_no_text_refers_to_an_exercise_by_its_label():
    for chapter in chapters():
        texts = [chapter.full_text()]
        for exercise in chapter.exercises:
            texts += [exercise.task, *exercise.hints.levels]
        assert re.findall(r"exercises?\s+\d+\.\w", "\n".join(texts), re.I) == []


def test_a_new_folder_lists_its_files_in_reading_order(tmp_path: Path):
    new_folder(tmp_path)
    ids = [id_ for id_ in all_ids() if place_of(id_) == "9"]
    names = [folder.path_of(tmp_path, id_).name for id_ in ids]
    names.remove("g_read_index.py")  # a new exercise gets the next free letter, wherever it is
    assert names[0] == "a_foo_bar_foo.txt"
    assert names == sorted(names)


@pytest.mark.parametrize("typed", ["1.a", "1.5", "first_failover", "1.first_failover"])
@pytest.mark.parametrize(
    ("progress", "file"),
    [(folder.NO_PROGRESS, "a_first_failover.txt"), ('{"edition": 2}', "5_first_failover.txt")],
)
def test_a_name_a_label_and_a_released_number_check_the_same_exercise(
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
    assert "Done: Survive a leader crash (optional) [first_failover]" in capsys.readouterr().out
    assert Progress.read(tmp_path).for_exercise("1.5").done


def test_importing_a_numbered_file_fills_in_the_lettered_one(tmp_path: Path):
    old, new = new_folder(tmp_path / "old", "{}"), new_folder(tmp_path / "new")
    folder.write(folder.path_of(old, "1.5"), SOLUTION)
    folder.write(folder.path_of(old, "1.5").with_suffix(".recording"), "a run")
    folder_merge.merge(old, Progress.read(new))
    names = sorted(path.name for path in folder.chapter_dir(new, FIRST).iterdir())
    assert names == ["a_first_failover.recording", "a_first_failover.txt"]
