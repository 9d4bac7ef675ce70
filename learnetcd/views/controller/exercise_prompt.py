"""The prompt of an exercise or an incident, which also offers the hints and the way back.

    $ crash S1
    $ undo
    Took back `crash S1`.

`help`, `hint`, `undo` and `start over` are about the run, so they are not recorded in it, and never
count as commands. An incident has them too. Anywhere else, this is an ordinary prompt.
"""

from typing import TYPE_CHECKING, NamedTuple
from weakref import WeakKeyDictionary

from learnetcd.errors import UserError
from learnetcd.stepping.prompt import Prompt, PromptLine
from learnetcd.stepping.prompt.last_command import step_before_last_command
from learnetcd.stepping.prompt.shell.shell import PS1
from learnetcd.stepping.session.run_tree import History, Position
from learnetcd.stepping.session.session import Session, stepper_of
from learnetcd.stepping.session.views.run import Briefing

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller
    from learnetcd.views.controller.on_call import OnCall

INCIDENT_WORDS = ("hint", "undo", "start over")
WORDS = ("help", *INCIDENT_WORDS)
OTHER_HELP = "Also: `hint`, `undo` (one command), `start over` and `etcdctl help`."
NO_MORE_HINTS = "There are no more hints. Type `start over`, and follow the repair above."


class Reply(NamedTuple):
    """What one of the `WORDS` has printed."""

    after: tuple[PromptLine, ...]
    """The run's transcript at that time. The reply is shown as long as these lines are."""
    word: str
    text: str


class ExercisePrompt(Prompt):
    """The prompt of a controller's session."""

    def __init__(self, controller: Controller) -> None:
        super().__init__(controller.session)
        self._controller = controller
        self._replies: WeakKeyDictionary[History, list[Reply]] = WeakKeyDictionary()
        self._hint_counts: dict[Briefing, int] = {}

    def enter(self, line: str) -> None:
        """Run a line. While a command reads its input, the `WORDS` are input too."""
        word = " ".join(line.lower().split())
        if word not in self._words():
            super().enter(line)
            return
        self._remember(line)
        if briefing := self._controller.briefing:
            self._answer_in_exercise(briefing, word)
        elif on_call := self._controller.on_call:
            self._answer_in_incident(on_call, word)

    def _words(self) -> tuple[str, ...]:
        """Those of the `WORDS` that are not for the shell at this moment."""
        if self.ps1 != PS1:
            return ()
        if self._controller.briefing:
            return WORDS
        return INCIDENT_WORDS if self._controller.on_call else ()

    def _answer_in_exercise(self, briefing: Briefing, word: str) -> None:
        if word == "help":
            self._reply(word, f"{briefing.task}\n{OTHER_HELP}")
        elif word == "hint":
            self._reply(word, self._next_hint(briefing))
        elif not self.can_undo:
            self._reply(word, "You are at the start of the exercise.")
        elif word == "undo":
            self.undo()
        else:
            self.start_over()

    def _answer_in_incident(self, on_call: OnCall, word: str) -> None:
        """Do what the incident's buttons do. Its hints have their own place, above the prompt."""
        view = on_call.view()
        if word == "hint" and view.hint_label:
            on_call.do("hint")
            self._reply(word, "See the hint above.")
        elif word == "hint":
            self._reply(word, "The incident is resolved." if view.is_solved else NO_MORE_HINTS)
        elif not view.can_undo:
            self._reply(word, "You are at the start of the incident.")
        else:
            before = super().lines_at(with_cleared=True)
            on_call.do(word.replace(" ", "_"))
            self._replies.pop(self._run, None)
            if word == "undo":
                self._report_undo(before)

    def lines_at(
        self, step: int | None = None, *, with_cleared: bool = False
    ) -> tuple[PromptLine, ...]:
        """The task's commands, and then the run's transcript with the replies in their places."""
        recorded = super().lines_at(step, with_cleared=with_cleared)
        if not isinstance(self.session, Session):
            return recorded
        lines = list(recorded)
        for after, word, text in reversed(self._replies_within(recorded)):
            lines[len(after) : len(after)] = [PromptLine("command", word, PS1), *_as_lines(text)]
        briefing = self._controller.briefing
        welcome = _as_lines(briefing.welcome) if briefing else []
        return (*welcome, *lines)

    def complete(self, text: str) -> tuple[str, ...]:
        """The whole lines that complete `text`."""
        lines = super().complete(text)
        words = (word for word in self._words() if word.startswith(text) and word not in lines)
        return (*lines, *words)

    @property
    def can_undo(self) -> bool:
        """Whether the run is an exercise that has moved on from its start."""
        briefing = self._controller.briefing
        return briefing is not None and self.session.view().step > briefing.opening_step

    def undo(self) -> None:
        """Take back the last command, whether typed or clicked, with the steps that followed it."""
        briefing = self._started_exercise()
        session = self.session.full()
        before = super().lines_at(with_cleared=True)
        with session.lock:
            self._return_to(step_before_last_command(session, briefing.opening_step))
        self._report_undo(before)

    def _report_undo(self, before: tuple[PromptLine, ...]) -> None:
        removed = before[len(super().lines_at(with_cleared=True)) :]
        commands = (f"`{line.text}`" for line in removed if line.kind == "command")
        self._reply("undo", f"Took back {next(commands, 'your last action')}.")

    def start_over(self) -> None:
        """Take back all commands."""
        briefing = self._started_exercise()
        self._return_to(briefing.opening_step)

    def _started_exercise(self) -> Briefing:
        briefing = self._controller.briefing
        if briefing is None or not self.can_undo:
            raise UserError("There is nothing to undo.")
        return briefing

    def _return_to(self, step: int) -> None:
        """Go back to a step. Of the replies, only the latest hint comes along."""
        session = self.session.full()
        cursor = stepper_of(session).cursor
        with session.lock, cursor.move():
            cursor.go_to(Position(cursor.history_index, cursor.timeline.branch, step))
            cursor.branch_here("undo")  # or Next would repeat the mistake
        self._controller.set_session(session)  # the selection may no longer exist
        self._controller.notice = ""
        hints = [reply for reply in self._replies.pop(self._run, []) if reply.word == "hint"]
        if hints:
            self._reply("hint", hints[-1].text)

    def _next_hint(self, briefing: Briefing) -> str:
        """The next hint; after the last one, the last one again."""
        number = min(self._hint_counts.get(briefing, 0) + 1, len(briefing.hints))
        self._hint_counts[briefing] = number
        return f"Hint {number} of {len(briefing.hints)}: {briefing.hints[number - 1]}"

    @property
    def _run(self) -> History:
        return self.session.full().history

    def _reply(self, word: str, text: str) -> None:
        recorded = super().lines_at()
        earlier = self._replies_within(recorded)
        self._replies[self._run] = [*earlier, Reply(recorded, word, text)]

    def _replies_within(self, recorded: tuple[PromptLine, ...]) -> list[Reply]:
        replies = self._replies.get(self._run, [])
        return [reply for reply in replies if recorded[: len(reply.after)] == reply.after]


def _as_lines(text: str) -> list[PromptLine]:
    return [PromptLine("hint", line) for line in text.splitlines()]
