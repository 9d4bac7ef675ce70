"""A session: one simulated cluster that a user steps, breaks, rewinds and queries.

    session = Session.open(members=3, seed=7)
    session.forward(Grain.CHANGE)             # until a member starts an election
    session.put(2, "x", "1")                  # as a client of S2
    session.crash(2); session.back()          # back to before the crash
    print(session.why_not(Subject.entry(2, 1)).title)

Every view (user interface, notebook or lesson) works through a session instead of owning a cluster.
The session returns immutable values to display, and each user action is one method call. Any thread
may call it, and no call does more than one step's worth of work.

Going back loses nothing. An action at an earlier step starts a branch named after it ("cut at 17"),
and the original branch is kept. *Undo* reverts the user's last action, step or jump.

Left out: everything about Raft. This module knows members and messages only by their numbers.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.old_names.scenes import current_scene_name
from learnetcd.session.explain.subjects import Explanation, Subject
from learnetcd.session.lock import locked
from learnetcd.session.navigation import SLICE_STEPS, RunOutcome
from learnetcd.session.queries import Queries
from learnetcd.session.run_tree import BackgroundActivity, History, Origin, start_history
from learnetcd.simulator.decisions import Decision
from learnetcd.simulator.invariants import InvariantChecker
from learnetcd.simulator.language import library
from learnetcd.simulator.plaintext_secrets import WARNING, run_has_secrets
from learnetcd.simulator.recording import Recording
from learnetcd.simulator.setup import V2, V3, Setup
from learnetcd.simulator.share import make_share_code, open_recording
from learnetcd.simulator.step_sizes import StepSize
from learnetcd.simulator.timeline import Timeline
from learnetcd.text import user_path

if TYPE_CHECKING:
    from learnetcd.student_code.file import StudentCode

INITIAL_REPLAY_STEPS = 10_000
"""The number of steps replayed before a recording is displayed, which takes under a second."""

SCENE_API = "scene"
"""The value of `api` with which a scene opens as it is written."""

__all__ = ["Explanation", "RunOutcome", "Session", "StepSize", "Subject"]


class Session(Queries):
    """One simulated cluster, and the user's position in its run."""

    @staticmethod
    def open(
        scene: str | None = None,
        *,
        members: int | None = None,
        profile: str | None = None,
        seed: int | None = None,
        student_code: StudentCode | None = None,
        student_members: Collection[int] = (),
        api: str | None = None,
    ) -> Session:
        """Open a scene, or a new cluster; for an unknown name a `UserError` lists the known ones.

        Without a scene there are three members, the profile `paper` and the seed 1. The members in
        `student_members`, or else all, run the student's code `student_code`.

        `api` chooses the store that `put`, `get`, scene commands and conditions use: `"v3"`, which
        etcdctl reads, `"v2"`, or `"scene"` for the one that the scene names. As existing programs
        expect, a library scene defaults to v2. So does a new cluster, although the keys and clicks
        of a view then use v3.
        """
        if members is not None and not 1 <= members <= 7:
            raise UserError(f"A cluster must have 1 to 7 members, not {members}.")
        scene = current_scene_name(scene or "")
        opened = library.load_scene(scene) if scene else None
        setup = opened.setup if opened else Setup()
        if not scene or scene in library.scene_names():  # a user's scene may expect a dropped write
            setup = replace(setup.with_hold_proposals(), api=setup.api if api else V2)
        if student_code is not None and "apply" in student_code.functions:
            api = V2  # their store replaces only the v2 store
        setup = replace(
            setup,
            members=setup.members if members is None else tuple(range(1, members + 1)),
            profile=setup.profile if profile is None else profile,
            seed=setup.seed if seed is None else seed,
            api=api if api and api != SCENE_API else setup.api,
        )
        if student_code is not None:
            setup = _with_student_code(setup, student_code, student_members)
        if opened is None:
            return Session(start_history(setup, Origin(api=V2 if api == V2 else V3)))
        return Session(start_history(setup, Origin.of(opened, scene)))

    @staticmethod
    def load(
        path: str | Path,
        student_code: StudentCode | None = None,
        student_members: Collection[int] = (),
        *,
        replay_all: bool = True,
    ) -> Session:
        """Open a recording or a share code, and go to its end.

        If `replay_all` is false, a long recording opens at its first step, and the caller continues
        the replay with `continue_replay`. With the student's code `student_code`, the run may
        diverge from the recording and end early.
        """
        recording = open_recording(str(path))
        if student_code is None:
            return Session.of(recording, replay_all=replay_all)
        setup = _with_student_code(recording.setup, student_code, student_members)
        timeline, missing = Timeline(setup, InvariantChecker()), ""
        try:
            for decision in recording.decisions:
                timeline.decide(decision)
        except UserError as error:  # impossible now, or written by a later version
            missing = f"Step {timeline.length + 1} cannot be replayed with your code: {error}"
        history = History(timeline, Origin(recording.title))
        history.truncation_reason = missing
        return Session(history)

    @staticmethod
    def of(recording: Recording, *, replay_all: bool = True) -> Session:
        """Play a recording as far as it can be played, and stay there (see `load`)."""
        history = History.of(recording)
        timeline = history.timeline
        history.continue_replay(timeline.length if replay_all else INITIAL_REPLAY_STEPS)
        if timeline.is_played:
            timeline.seek(timeline.length)
        return Session(history)

    @property
    def history(self) -> History:
        """The current history. Hold `lock` while you read it, and do not change it."""
        return self._history

    @property
    def steps_ahead(self) -> int:
        """The number of recorded steps that going forward would repeat."""
        return self._steps_ahead

    @locked
    def execute(self, decisions: list[Decision]) -> None:
        """Execute some decisions as one move, which `back` or `undo` takes back as a whole."""
        with self._undoable_move(StepSize.CHANGE):
            self._later_ms = 0
            self._execute_all(decisions)

    @property
    def replayed_to(self) -> int:
        """The last step of this branch that has been replayed. `continue_replay` extends it."""
        return self._timeline.played_to

    @property
    def is_replayed(self) -> bool:
        """Whether the recording, if any, has been replayed completely."""
        return self._timeline.is_played

    @locked
    def continue_replay(self) -> None:
        """Replay another slice of a long recording, without changing the user's position."""
        is_saved = not self.unsaved
        self._history.continue_replay(SLICE_STEPS)
        if is_saved:  # a recording that ends early changes the branch lengths
            self._saved |= self._branch_lengths(self._history)

    @property
    def missing(self) -> str:
        """Why this recording could not be played to its end; empty if it could."""
        return self._history.truncation_reason

    @property
    def watch_expression(self) -> str:
        """The expression that the scene watches; empty for none."""
        return self._history.origin.watch

    @property
    def is_live(self) -> bool:
        """Whether the members are real servers, which cannot be rewound."""
        return False

    @property
    def has_prompt(self) -> bool:
        """Whether the members are purely simulated, as the etcdctl prompt requires."""
        return not (self.is_live or self._timeline.setup.beginnings)

    @property
    def greeting(self) -> str:
        """What the user should know first."""
        return ""

    @property
    def invitation(self) -> tuple[str, ...]:
        """Commands that query the members from another terminal. Empty for a simulation."""
        return ()

    @property
    def background(self) -> BackgroundActivity | None:
        """What the members did without the user's steps; None unless they have a filter."""
        return None

    @property
    def countdown(self) -> str:
        """How long a real client will keep waiting; empty if that is unknown."""
        return ""

    def full(self) -> Session:
        """Return this session. A read-only one (`read_only`) reports why it can't be stepped."""
        return self

    def past(self) -> Session:
        """The run so far as a simulated session, for a session that can't go back itself."""
        raise UserError("This session is already simulated. Press , to step back.")

    def has_news(self) -> bool:
        """Whether something arrived from outside that the last `view` does not show."""
        return False

    def take_news(self) -> bool:
        """Whether something arrived from outside since the last call."""
        return self.has_news()

    def close(self) -> None:
        """Release sockets, threads and files; a simulated session has none."""

    @locked
    def recording(self) -> Recording:
        """The current branch, to its end."""
        recording = Recording.from_timeline(self._timeline, self._history.origin.title)
        return replace(recording, class_votes=self._history.shared_class_votes())

    @locked
    def sharing_warning(self) -> str:
        """A warning if a recording or share code of this branch reveals a password or a token."""
        has_secrets = run_has_secrets(self._timeline.setup, self._timeline.decisions())
        return WARNING if has_secrets else ""

    @locked
    def save(self, path: str | Path) -> None:
        """Write the current branch to a file. Check `sharing_warning` before passing it on."""
        user_path(path).write_text(self.recording().text(), encoding="utf-8")
        self._saved |= self._branch_lengths(self._history)

    @locked
    def share_code(self) -> str:
        """Encode the current branch as one line that the same learnetcd version can open."""
        return make_share_code(self._timeline.setup, self._timeline.decisions())


def _with_student_code(setup: Setup, code: StudentCode, members: Collection[int]) -> Setup:
    from learnetcd.student_code.adapters import with_student_code  # lazy: few runs need it

    return with_student_code(setup, code, members)
