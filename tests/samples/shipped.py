"""The runs that ship: those of the library, the chapters, their predictions and the lectures.

`test_shipped_runs.py` checks all of them. Drawing them in a terminal or a browser is much slower,
so those tests play `drawn_names()`: a few runs that contain every picture and element between them.
`make long` sets LEARNETCD_EVERY_RUN=1, and then they play all.
"""

from collections.abc import Callable, Iterator
from dataclasses import fields, is_dataclass
from functools import partial

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language import library
from learnetcd.stepping.stage import Stage
from learnetcd_lectures.catalogue import lecture_names
from learnetcd_lessons.checks.exercise import Predict
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.terminal.pages import played, played_round
from tests.lectures.helpers import FULL, rehearsed_lecture
from tests.suite.tiers import IS_LONG

COVERING = (
    *("connection-refused", "grow-from-one", "joint-commit", "lease-pause", "old-snapshot"),
    *("paused-leader", "pre-vote-stale-term", "promote-learner", "read-at-follower"),
    *("read-new-leader", "refresh", "restart-from-snapshot", "two-membership-changes"),
    *("v3-counter", "v3-history", "v3-lease", "v3-watch-snapshot", "watch", "watch-stream"),
    "vote-memory",
    "all-crash",
    "quorum-read",
    "log-backtracking",
    "lecture log-repair",
    "chapter 7: possible-logs",
    "chapter 7: two-truths",
    "chapter 13: first-start",
    "chapter 24: apply-queue",
    *("chapter 2: slow-disks", "chapter 19: out-of-space", "chapter 20: lost-update"),
    *("chapter 10: lost-server", "chapter 20: update-conflict", "exercise 3.1", "lecture election"),
    *("chapter 19: hidden-slow-disk", "lecture raft-to-etcd"),
)
"""`test_shipped_runs.py` fails if another run has an element that none of these has."""

CATEGORIES = {"kind", "tone", "style", "state", "fate", "role", "membership"}
"""The text fields whose value decides how something is drawn."""


def scene_runs(load: Callable, argument: object) -> list[Session]:
    return [played(load(argument))]


def prediction_runs(exercise: Predict) -> list[Session]:
    return [played_round(question) for question in exercise.rounds]


def lecture_runs(name: str) -> list[Session]:
    # Other tests share the rehearsal.
    copies = [Session.load(run.share_code()) for run in rehearsed_lecture(name).runs]
    for copy in copies:
        copy.seek(0)
    return copies


def find_runs() -> Iterator[tuple[str, Callable[[], list[Session]]]]:
    for name in library.scene_names():
        yield name, partial(scene_runs, library.load_scene, name)
    for chapter in chapters():
        for name in chapter.scene_names():
            yield f"chapter {chapter.number}: {name}", partial(scene_runs, chapter.scene, name)
        for exercise in chapter.exercises:
            if isinstance(exercise, Predict):
                yield f"exercise {chapter.id_of(exercise)}", partial(prediction_runs, exercise)
    for name in lecture_names():
        # `election` has no session, but users' copies of it have.
        yield f"lecture {name}", partial(lecture_runs, FULL if name == "election" else name)


RUNS = dict(find_runs())
"""Each function returns sessions at their first beat, with the whole run ahead."""


def drawn_names() -> list[str]:
    return [*(RUNS if IS_LONG else COVERING)]


def drawn_scenes() -> list[str]:
    """Those that are scenes of the library."""
    return sorted({*drawn_names()} & {*library.scene_names()})


def drawn_runs() -> Iterator[tuple[str, Session]]:
    return ((name, session) for name in drawn_names() for session in RUNS[name]())


def elements(stage: Stage) -> set[str]:
    """What a renderer must be able to draw for a run, such as "board.Tile.style=dashed"."""
    found = {f"picture {stage.view().picture}"}
    for beat in stage.beats():
        if beat.board:
            found.update(features(beat.board))
        else:
            found.update(features((beat.after, beat.flights)))
            found.add(f"{min(len(beat.after.members), 5)} members")
    return found


def features(value: object) -> Iterator[str]:
    if isinstance(value, tuple):
        for item in value:
            yield from features(item)
    elif is_dataclass(value):
        owner = f"{type(value).__module__.rpartition('.')[2]}.{type(value).__name__}"
        for field in fields(value):
            if item := getattr(value, field.name):
                yield f"{owner}.{field.name}" + (f"={item}" if field.name in CATEGORIES else "")
                yield from features(item)
