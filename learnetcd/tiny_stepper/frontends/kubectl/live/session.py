"""A control plane on three tiny members, and the recording of its latest requests.

    with closing(Session(folder, source)) as session:
        session.start()
        for event in session.follow(): ...

The members report only requests. A store here executes them again, with the same code, to learn the
responses.
"""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

from learnetcd.etcd.server.local.control_plane import ControlPlane
from learnetcd.etcd.server.local.processes import Output
from learnetcd.etcd.server.local.tiny_kubernetes import FLAGS, require_running
from learnetcd.etcd.server.local.tiny_members import TinyMembers
from learnetcd.tiny_judge.implementation import Implementation, load
from learnetcd.tiny_judge.recording import Command, Item, Recording
from learnetcd.tiny_judge.replay import Replay, Step
from learnetcd.tiny_stepper.frontends.kubectl.incidents import Members
from learnetcd.tiny_stepper.frontends.kubectl.live.recorder import DELAY_S, TapRecorder
from learnetcd.tiny_stepper.frontends.kubectl.recording import encode_item
from learnetcd.tiny_stepper.frontends.kubectl.replay import checkpoint

MAX_ITEM_BYTES = 4_000_000
"""About 6,000 requests."""


class Tape:
    """A recording of bounded size. When it is full, it starts again from a snapshot."""

    def __init__(self, code: Implementation, start: Recording | None = None) -> None:
        self.recording = start or Recording()
        self._size = 0
        self._members: Members | None = None
        self.reload(code)

    @property
    def store(self) -> Any:  # noqa: ANN401 (a student's class)
        """The store after the latest request."""
        return self._replay.store

    def reload(self, code: Implementation) -> None:
        """Execute the recording again, as a member with new code does its log."""
        self._replay = Replay(self.recording.snapshot, code, is_guarded=False)
        for item in self.recording.items:
            self._replay.take(item)

    def add(self, item: Item) -> Step | None:
        """Record an item, and execute it."""
        current = self._replay.command
        # Start-up is left out, or many bugs would first show in an object that no user knows.
        is_first_command = isinstance(item, Command) and current is None
        if is_first_command or self._size > MAX_ITEM_BYTES:
            self.recording = checkpoint(self._replay)
            self.recording.items += filter(None, [self._members, current])
            self._size = 0
        if isinstance(item, Members):
            self._members = item
        self.recording.items.append(item)
        self._size += len(encode_item(item))
        return self._replay.take(item)


class Session:
    """The processes, and what listens to them."""

    def __init__(
        self, folder: Path, source: Path, flags: Sequence[str] = (), output: Output = "log"
    ) -> None:
        """`flags` are for kube-apiserver."""
        with ExitStack() as stack:
            self.recorder = stack.enter_context(closing(TapRecorder(folder)))
            members = TinyMembers(source, folder, v3=True, output=output, tap=self.recorder.socket)
            self.members = stack.enter_context(closing(members))
            self.tape = Tape(load(source))
            flags = *FLAGS, *self.recorder.flags, *flags
            self.plane = ControlPlane(folder, list(members.urls.values()), flags)
            stack.callback(self.plane.stop)
            self.recorder.wrap(self.plane.kubectl)
            self.close = stack.pop_all().close

    def start(self) -> None:
        """Start everything, and wait until kube-apiserver is ready."""
        self.members.start()
        self.plane.start(lambda: require_running(self.members))
        self.plane.start_controllers()

    def follow(self, delay_s: float = DELAY_S) -> Iterator[Step | Item]:
        """Record and yield what has happened since the last call. A request comes as its step."""
        return (self.tape.add(item) or item for item in self.recorder.take(delay_s))
