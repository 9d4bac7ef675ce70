"""`learnetcd lesson` fits on one screen, follows the thread, and tells the truth about paths."""

import re
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content import course
from learnetcd_lessons.content.chapter import chapter_by_number, chapters, exercise_or_none
from learnetcd_lessons.content.endings import ETCDCTL, FINISH, KUBECTL, STEP_COMMAND
from learnetcd_lessons.content.unnumbered import PAGES
from learnetcd_lessons.fault_test import PASSED_FILE
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import contents
from learnetcd_lessons.terminal import messages, overview
from learnetcd_lessons.terminal.etcd_map import draw_map

PASSED = ExerciseResult(True, "")


@pytest.fixture
def progress(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Progress:
    folder.write(tmp_path / folder.PROGRESS_FILE, folder.NO_PROGRESS)
    monkeypatch.chdir(tmp_path)
    return Progress.read(tmp_path)


def printed(capsys, *words: str) -> str:
    assert main(["lesson", *words]) == 0
    return capsys.readouterr().out


def test_every_step_of_the_course_fits_on_one_screen_and_both_endings_come_up(progress):
    assert all(chapter.title in overview.format_overview(None) for chapter in chapters())
    endings = []
    while id_ := progress.next_id():
        screen = f"{overview.format_overview(progress)}\n{messages.next_step_text(progress)}"
        assert len(screen.split("\n")) < 24, "the prompt needs a line, too"
        assert max(map(len, screen.split("\n"))) <= 80
        if ending := progress.next_ending():
            endings.append((ending, id_.partition(".")[0]))
            progress.skipped_endings.add(ending.name)
        else:
            progress.add_result(id_, PASSED)
    assert endings == [(ETCDCTL, "15"), (KUBECTL, "13"), (FINISH, "13")]


def test_without_kubernetes_the_recording_ends_the_main_path(progress, monkeypatch):
    monkeypatch.setattr(messages, "has_kubernetes", lambda: False)
    for id_ in course.PATHS["main"].ids():
        progress.add_result(id_, PASSED)
    step = messages.next_step_text(progress)
    assert STEP_COMMAND in step
    assert FINISH.run_command in step
    folder.write(progress.folder / "my_etcd" / FINISH.marker, "")
    assert progress.next_ending() is None


def test_the_overview_counts_the_methods_that_are_in_my_etcd(progress, capsys):
    chapter = chapter_by_number(3)
    my_etcd.add(progress.folder, "3.6", chapter.attempt(chapter.exercise("vote"), "solution.py"))
    progress.record("3.6", PASSED)
    screen = printed(capsys)
    assert f"1 of {len(my_etcd.methods())} methods are yours.\n" in screen
    assert "✓ handle_vote_request" in screen
    assert all(f" {method.function} " in screen for method in my_etcd.methods().values())
    following = exercise_or_none(Progress.read(progress.folder).next_id())
    assert f"▸ {following.function} " in screen
    assert draw_map(progress) in screen
    assert draw_map(progress) in contents.course_contents(progress)


def test_the_methods_alone_lead_to_both_endings_in_every_front_end(progress, capsys, monkeypatch):
    monkeypatch.setattr(messages, "has_kubernetes", lambda: True)
    for ending in (ETCDCTL, KUBECTL):
        for id_ in ending.method_ids():
            if not progress.for_exercise(id_).done:
                assert progress.next_ending() is None
                progress.record(id_, PASSED)
        for words in ([], ["check"], ["check", "--watch"]):
            assert ending.run_command in printed(capsys, *words)
        assert ending.title in contents.course_contents(progress)
        assert ending.title in contents.checklist(chapter_by_number(12), progress)
        folder.write(progress.folder / "my_etcd" / PASSED_FILE, "")
    assert "Next: Predict the outcome" in printed(capsys, "skip")
    assert Progress.read(progress.folder).next_ending() is None


@pytest.mark.parametrize("path", course.PATHS.values(), ids=course.PATHS)
def test_a_path_lists_what_its_time_counts(path):
    listed, _, _ = overview.format_course_path(path, None).partition("Recommended")
    minutes = sum(map(int, re.findall(r"(\d+) min$", listed, re.M)))
    if path.story_minutes:
        assert 0 < minutes <= path.story_minutes
        assert "20  etcd under Kubernetes" in overview.format_course_path(path, None)
    else:
        assert course.format_minutes(minutes) == path.time


@pytest.mark.parametrize("name", ["main", "operator"])
def test_a_path_has_the_page_of_each_exercise_that_it_requires(name):
    path = course.PATHS[name]
    for chapter in path.chapters():
        for id_ in Progress(Path(), path=name).required_ids(chapter):
            exercise = exercise_or_none(id_)
            if exercise and exercise.shown_in:
                assert PAGES[exercise.shown_in] in path.pages()


def numbers_in(text: str) -> set[int]:
    runs = re.findall(r"(\d+)(?: to (\d+))?", text)
    return {n for first, last in runs for n in range(int(first), int(last or first) + 1)}


@pytest.mark.parametrize("route", course.ROUTES[1:], ids=lambda route: route.title)
def test_a_suggested_path_has_the_chapters_that_its_parts_need(route):
    needs, _, in_places = route.advice.partition(" needs ")[2].partition("in places")
    assert numbers_in(needs)
    for path in course.SUGGESTED_PATHS:
        if set(path.numbers) & set(route.numbers) and not path.story_minutes:
            assert numbers_in(needs) <= set(path.numbers)
            assert numbers_in(in_places) <= {*path.numbers, *path.recommended}


@pytest.mark.parametrize("route", [course.CLUSTER_ROUTE, course.PRODUCTION_ROUTE])
def test_a_part_on_a_path_names_each_earlier_chapter_that_it_cites(route):
    text = " ".join(chapter.text("lesson.md") for chapter in route.chapters())
    cited = set(map(int, re.findall(r"(?i)chapter\s(\d+)", text)))
    assert {number for number in cited if number < route.numbers[0]} <= numbers_in(route.advice)
