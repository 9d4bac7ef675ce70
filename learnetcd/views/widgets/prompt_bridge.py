"""The prompt bridge: runs the lines that are typed under the stage, and reports what they printed.

A line is either for etcdctl's shell (`learnetcd.stepping.prompt`), or a scene command such as `cut
1|23`. `player/types.d.ts` describes the report as `PromptState`, and `player/prompt.js` draws it.
"""

from typing import Any

from learnetcd.stepping.prompt import PromptLine
from learnetcd.stepping.prompt.tables import fit_tables
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.transcript_format import COMMAND, INPUT, with_real_ids
from learnetcd.views.controller.controller import Controller
from learnetcd.views.widgets.transcript import Transcript

MAX_LINES = 300
"""How far the browser can scroll back."""

PS1 = "$ "
"""What the shell shows while it waits for a command, rather than for a command's input."""

NOT_IN_HISTORY = ("", "^C", "^Z", "^D")


class PromptBridge:
    """The prompt of a controller's session."""

    def __init__(self, controller: Controller) -> None:
        """Begin with a prompt that is hidden until the user asks for it."""
        self._controller = controller
        self.is_open = False
        self._transcript = Transcript("", ())
        self._lines_received = 0
        self._typed_at = 0
        """The step at which the last line was typed."""
        self._history: list[str] = []
        self._completions: tuple[str, ...] = ()

    def offer_transcript(self, transcript: Transcript) -> None:
        """Run a transcript's earlier commands, and offer the rest at the prompt."""
        controller = self._controller
        self.is_open = True
        self._transcript = transcript
        for line in transcript.earlier:
            command = self.with_real_ids(line.removeprefix(INPUT))
            self._history.append(command)
            controller.prompt.run(command)
        if transcript.earlier:  # the page shows those commands already
            controller.prompt.run("clear")
        controller.stage = Stage(controller.session, self._step)

    def run(self, line: str) -> None:
        """Run a line, replacing the transcript's example IDs with the real ones."""
        line = self.with_real_ids(line)
        self._lines_received += 1
        self._typed_at = self._step
        self.is_open = True
        is_repeat = line.strip() in self._history[-1:]
        if not is_repeat and line.strip() not in NOT_IN_HISTORY:
            self._history.append(line)
        self._controller.prompt.enter(line)

    def save(self, text: str) -> None:
        """Replace the contents of the open file."""
        prompt = self._controller.prompt
        file = prompt.open_file
        if not file:
            return
        if line := file.command(text):
            prompt.enter(line)

    def run_next_command(self) -> bool:
        """Run the transcript's next command; return False if there is none to run."""
        position, _ = self._progress()
        if not self._can_run_command(position):
            return False
        self.run(self._transcript.commands[position].removeprefix(INPUT))
        return True

    def complete(self, text: str) -> None:
        """Find the completions of a partial line."""
        self._completions = self._controller.prompt.complete(text)

    def state(self) -> dict[str, Any]:
        """What the prompt shows now."""
        prompt = self._controller.prompt
        lines = prompt.lines()
        position, ids = self._progress()
        script = self._transcript.commands
        state: dict[str, Any] = {
            "is_open": self.is_open,
            "lines": [line_state(line) for line in fit_tables(lines[-MAX_LINES:])],
            "ps1": prompt.ps1,
            "history": self._history[-MAX_LINES:],
            "is_exercise": self._controller.session.full().history.check_goal is not None,
            "received": self._lines_received,
            "typed_at": self._typed_at,
            "commands": [with_real_ids(line.removeprefix(INPUT), ids) for line in script],
            "inputs": [index for index, line in enumerate(script) if line.startswith(INPUT)],
            "position": position,
            "is_next_ready": self._can_run_command(position),
            "completions": list(self._completions),
        }
        if file := prompt.open_file:
            state["open_file"] = file._asdict()
        return state

    @property
    def _step(self) -> int:
        return self._controller.session.full().history.timeline.step

    def with_real_ids(self, text: str) -> str:
        """Replace the transcript's example IDs with those that its commands have printed."""
        _, ids = self._progress()
        return with_real_ids(text, ids)

    def _progress(self) -> tuple[int, dict[str, str]]:
        """The index of the transcript's next command, and the real ID for each example ID."""
        if not self._transcript.commands:
            return 0, {}
        return self._transcript.progress(self._controller.prompt.lines_at(with_cleared=True))

    def _can_run_command(self, position: int) -> bool:
        """Whether the transcript has a next command, and it is what the prompt waits for."""
        if position >= len(self._transcript.commands):
            return False
        line = self._transcript.commands[position]
        is_reading = self._controller.prompt.ps1 != PS1
        if is_reading and COMMAND.match(line):
            # If the reader began the transaction, Enter is input for that transaction.
            return self._is_within_transaction(position)
        is_input = line.startswith(INPUT)
        return is_input == is_reading

    def _is_within_transaction(self, position: int) -> bool:
        """Whether the transcript has more input for a transaction that it has already begun."""
        for line in self._transcript.commands[position:]:
            if line.startswith(INPUT):
                return True
            if "txn" in line.split():
                return False
        return False


def line_state(line: PromptLine) -> dict[str, str]:
    """One line, as `player/prompt.js` takes it."""
    state = {"kind": line.kind, "text": line.ps1 + line.text}
    if line.label:
        state["label"] = line.label
    return state
