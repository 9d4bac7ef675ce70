"""The TUI's pictures in the README and the manual, as animated SVGs: `make stored`.

They show kubectl's requests in the store, the first election and write of `learnetcd tui`, a
write's path through a member and through the tiny edition's tasks, and the run that a deleted line
breaks. They are stepped by key in the real application. A test fails when the screen changes.
"""

import asyncio
from pathlib import Path
from tempfile import TemporaryDirectory

from animation import AnimationFrame, animate

from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_stepper.frontends.kubectl.recording import BUNDLED, read_recording
from learnetcd.tiny_stepper.frontends.kubectl.run import KubectlRun
from learnetcd.tiny_stepper.frontends.scenarios.search import Search
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.util.edits import FOLDER
from learnetcd_tui.app.kubectl_application import KubectlApplication
from learnetcd_tui.app.tiny_application import TinyApplication
from tests.support.paths import ROOT
from tests.tiny_stepper.copies import copy_with
from tests.tui import screen_helpers

KUBECTL_PICTURE = ROOT / "tui" / "kubectl.svg"
PICTURE = ROOT / "tui" / "first-election.svg"
INSIDE_PICTURE = ROOT / "tui" / "inside.svg"
TASKS_PICTURE = ROOT / "tui" / "trio-tasks.svg"
EDIT_PICTURE = ROOT / "tui" / "deleted-line.svg"

FIRST_CAPTION = "kubectl updates Deployment web: spec.replicas 2 → 3."
KUBECTL = [
    AnimationFrame("", "kubectl's write is a transaction in etcd. Below is the code that ran.", 10),
    AnimationFrame("→", "A controller watches the Deployment, and updates its ReplicaSet.", 5),
    AnimationFrame("→", "Another controller creates the third Pod.", seconds=5),
    AnimationFrame("→", "Two people have read the Deployment. The first edit succeeds.", 5, 2),
    AnimationFrame("→", "The second fails its condition, so it cannot overwrite the first.", 8),
]
KUBECTL_ROWS = 44
"""Enough for the store's keys above a whole method."""

ELECTION = [
    AnimationFrame("", "learnetcd tui starts paused, with three members.", seconds=3),
    AnimationFrame("→", "Each press shows one cause and its effect.", seconds=3),
    AnimationFrame("→", "The votes travel to the candidate.", seconds=3),
    AnimationFrame("→", "A majority elects the leader."),
    AnimationFrame("→", "A new leader first commits a no-op.", seconds=1.5),
    AnimationFrame("→", "A new leader first commits a no-op.", seconds=1.5),
    AnimationFrame("→", "The cluster is ready.", seconds=1.5),
    AnimationFrame("P", "Write a key.", seconds=1.5),
    AnimationFrame("↵", "The leader replicates the entry.", seconds=3),
    AnimationFrame("→", "The followers save their copies.", seconds=3),
    AnimationFrame("→", "Two of three commit it. The third ack is still on its way."),
    AnimationFrame("↑", "Select any row to light its causes.", seconds=6, presses=4),
    AnimationFrame("?", "Ask why, at any time.", seconds=6),
    AnimationFrame("?", "Ask again for the lines of code that ran.", seconds=6),
]

STILL_FRAME = 10
"""The scene for viewers that ask for less motion."""

INSIDE = [
    AnimationFrame("Tab", "Tab opens up the leader, with a box for each part.", seconds=3),
    AnimationFrame("→", "The HTTP server receives a write. Below is its code.", seconds=4),
    AnimationFrame("→", "Raft appends the write to the log."),
    AnimationFrame("→", "The WAL saves it on disk."),
    AnimationFrame("→", "The followers save their copies.", seconds=3, presses=4),
    AnimationFrame("→", "A majority commits it.", seconds=5),
    AnimationFrame("e", "The store applies it.", seconds=5, presses=2),
    AnimationFrame("→", "The HTTP server responds.", seconds=3),
]
INSIDE_STILL_FRAME = 6

WRITE = [
    AnimationFrame("", "A write reaches the tiny edition's HTTP handler."),
    AnimationFrame("e", "The handler puts it into the inbox, which wakes the loop."),
    AnimationFrame("e", "Then it waits for the result."),
    AnimationFrame("e", "The loop passes the write to Raft.", seconds=3),
    AnimationFrame("e", "It sends nothing until the entry is on disk."),
    AnimationFrame("e", "A worker thread writes the WAL, and calls fsync."),
    AnimationFrame("e", "Only now do the messages leave."),
    AnimationFrame("N", "A follower's acknowledgment makes a majority."),
    AnimationFrame("e", "The loop applies the write to the store.", seconds=3, presses=2),
    AnimationFrame("e", "This line wakes the handler.", seconds=6),
    AnimationFrame("e", "The handler resumes where it waited.", presses=2),
    AnimationFrame("→", "The client has its response."),
]
WRITE_STILL_FRAME = 9

DELETED_LINE = "self.save(HardState(self.term, voted_for=candidate))"
EDIT = [
    AnimationFrame("", "You delete a line and save. The TUI finds a run that fails.", seconds=6),
    AnimationFrame("F", "F shows your edit, and what the original would have done.", seconds=8),
    AnimationFrame("→", "S2 has not saved its vote, so it votes again."),
    AnimationFrame("→", "Both candidates now have a majority.", seconds=6),
]
EDIT_STILL_FRAME = 1


def kubectl() -> str:
    """The SVG of the recorded kubectl, starting at the write of `kubectl scale`."""
    run = KubectlRun(read_recording(), load(FOLDER))
    run.seek([beat.caption for beat in run.beats()].index(FIRST_CAPTION))
    application = KubectlApplication(run, folder=FOLDER, path=BUNDLED, animates=False)
    application.pane.open("code")
    return asyncio.run(animate(application, KUBECTL, still_frame=0, rows=KUBECTL_ROWS))


def deleted_line() -> str:
    """The SVG of the run that the README's edit breaks."""
    with TemporaryDirectory() as parent:
        folder = copy_with(Path(parent), "raft.py", {f"            {DELETED_LINE}\n": ""})
        search = Search(Watcher(folder))
        while not search.poll():
            pass
        run = search.found.run
        run.title = "Your edit of raft.py"  # as if the copy were the folder itself
        application = TinyApplication(run, search.found, animates=False)
        return asyncio.run(animate(application, EDIT, EDIT_STILL_FRAME))


def trio_tasks() -> str:
    """The SVG of the trio tasks."""
    application = _after_election()
    run = application.controller.run
    next(action for action in run.actions() if action.verb == "put").perform("x=1")
    application.controller.round = None
    application.pane.open("code")
    return asyncio.run(animate(application, WRITE, WRITE_STILL_FRAME))


def inside() -> str:
    """The SVG of a write's boxes."""
    application = _after_election()
    application.player.perform(application.controller.find_action("put"))
    for _ in range(4):
        application.player.next()
    return asyncio.run(animate(application, INSIDE, INSIDE_STILL_FRAME))


def first_election() -> str:
    """The SVG of the first steps."""
    application = screen_helpers.tiny_app()
    return asyncio.run(animate(application, ELECTION, STILL_FRAME))


def _after_election():
    application = screen_helpers.tiny_app()
    for _ in screen_helpers.ELECTION:
        application.player.next()
    return application


if __name__ == "__main__":
    KUBECTL_PICTURE.write_text(kubectl(), encoding="utf-8")
    PICTURE.write_text(first_election(), encoding="utf-8")
    INSIDE_PICTURE.write_text(inside(), encoding="utf-8")
    TASKS_PICTURE.write_text(trio_tasks(), encoding="utf-8")
    EDIT_PICTURE.write_text(deleted_line(), encoding="utf-8")
