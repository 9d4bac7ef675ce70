"""Chapter 20 follows the recorded kubectl through the learner's store."""

import re
from itertools import pairwise

import pytest

from learnetcd.errors import UserError
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id
from learnetcd_lessons.content.lesson import Cell, Prose
from learnetcd_lessons.grading import my_etcd, recorded_kubectl
from learnetcd_lessons.grading.recorded_kubectl import STEP_COMMAND, replay_commands, replay_outage
from learnetcd_lessons.terminal.output import outputs


@pytest.fixture
def program(tmp_path):
    my_etcd.build(tmp_path, {})
    return tmp_path / "my_etcd"


def test_the_text_cites_only_revisions_that_the_cell_before_it_prints():
    chapter = chapter_by_number(20)
    parts = chapter.body()
    cited = 0
    for cell, after in pairwise(parts):
        if isinstance(cell, Cell) and "lesson.kubectl(" in cell.code:
            assert isinstance(after, Prose)
            numbers = set(re.findall(r"\b\d{2,3}\b", after.text)) - {"409", "410"}
            printed = set(re.findall(r"\b\d+\b", outputs(chapter)[cell].text))
            assert numbers - printed <= {"95"}, "the deletion is in the previous cell"
            cited += len(numbers)
    assert cited >= 8


def test_a_wrong_store_ends_the_replay_at_its_first_wrong_response(program):
    store = program / "v3/store.py"
    store.write_text(store.read_text().replace("succeeded = all(", "succeeded = True or all("))
    for words in (["create deployment"], ["delete pod"]):
        text = replay_commands(program, words)
        assert "The bug is in Store.txn" in text
        assert "marks Pod" not in text
        assert text.endswith(STEP_COMMAND)
    text, film = replay_outage(program, "quorum")
    assert "The bug is in Store.txn" in text
    assert film is None


def test_the_page_of_a_wrong_store_opens_at_its_wrong_response(program, monkeypatch):
    file = program / "v3/watch.py"
    file.write_text(file.read_text("utf-8").replace("in keys]", "in keys and event.kv.version]"))
    monkeypatch.setattr(recorded_kubectl, "render_page", lambda script, **_: script)
    script = recorded_kubectl.render_kubectl_page(program)
    why = script["beats"][script["number"]]["why"]
    assert "Expected: the watcher gets 1 event" in why
    assert "Yours: the watcher gets no event" in why


def test_the_page_shows_a_learners_method_without_ours(program, monkeypatch):
    (id_,) = (id_ for id_, method in my_etcd.methods().items() if method.name == "poll")
    chapter, exercise = exercise_by_id(id_)
    my_etcd.add(program.parent, id_, chapter.attempt(exercise, "second.py"))
    monkeypatch.setattr(recorded_kubectl, "render_page", lambda script, **_: script)
    script = recorded_kubectl.render_kubectl_page(program)
    views = [beat["code"] for beat in script["beats"] if beat.get("code")]
    assert any(view["member"] == "my code" for view in views)
    assert not any(line.get("edit") for view in views for line in view["lines"])
    assert "bisect_left" not in str(script)


def test_an_unknown_command_is_answered_with_the_recorded_ones(program):
    with pytest.raises(UserError, match=r"(?s)'rollout'.*kubectl scale"):
        replay_commands(program, ["rollout"])
