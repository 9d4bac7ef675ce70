"""The parts of the full edition are in an optional appendix, and nothing is set twice."""

import pytest

from learnetcd.cli import main
from learnetcd_lessons.checks.exercise import NOT_SHOWN, OwnMember
from learnetcd_lessons.content.chapter import chapter_by_number, chapters, exercises_by_part
from learnetcd_lessons.content.chapter.ids import place_of
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress


def test_no_chapter_presents_a_rule_of_the_full_edition_but_its_wal_format():
    shown = [pair for pairs in exercises_by_part().values() for pair in pairs]
    shown += [(c, each) for c in chapters() for each in c.exercises if isinstance(each, OwnMember)]
    assert all(exercise.optional for _, exercise in shown)
    places = {exercise.name: place_of(chapter.id_of(exercise)) for chapter, exercise in shown}
    assert [name for name, place in places.items() if place not in ("full", "v2")] == ["wal"]


@pytest.mark.parametrize("name", ["grant_vote", "repair", "serve_read", "first_life"])
def test_a_notebook_of_chapter_17_still_finds_what_has_moved(name):
    assert chapter_by_number(17).owner_of(name).exercise(name).shown_in == "full"


def test_a_chapters_check_includes_the_appendix_only_once_it_is_begun(
    tmp_path, monkeypatch, capsys
):
    folder.start(tmp_path, [chapter_by_number(17)])
    monkeypatch.chdir(tmp_path)
    main(["lesson", "check", "17"])
    assert "raft.py" not in capsys.readouterr().out
    (tmp_path / "raft.py").write_text("def quorum(:\n")
    assert main(["lesson", "check", "17"]) == 1
    assert "Pass a smoke test" in capsys.readouterr().out.partition("not passed yet")[2]


def test_ttls_are_set_only_as_a_project_but_a_stored_answer_is_graded(tmp_path, monkeypatch):
    chapter = chapter_by_number(18)
    folder.start(tmp_path, [chapter])
    monkeypatch.chdir(tmp_path)
    assert {place_of(id_) for id_ in ("18.1", "18.2")} == {NOT_SHOWN}
    assert Progress.read(tmp_path).required_ids(chapter) == ["18.3", "18.quiz"]
    path = folder.path_of(tmp_path, "18.1")
    assert not path.exists()
    path.write_text(chapter.attempt(chapter.exercise("ttl"), "solution.py"))
    assert main(["lesson", "check", "18.f"]) == 0
