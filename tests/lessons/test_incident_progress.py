"""An incident in a lesson takes an exercise's words, and gets a tick that counts for nothing."""

import pytest

from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.folder_merge import merge_progress
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.contents import checklist
from learnetcd_lessons.terminal.overview import format_contents
from learnetcd_lessons.terminal.pages import WorkSaver

CHAPTER = chapter_by_number(19)
NAME = "on-call-missing-keys"
REPAIR = CHAPTER.scene(NAME).incident.repair


class Operator:
    def __init__(self, lessons_dir=None):
        self.session = WorkSaver(CHAPTER, lessons_dir).open_scene(CHAPTER.scene(NAME))
        self.player = StageBridge.for_session(self.session)

    def type(self, *lines):
        """Return the incident as the player shows it, and the prompt's lines."""
        for line in lines:
            self.player.execute({"do": "run", "words": line})
        script = self.player.script()
        return script["incident"], [line["text"] for line in script["prompt"]["lines"]]

    @property
    def step(self):
        return self.session.view().step


@pytest.fixture
def lessons_dir(tmp_path):
    folder.write(tmp_path / folder.PROGRESS_FILE, folder.NO_PROGRESS)
    return tmp_path


def test_a_solved_incident_gets_a_tick_and_changes_nothing_else(lessons_dir):
    before = Progress.read(lessons_dir)
    operator = Operator(lessons_dir)
    operator.type(*REPAIR[:-1])
    assert Progress.read(lessons_dir).incidents == set()
    operator.type(REPAIR[-1])
    operator.type("start over")
    after = Progress.read(lessons_dir)
    assert after.incidents == {NAME}
    assert (after.by_id, after.next_id()) == ({}, before.next_id())
    old, new = (checklist(CHAPTER, progress).split("\n") for progress in (before, after))
    assert [row.strip() for row in new if row not in old] == ["✓ On call: Missing keys (optional)"]
    assert "x On call: Missing keys (optional) " in format_contents(after)


def test_an_import_keeps_the_ticks_of_both_folders(lessons_dir):
    WorkSaver(CHAPTER, lessons_dir).save_incident(NAME)
    merge_progress(Progress(lessons_dir, incidents={"on-call-no-space"}), Progress(lessons_dir))
    assert Progress.read(lessons_dir).incidents == {NAME, "on-call-no-space"}


def test_a_tick_that_cannot_be_saved_is_reported(lessons_dir):
    (lessons_dir / folder.PROGRESS_FILE).write_text("{")
    incident, _ = Operator(lessons_dir).type(*REPAIR)
    assert incident["is_solved"]
    assert incident["notes"][-1].text.startswith("Not saved")


def test_hint_gives_the_next_hint_and_takes_no_time():
    operator = Operator()
    alert = operator.step
    incident, printed = operator.type("hint", "Hint")
    assert [note.label for note in incident["notes"]] == ["Hint 1.", "Hint 2."]
    assert printed[-2] == "$ hint"
    incident, printed = operator.type("hint", "hint", "hint")
    assert REPAIR[0] in incident["notes"][-1].text
    assert "no more hints" in printed[-1]
    assert operator.step == alert


def test_undo_and_start_over_take_commands_back():
    operator = Operator()
    alert = operator.step
    _, printed = operator.type("undo")
    assert "at the start" in printed[-1]
    operator.type("etcdctl put a 1")
    after_put = operator.step
    _, printed = operator.type("stop S2", "undo")
    assert (operator.step, printed[-1]) == (after_put, "Took back `stop S2`.")
    incident, _ = operator.type("stop S3", "start over")
    assert (operator.step, incident["can_undo"]) == (alert, False)
