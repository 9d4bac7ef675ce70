"""Three processes of a copy of the tiny edition, with requests for one key, and faults.

    async def story(cluster):
        await cluster.start("m1", "m2")
        print(await cluster.write("m1", value="red"))

    run_cluster(Path("my_etcd"), story)

The members use free ports and a temporary folder. They are killed when a run ends in any way.
Each reaches each peer through a TCP relay, because an isolated member must keep running.
"""

import json
import linecache
import re
import signal
from collections import deque
from collections.abc import Awaitable, Callable
from contextlib import closing, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from random import Random
from subprocess import Popen
from tempfile import TemporaryDirectory
from textwrap import shorten
from urllib.parse import urlencode

import trio

from learnetcd.errors import UserError
from learnetcd.etcd.server.local.local_member import LOOPBACK, port_of
from learnetcd.etcd.server.local.monitoring import follow_output
from learnetcd.etcd.server.local.network import RelayNetwork
from learnetcd.etcd.server.local.tiny_members import TinyMembers
from learnetcd_lessons.fault_test.corruption import Corruption, corrupt
from learnetcd_lessons.fault_test.history import MEMBERS, Change, History, Kind, Operation
from learnetcd_lessons.jupyter.tasks import run_tasks

KEY = "/v2/keys/list"
REQUEST_TIMEOUT_S = 2
POLL_S = 0.02
RETRY_INTERVAL_S = 0.2
STALL_TIMEOUT_S = 60
SNAPSHOT_COUNT = 30
"""A run is too short for the usual number."""
ROLE_CHANGE = re.compile(r"term (\d+): becomes (\w+)$")
KEPT_LINES = 8
"""Of a member's output, to explain its exit."""
MAX_ERROR_LENGTH = 100
FATAL_SIGNALS = (signal.SIGABRT, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV)
"""A process causes these itself. Any other signal may have come from outside."""


class StallError(UserError):
    """The cluster has stopped making progress."""


class _Interrupt(KeyboardInterrupt):
    def _render_traceback_(self) -> list[str]:
        """Have IPython show only the message."""
        return [str(self)]


def run_cluster[Result](
    program: str | Path, main: Callable[[ProcessCluster], Awaitable[Result]], *, v3: bool = False
) -> Result:
    """Call `main` with a cluster whose members have yet to be started, and return its result."""
    folder = program_folder(program)

    async def run(members: TinyMembers) -> Result:
        async with trio.open_nursery() as nursery:
            result = await main(ProcessCluster(members, nursery))
            nursery.cancel_scope.cancel()
        return result

    with (
        TemporaryDirectory(prefix="learnetcd-") as data,
        closing(
            TinyMembers(
                folder,
                Path(data),
                v3=v3,
                relayed=True,
                output="pipe",
                snapshot_count=SNAPSHOT_COUNT,
            )
        ) as members,
    ):
        try:
            return run_tasks(run, members)
        except KeyboardInterrupt:
            raise _Interrupt("Interrupted. The members have been stopped.") from None


def program_folder(program: object) -> Path:
    """Return a program's absolute path, or raise `UserError` if it is not one."""
    if not (isinstance(program, str | Path) and Path(program, "__main__.py").is_file()):
        raise UserError(f"Expected a program's folder, such as lesson.my_etcd(), got {program!r}.")
    return Path(program).resolve()


async def until(condition: Callable[[], object], what: str = "") -> None:
    """Wait until a condition holds, or raise a `StallError` that says `what` it waited for."""
    with trio.move_on_after(STALL_TIMEOUT_S):
        while not condition():  # noqa: ASYNC110 (the condition can be anything)
            await trio.sleep(POLL_S)
        return
    raise StallError(f"Waited {STALL_TIMEOUT_S} s for {what or _source_of(condition)}.")


def _source_of(condition: Callable[[], object]) -> str:
    code = getattr(condition, "__code__", None)
    if code and (line := linecache.getline(code.co_filename, code.co_firstlineno).strip()):
        return f"`{line}`"
    return "a condition"


class ProcessCluster:
    """The members m1, m2 and m3. All that happens to them is recorded in `history`."""

    def __init__(self, members: TinyMembers, nursery: trio.Nursery) -> None:
        self.history = History()
        self._members = members
        self._running = members.processes.running
        self._nursery = nursery
        self._began = trio.current_time()
        self._starting: set[str] = set()
        self._isolated: set[str] = set()
        self._corruptions: dict[str, tuple[Corruption, Change]] = {}
        self._network = RelayNetwork(members.advertised, Random())
        for (sender, receiver), link in self._network.links.items():
            link.on_delivery = partial(self._record_snapshot, sender, receiver)
        for name, url in members.advertised.items():
            nursery.start_soon(self._network.relay, name, url, members.peer_urls[name])

    def now(self) -> float:
        """The seconds since the run began."""
        return trio.current_time() - self._began

    def url(self, member: str) -> str:
        """A member's URL for clients."""
        _check_members(member)
        return self._members.urls[member]

    def roles(self) -> list[str]:
        """The latest leader, followed by the other two members."""
        leader = self.history.leader
        return [leader, *(member for member in MEMBERS if member != leader)]

    # Requests

    async def read(self, member: str, **options: object) -> Operation:
        """GET the key."""
        return await self._request("read", "GET", member, options)

    async def write(self, member: str, **options: object) -> Operation:
        """PUT the key."""
        return await self._request("write", "PUT", member, options)

    async def watch(self, member: str, **options: object) -> Operation:
        """Wait for a change to the key."""
        return await self._request("watch", "GET", member, {"wait": "true", **options})

    async def retry(
        self, request: Callable[..., Awaitable[Operation]], member: str, **options: object
    ) -> str:
        """Repeat `read` or `write` until it succeeds, and return the key's value."""
        deadline = self.now() + STALL_TIMEOUT_S
        while not (operation := await request(member, **options)).ok:
            if member not in self._running:
                raise StallError(f"{member} is not running.")
            if self.now() > deadline:
                raise StallError(
                    f"No {operation.kind} at {member} has succeeded in {STALL_TIMEOUT_S} s. "
                    f"The last one got {operation.response}."
                )
            await trio.sleep(RETRY_INTERVAL_S)
        return " ".join(operation.names)

    async def _request(
        self, kind: Kind, method: str, member: str, options: dict[str, object]
    ) -> Operation:
        url = self.url(member)
        start = self.now()
        status = None
        value = error = ""
        no_response = suppress(OSError, trio.BrokenResourceError, ValueError)
        with trio.move_on_after(REQUEST_TIMEOUT_S), no_response:
            status, value, error = await _send_request(url, method, options)
        operation = Operation(
            kind, member, start, self.now(), status, value.split(), options, error
        )
        if kind == "write" and operation.ok:  # it has promised this, whatever it echoes
            operation = replace(operation, names=str(options.get("value", "")).split())
        self.history.operations.append(operation)
        return operation

    # Faults

    def announce(self, name: str) -> None:
        """Print that a fault begins, and mark it in the picture."""
        title = f"{len(self.history.faults) + 1}. {name.replace('_', ' ')}"
        self.history.faults.append((self.now(), title))
        print(f"{self.now():3.0f} s {len(self.history.ok('write')):4} writes   {title}", flush=True)

    def isolate(self, member: str) -> None:
        """Cut a member off from its peers. Clients can still reach it."""
        _check_members(member)
        self._isolated.add(member)
        self._network.isolate(member)
        self._record(member, "isolated")

    def heal(self) -> None:
        """End the partition."""
        for member in self._isolated:
            self._record(member, "healed")
        self._isolated.clear()
        self._network.heal()

    async def kill(self, *members: str) -> None:
        """End the members' processes at once, as `kill -9` does."""
        _check_members(*members)
        killed = [member for member in dict.fromkeys(members) if member in self._running]
        for member in killed:
            self._record(member, "killed")
        self._members.processes.kill(*killed)
        await trio.lowlevel.checkpoint()

    def flip_bit(self, member: str) -> None:
        """Corrupt a member's WAL, unless it is already corrupt."""
        _check_members(member)
        self._forget_overwritten_corruption(member)
        if member in self._corruptions:
            return
        wal = self._members.data / member / "tiny.wal"
        if not wal.exists() or not wal.stat().st_size:
            raise StallError(f"{member} has no record in {wal.name} to corrupt.")
        self._corruptions[member] = corrupt(wal), self._record(member, "corrupted")

    def _forget_overwritten_corruption(self, member: str) -> None:
        """A member cannot be blamed for accepting a file that is intact again."""
        if member not in self._corruptions:
            return
        corruption, change = self._corruptions[member]
        if not corruption.is_on_disk():
            del self._corruptions[member]
            changes = self.history.changes
            changes[changes.index(change)] = replace(change, kind="overwritten")

    # Processes

    async def start(self, *members: str) -> None:
        """Start those that are down, and wait until each serves clients or has exited."""
        _check_members(*members)
        for member in set(members) - self._running.keys() - self._starting:
            self._forget_overwritten_corruption(member)
            self._starting.add(member)
            self._members.start(member)
            self._nursery.start_soon(self._follow, member, self._running[member])
        await until(lambda: not self._starting, f"{', '.join(members)} to start")

    async def _follow(self, member: str, process: Popen[bytes]) -> None:
        """Record the changes that a member prints, and its exit."""
        other_lines: deque[str] = deque(maxlen=KEPT_LINES)

        def on_line(line: str) -> None:
            if change := ROLE_CHANGE.search(line):
                term, role = change.groups()
                self._record(member, role, int(term))
            elif "serves clients" in line:
                self._starting.discard(member)
                self._corruptions.pop(member, None)
                self._record(member, "started")
            else:
                other_lines.append(line)

        status = await follow_output(process, on_line)
        if self._running.get(member) is process:  # we did not kill it
            del self._running[member]
            self._record_exit(member, status, "\n".join(other_lines))
            self._starting.discard(member)

    def _record_exit(self, member: str, status: int, output: str) -> None:
        """An exit is a crash, unless it has an outside cause or rejects a corrupt WAL."""
        what = "has exited"
        was_signaled = status < 0 and -status not in FATAL_SIGNALS
        if was_signaled or "can't listen" in output:
            self._record(member, "exited")
        elif member in self._starting and member in self._corruptions:
            what = "refuses to start, as it should"
            self._record(member, "rejected")
            self._record(member, "exited")
        else:
            self._record(member, "crashed")
        for folder in self._members.data, self._members.source.parent:
            output = output.replace(f"{folder}/", "")
        print(f"{member} {what}:\n{output or f'status {status}'}", flush=True)

    def _record_snapshot(self, sender: str, receiver: str, chunk: bytes) -> None:
        # If its sender is down, a partition has delayed it, and it is outdated.
        if b"InstallSnapshot" in chunk and sender in self._running:
            self._record(receiver, "snapshot")

    def _record(self, member: str, kind: str, term: int = 0) -> Change:
        change = Change(self.now(), member, kind, term)
        self.history.changes.append(change)
        return change


def _check_members(*members: str) -> None:
    for member in members:
        if member not in MEMBERS:
            raise UserError(f"Expected one of the members {', '.join(MEMBERS)}, got {member!r}.")


async def _send_request(url: str, method: str, options: dict[str, object]) -> tuple[int, str, str]:
    """Return the response's status, value and error. Raise `ValueError` if it is cut short."""
    async with await trio.open_tcp_stream(LOOPBACK, port_of(url)) as stream:
        # In HTTP/1.0, the response is everything up to the end of the connection.
        await stream.send_all(f"{method} {KEY}?{urlencode(options)} HTTP/1.0\r\n\r\n".encode())
        response = b"".join([data async for data in stream])
    head, body = response.split(b"\r\n\r\n")
    _, status, *_ = head.split()
    fields = json.loads(body)
    error = ": ".join(str(fields[name]) for name in ("message", "cause") if name in fields)
    return int(status), fields.get("node", {}).get("value") or "", shorten(error, MAX_ERROR_LENGTH)
