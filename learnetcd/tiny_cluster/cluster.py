"""`TinyCluster`: the tiny edition as Python objects, with the names that `Cluster` has."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import TypeVar

from learnetcd.cluster import arguments, notebook
from learnetcd.errors import (
    OutcomeUnknownError,
    RequestRejectedError,
    TimeLimitError,
    UserError,
    unknown_name_error,
)
from learnetcd.stage.drawing import command_text
from learnetcd.stage.run import Verb
from learnetcd.tiny_cluster.client import Response
from learnetcd.tiny_cluster.handles import TinyMember, TinyMessage
from learnetcd.tiny_cluster.machine import NAMES
from learnetcd.tiny_cluster.moment import Command
from learnetcd.tiny_cluster.run import TinyRun, title_of
from learnetcd.tiny_cluster.sources import read_sources
from learnetcd.tiny_cluster.world import Hook

LIMIT_MS = 20_000
MAX_STEPS = 1000
"""How long, and for how many steps, a call waits for a leader or a response."""
MAX_PRINTED_ENTRIES = 6

Function = TypeVar("Function", bound=Hook)


class TinyCluster:
    """Three members of the tiny edition, which run one step at a time.

        cluster = TinyCluster(seed=1)
        cluster.put("x", "1")
        cluster.leader.crash()
        assert cluster.get("x") == "1"

    In a notebook, it is displayed in the player, with the code that ran in each step.
    """

    def __init__(
        self,
        folder: str | Path | None = None,
        *,
        seed: int = 1,
        raft: type | None = None,
        member: type | None = None,
    ) -> None:
        """Start the tiny edition, or a copy of its folder.

        The classes `raft` and `member` replace its `Raft` and its `Member`. The same seed and the
        same calls give the same run.
        """
        if not isinstance(folder, str | Path | None):
            raise UserError(f"Expected a folder, but got {folder!r}. Pass a class as `raft=`.")
        sources = read_sources(folder, raft, member)
        seed = arguments.whole_number("seed", seed)
        self._run = TinyRun(sources, seed, title_of(folder, raft or member))
        self._hooks: list[tuple[notebook.Cell | None, Hook]] = []
        self._report_failures()

    @property
    def members(self) -> list[TinyMember]:
        """S1, S2 and S3."""
        return [TinyMember(self, name) for name in NAMES]

    @property
    def leader(self) -> TinyMember | None:
        """The running leader with the highest term, or None."""
        name = self._run.moment.leader
        return self[name] if name else None

    @property
    def followers(self) -> list[TinyMember]:
        """The running members whose role is `follower`."""
        return [member for member in self.members if member.role == "follower"]

    @property
    def messages(self) -> list[TinyMessage]:
        """The messages in flight, in order of arrival, except for idle heartbeats."""
        return [TinyMessage(self, message) for message in self._run.moment.beat.after.messages]

    def __getitem__(self, name: TinyMember | str) -> TinyMember:
        """Return a member by its name."""
        if str(name) not in NAMES:
            raise unknown_name_error("member", str(name), NAMES)
        return TinyMember(self, str(name))

    def on(self, hook: Function) -> Function:
        """Call the tiny edition's trace hook, `hook(member, verb, subject)`, in every new step.

        Running a notebook's cell again replaces the hooks that it added before.
        """
        if isinstance(hook, type) or not callable(hook):
            raise UserError(f"Expected a function of (member, verb, subject), but got {hook!r}.")
        cell = notebook.running_cell()
        if cell and cell.id:
            self._hooks = [
                (other, earlier)
                for other, earlier in self._hooks
                if other == cell or not other or other.id != cell.id
            ]
        self._hooks.append((cell, hook))
        self._run.hooks = [function for _, function in self._hooks]
        return hook

    def step(self) -> str:
        """Run until something other than an idle heartbeat happens, and return its caption."""
        self._perform(Command("next"))
        return self._run.moment.beat.caption

    def back(self, steps: int = 1) -> None:
        """Undo some steps. Each fault and each request is a step too. No hook is called."""
        self._run.seek(self._run.number - arguments.whole_number("steps", steps))

    def put(self, key: str, value: str, *, wait: bool = True) -> int | None:
        """Write a key at the leader, and return the store's new index.

        With `wait=False`, only send the request.
        """
        response = self._request(key, arguments.text("A value", value), wait=wait)
        return response.index if wait else None

    def get(self, key: str) -> str | None:
        """Read a key through the leader's log, and return its value or None."""
        return self._request(key, None, wait=True).value

    def partition(self, *groups: Iterable[TinyMember | str] | TinyMember | str) -> None:
        """Split the network into groups. Omitted members form another group."""
        sides = []
        for group in groups:
            members = [group] if isinstance(group, TinyMember | str) else group
            sides.append(tuple(self[member].name for member in members))
        names = [name for side in sides for name in side]
        if not names or len(names) != len(set(names)):
            raise UserError(
                'Expected groups without a common member, such as ["S1"], ["S2", "S3"].'
            )
        self._perform(Command("partition", groups=tuple(sides)))

    def heal(self) -> None:
        """End the partition."""
        self._perform(Command("heal"))

    def _request(self, key: str, value: str | None, *, wait: bool) -> Response:
        if not arguments.text("A key", key):
            raise UserError("Expected a key, such as 'x', but got an empty string.")
        if self.leader is None:  # let the election finish, so that its steps come first
            self._run_until(self._is_settled, "No leader was elected")
        verb: Verb = "get" if value is None else "put"
        self._perform(Command(verb, str(self.leader), key=key, value=value))
        if wait:
            self._run_until(lambda: self._response.state != "waiting", "No response arrived")
        if self._response.state == "unknown":
            raise OutcomeUnknownError(f"{verb} {key}: {self._response.text}.")
        if self._response.state == "failed":
            raise RequestRejectedError(f"{verb} {key}: {self._response.text}.")
        return self._response

    def _is_settled(self) -> bool:
        return self.leader is not None and self._run.moment.is_quiet

    @property
    def _response(self) -> Response:
        return self._run.moment.responses[-1]

    def _run_until(self, condition: Callable[[], bool], problem: str) -> None:
        deadline_ms = self._run.moment.beat.after.now_ms + LIMIT_MS
        for _ in range(MAX_STEPS):
            if condition():
                return
            if all(member.role == "down" for member in self.members):
                raise TimeLimitError(f"{problem}, because no member is running.")
            if self._run.moment.beat.after.now_ms >= deadline_ms:
                raise TimeLimitError(f"{problem} within {LIMIT_MS // 1000} s.")
            self.step()
        raise TimeLimitError(f"{problem} within {MAX_STEPS} steps.")

    def _perform(self, command: Command) -> None:
        self._run.perform(command)
        self._report_failures()

    def _report_failures(self) -> None:
        """A member's error is not raised, because the others keep running."""
        beat = self._run.moment.beat
        if beat.kind == "stop":
            print(beat.caption, beat.why, sep="\n", file=sys.stderr)

    def __repr__(self) -> str:
        moment = self._run.moment
        lines = []
        for state in moment.states.values():
            entries = state.log.entries[-MAX_PRINTED_ENTRIES:]
            log = ", ".join(command_text(entry.command) for entry in entries)
            if len(entries) < state.log.snapshot.index + len(state.log.entries):
                log = f"…, {log}".removesuffix(", ")
            lines.append(f"{state.name}  {state.role:9}  term {state.term}  [{log}]")
        lines += [f"{name} has stopped: {failure}" for name, failure in moment.failures.items()]
        return "\n".join([*lines, moment.beat.after.violation]).rstrip()

    def _ipython_display_(self) -> None:
        if not hasattr(notebook.running_shell(), "kernel"):
            print(self)
            return
        from learnetcd.widgets.display import display_run  # lazy: only notebooks need it

        display_run(self._run, self.__repr__)
