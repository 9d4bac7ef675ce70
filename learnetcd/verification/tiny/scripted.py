"""Three tiny members that move only when a script says so, as in `deliver S1 S2`.

Unlike in the harness, all of the tiny edition runs: its HTTP handler serves the client, and its WAL
syncs real files. The script decides when time passes, a message arrives or a write completes.
"""

import os
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from importlib import import_module
from itertools import count
from pathlib import Path
from random import Random
from types import SimpleNamespace
from typing import Any

import trio
from trio.testing import memory_stream_pair, wait_all_tasks_blocked

from learnetcd import stage
from learnetcd.code_view import Call
from learnetcd.tiny.member import Member, Tick
from learnetcd.tiny.raft import Message
from learnetcd.verification.tiny import editions

NAMES = ("S1", "S2", "S3")
SNAPSHOT_COUNT = 5


class ScriptedCluster:
    """A cluster whose public coroutines are a script's actions. trio's clock must stand still."""

    connection: trio.abc.Stream
    """The client's end of the connection that the last `put` opened."""

    def __init__(
        self, directory: Path, seed: int, nursery: trio.Nursery, calls: list[Call]
    ) -> None:
        self.directory = directory
        self.seed = seed
        self.nursery = nursery
        self.all_calls = calls
        """The tracer's list, which `calls` divides among the members."""
        self.calls: dict[str, list[Call]] = {name: [] for name in NAMES}
        self.code: Any = self._load_code()
        """A private copy of the modules `member`, `wal` and `server`."""
        self.members: dict[str, Member] = {}
        self.running: dict[str, trio.Nursery] = {}
        self.writes: dict[str, trio.Event] = {}
        """By member: the write to its WAL that waits for `sync`."""
        self.synced_index = dict.fromkeys(NAMES, 0)
        self.messages: dict[int, Message] = {}
        """The messages in flight, by number."""
        self.numbers = count()
        self.cut_links: list[set[str]] = []
        self.clients: list[stage.Client] = []
        self.now_ms = 0
        self.active = ""
        """The member that runs at the moment, and so calls `_write`. No two run at once."""

    def _load_code(self) -> SimpleNamespace:
        """Import a copy of the tiny edition, and patch it so that the script controls its disk."""
        package = editions.load(editions.FOLDER).member.__package__
        code = SimpleNamespace(
            member=import_module(f"{package}.member"),
            wal=import_module(f"{package}.wal"),
            server=import_module(f"{package}.server"),
        )
        code.member.SNAPSHOT_COUNT = SNAPSHOT_COUNT
        # The WAL writes with `trio.to_thread.run_sync`. Our replacement waits for `sync`.
        code.wal.trio = SimpleNamespace(to_thread=SimpleNamespace(run_sync=self._write))
        return code

    async def start(self, name: str) -> None:
        """Start a member from its data directory."""

        async def run() -> None:
            peers = sorted({*NAMES} - {name})
            wal = self.code.wal.Wal(self.directory / name)
            random = Random(f"{self.seed} {name}")
            try:
                member = self.code.member.Member(name, peers, wal, self._send, _ignore, random)
                self.members[name] = member
                async with trio.open_nursery() as nursery:
                    self.running[name] = nursery
                    await member.run()
            finally:
                os.close(wal.directory)  # as the end of its process would

        self.nursery.start_soon(run)
        await self._run_until_blocked(name)

    async def crash(self, name: str) -> None:
        """Cut a member's power."""
        self.running.pop(name).cancel_scope.cancel()
        await self._run_until_blocked(name)

    async def tick(self) -> None:
        """Let one heartbeat interval pass."""
        self.now_ms += round(1000 * self.code.member.TICK_SECONDS)
        for name in sorted(self.running):
            await self._feed(name, self.code.member.Tick())

    async def timeout(self, name: str) -> None:
        """Let time pass until a member starts an election. It must be the first to do so."""
        while not self.writes:  # an election begins by saving the new term and vote
            await self.tick()
        assert [*self.writes] == [name], f"the seed lets {[*self.writes]} time out, not {name}"

    async def sync(self, name: str) -> None:
        """Let a member's pending write reach its disk."""
        self.synced_index[name] = self.members[name].raft.log.last.index
        self.writes.pop(name).set()
        await self._run_until_blocked(name)

    async def deliver(self, sender: str, receiver: str) -> None:
        """Deliver the messages that are on a link."""
        for number, message in list(self.messages.items()):
            if (message.sender, message.receiver) == (sender, receiver):
                del self.messages[number]
                await self._feed(receiver, message)

    async def cut(self, *names: str) -> None:
        """Cut the link between two members."""
        self.cut_links.append({*names})

    async def heal(self) -> None:
        """Repair all links."""
        self.cut_links.clear()

    async def put(self, name: str, assignment: str) -> None:
        """Send a member the HTTP request for a write such as `x=1`."""
        key, value = assignment.split("=")
        body = f"value={value}"
        head = f"PUT /v2/keys/{key} HTTP/1.1\r\nHost: {name}\r\nContent-Length: {len(body)}"
        self.connection, far_end = memory_stream_pair()
        await self.connection.send_all(f"{head}\r\n\r\n{body}".encode())
        handler = partial(self.code.server.handle_client, self.members[name], "")
        self.running[name].start_soon(self.code.server.serve_connection, handler, far_end)
        client_id = next(self.numbers)
        member = NAMES.index(name) + 1
        self.clients = [
            stage.Client(client_id, member, f"put {assignment}", "waiting", response="")
        ]
        await self._run_until_blocked(name)

    async def respond(self) -> None:
        """Let the client read its response."""
        response = await self.connection.receive_some()
        status_line, _, _ = response.partition(b"\r\n")
        _, status = status_line.decode().split(" ", 1)
        self.clients = [replace(self.clients[0], state="ok", response=status)]

    async def settle(self) -> None:
        """Sync and deliver until nothing is left to do."""
        while self.writes or self.messages:
            for name in sorted(self.writes):
                await self.sync(name)
            for message in list(self.messages.values()):
                await self.deliver(message.sender, message.receiver)

    async def _feed(self, name: str, item: Tick | Message) -> None:
        self.running[name].start_soon(self.members[name].inbox.send, item)
        await self._run_until_blocked(name)

    async def _run_until_blocked(self, name: str) -> None:
        """Let a member's tasks run, and attribute the traced calls to it."""
        self.active = name
        earlier_calls = len(self.all_calls)
        await wait_all_tasks_blocked()
        self.calls[name] += self.all_calls[earlier_calls:]

    def _send(self, message: Message) -> None:
        ends = {message.sender, message.receiver}
        if message.receiver in self.running and ends not in self.cut_links:
            self.messages[next(self.numbers)] = message

    async def _write(self, write: Callable[[bytes], None], data: bytes) -> None:
        """Stands in for trio's worker thread."""
        may_write = trio.Event()
        self.writes[self.active] = may_write
        await may_write.wait()
        write(data)


def _ignore(*_: object) -> None:
    """A trace hook that does nothing."""
