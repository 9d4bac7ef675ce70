"""Trials: what would have happened if the reader had waited instead of typing some commands.

A trial branches off a private copy of the run, so the reader's own history is not changed.
"""

from collections.abc import Collection, Sequence
from functools import cached_property

from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.stage.incidents.review import ReviewedCommand

GRACE_MS = 2_000
"""A trial goes on for this long, because any command can shift the timing of an election."""


class Trials:
    """Variations of the run that has led to a history's current step."""

    def __init__(self, history: History) -> None:
        """Remember the run, so that it can still be judged after the reader has undone it."""
        self._history = history
        self._decisions = history.timeline.decisions_between(0, history.timeline.step)

    def original(self) -> Timeline:
        """The run itself. The result is valid only until the next trial."""
        self._session.switch("main")
        return self._session.history.timeline

    def run(
        self, commands: Sequence[ReviewedCommand], without: Collection[ReviewedCommand]
    ) -> History:
        """Type consecutive commands again, but only wait in place of those in `without`.

        All trials share one history, so the result is valid only until the next trial.
        """
        from learnetcd.stepping.prompt.prompt import READING_MS, Prompt  # lazy: it needs `ctl`

        session = self._session
        session.switch("main")
        session.seek(commands[0].step - 1)
        prompt = Prompt(session)

        def wait(duration_ms: int) -> None:
            # The prompt itself lets `READING_MS` pass after each command.
            seconds = max(0, duration_ms - READING_MS) / 1000
            prompt.run(f"sleep {seconds}")

        omitted_lines = set[str]()
        for command in commands:
            # A repetition that failed would otherwise take the place of the omitted command.
            is_repetition = command.line in omitted_lines and not command.is_change
            if command in without or is_repetition:
                omitted_lines.add(command.line)
                wait(command.duration_ms)
            else:
                prompt.run(command.typed)
        wait(GRACE_MS)
        return session.history

    @cached_property
    def _session(self) -> Session:
        """The private copy of the run, whose branch "main" is the original."""
        original = self._history
        timeline = Timeline(original.timeline.setup)
        for decision in self._decisions:
            timeline.decide(decision)
        copy = History(timeline, original.origin)
        copy.setup_steps = original.setup_steps
        return Session(copy)
