"""Keys that are pressed while a saved edit is being replayed."""

from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd_tui.app.tiny_application import TinyApplication
from tests.tiny_stepper.copies import copy_with, play_until
from tests.tiny_stepper.test_replay import replay, save


def test_f_does_not_go_to_the_difference_of_the_save_before(tmp_path):
    folder = copy_with(tmp_path, "raft.py", {})
    watcher = Watcher(folder)
    play_until(watcher.run, "elected")
    save(folder, "raft.py", {"self.term + 1": "self.term + 77"})
    replay(watcher)
    application = TinyApplication(watcher.run, watcher)
    save(folder, "raft.py", {"self.term + 77": "self.term + 1"})
    watcher.poll()
    watcher.poll()
    assert watcher.is_replaying
    step = watcher.run.number
    application.press("F")
    assert watcher.run.number == step != watcher.difference
