"""The exchanges of a whole program: an operator starts and stops members, and sends requests.

`operators.toml` has the scripts. Each member runs `__main__.py` as a task, with a temporary data
directory, and with connections in memory. Signals and real sockets are left out.
"""

# ruff: noqa: ANN401, ASYNC240 (a copy's modules, and a clock that must not jump during I/O)

import io
import json
import os
import re
import shutil
import tomllib
from collections.abc import Awaitable, Callable
from contextlib import ExitStack, chdir, redirect_stderr, redirect_stdout, suppress
from contextvars import ContextVar
from functools import partial
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

import trio
from trio.testing import memory_stream_pair

from learnetcd.checks.tiny.cluster import Cluster

SCRIPTS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
START_S = 3
PATIENCE_S = 8
FAILS = "it stops with an error"
FIELDS = """
    errorCode action node prevNode nodes key value dir ttl createdIndex modifiedIndex
    members name peerURLs clientURLs state etcdserver header revision
"""
"""What is compared of a response. A copy may add fields, and reword errors."""
_cleanup: ContextVar[ExitStack] = ContextVar("cleanup")


class Operator:
    """Runs a script's lines on one copy, and says what becomes of each."""

    def __init__(self, cluster: Cluster, nursery: trio.Nursery) -> None:
        self.module: Callable[[str], Any] = cluster.edition.module
        self.nursery = nursery
        self.random = Random(1)
        self.ports: dict[int, Callable[[trio.abc.Stream], None]] = {}
        self.processes: dict[str, trio.CancelScope] = {}
        self.outcomes: dict[str, str] = {}
        self.ids: dict[str, str] = {}
        """Each member's ID, by its name, as the latest `GET /v2/members` has listed it."""

    async def perform(self, line: str) -> str:
        """Do what a line says."""
        match line.split():
            case ["start", *words]:
                flags = [word for word in words if not word.startswith("ETCD_")]
                variables = dict(word.split("=", 1) for word in words if word not in flags)
                with patch.dict(os.environ, variables):
                    self.nursery.start_soon(self.run_program, line, flags)
                    await trio.sleep(START_S)
                return self.outcomes[line]
            case ["stop", *names]:
                for name in names or list(self.processes):
                    self.processes.get(name, trio.CancelScope()).cancel()
                await trio.sleep(0.1)
            case ["wipe", path]:
                shutil.rmtree(path, ignore_errors=True)
            case ["wait", seconds]:
                await trio.sleep(int(seconds))
            case ["mode", path]:
                exists = os.path.exists(path)
                return f"mode {os.stat(path).st_mode & 0o777:o}" if exists else "no such file"
            case [port, method, target, *body]:
                return await self.request(int(port), method, target, " ".join(body))
        ports = " ".join(str(port) for port in sorted(self.ports))
        return f"the open ports are {ports or 'none'}"

    async def run_program(self, line: str, flags: list[str]) -> None:
        """Do what `python -m` does, but in a task."""
        self.outcomes[line] = "it runs"
        try:
            with patch.object(self.module("process.launcher"), "run") as run:
                self.module("__main__").main(flags, "tiny")
            if run.called:
                task, options = run.call_args.args
                with ExitStack() as cleanup, trio.CancelScope() as scope:
                    _cleanup.set(cleanup)
                    self.processes[options.name or "all"] = scope
                    await task(options)
            self.outcomes[line] = "it exits"
        except* OSError, SystemExit, self.module("wal").WalError:
            self.outcomes[line] = FAILS

    async def request(self, port: int, method: str, target: str, body: str) -> str:
        """Send a request. A backup is saved, and `$m1` stands for that member's ID."""
        for name, id_ in self.ids.items():
            target = target.replace(f"${name}", id_)
        head = f"{method} {target} HTTP/1.1\r\nHost: m\r\nConnection: close\r\n"
        if body.startswith("{"):
            head += "Content-Type: application/json\r\n"
        data = b""
        with suppress(OSError, trio.BrokenResourceError), trio.move_on_after(PATIENCE_S):
            async with await self.connect("", port) as stream:
                await stream.send_all(f"{head}Content-Length: {len(body)}\r\n\r\n{body}".encode())
                async for chunk in stream:
                    data += chunk
        text = data.decode()
        content = text[text.find("{") : text.rfind("}") + 1] or "{}"
        if target == "/backup":
            Path("backup").write_text(content, "utf-8")
            Path("damaged").write_text(content.replace("/x", "/y"), "utf-8")
        fields = json.loads(content, object_hook=self._compared_fields)
        headers = re.findall(r"(?im)^(?:x-etcd-index|allow): [^\r]*", text)
        parts = [text[9:12] or "no response", *headers, json.dumps(fields) if fields else ""]
        return ", ".join(filter(None, parts))

    def _compared_fields(self, fields: dict[str, Any]) -> dict[str, Any]:
        if fields.get("name"):
            self.ids[fields["name"]] = fields["id"]
        fields.get("members", []).sort(key=str)  # their IDs depend on the log
        return {name: value for name, value in fields.items() if name in FIELDS.split()}

    # What replaces the operating system

    async def connect(self, _host: str, port: int) -> trio.abc.Stream:
        """Connect to a member's port."""
        if port not in self.ports:
            raise ConnectionRefusedError
        client, server = memory_stream_pair()
        self.ports[port](server)
        return client

    async def serve(self, handler: Callable[..., Awaitable[None]], port: int) -> None:
        """Accept connections until cancelled."""

        async def handle(stream: trio.abc.Stream) -> None:
            async with stream:
                await handler(stream)

        async with trio.open_nursery() as nursery:
            self.ports[port] = lambda stream: nursery.start_soon(handle, stream)
            try:
                await trio.sleep_forever()
            finally:
                self.ports.pop(port, None)

    def patches(self) -> list[Any]:
        """Everything that would be slow or random, or would outlast the script."""
        open_wal = self.module("process.files").Wal
        clock = SimpleNamespace(time=lambda: 1e9 + trio.current_time())

        def open_until_exit(directory: Path) -> Any:
            wal = open_wal(directory)
            once = _cleanup.get().enter_context(ExitStack())  # the program may close it first
            once.callback(wal.close)
            wal.close = once.close
            return wal

        async def listen(port: int, **_: object) -> int:
            return port

        async def run_here(function: Callable[..., object], *args: object) -> object:
            return function(*args)

        async def run_process(command: list[str], check: bool = True) -> None:
            line = " ".join(command)
            await self.run_program(line, command[3:])
            if check and self.outcomes[line] == FAILS:
                raise ChildProcessError(line)

        return [
            patch.multiple(trio, open_tcp_stream=self.connect, open_tcp_listeners=listen),
            patch.multiple(trio, serve_listeners=self.serve, run_process=run_process),
            patch("trio.to_thread.run_sync", run_here),
            patch("os.fsync", lambda _: None),
            patch.dict(os.environ, clear=True),
            patch.object(self.module("process.files"), "Wal", open_until_exit),
            patch.object(self.module("process.ports"), "raise_file_limit", lambda: 1024),
            patch.object(self.module("__main__"), "Random", lambda: Random(self.random.random())),
            patch.object(self.module("v2.keys"), "time", clock),
            patch.object(self.module("v2.formats"), "time", clock),
            redirect_stdout(io.StringIO()),
            redirect_stderr(io.StringIO()),
        ]


async def _play(script: str, cluster: Cluster) -> str:
    """For each line of a script, a sentence about it, a tab, and its outcome."""
    lines = []
    with ExitStack() as stack:
        stack.callback(os.umask, os.umask(0o022))
        stack.enter_context(chdir(stack.enter_context(TemporaryDirectory())))
        async with trio.open_nursery() as nursery:
            operator = Operator(cluster, nursery)
            for each in operator.patches():
                stack.enter_context(each)
            for line in script.strip().splitlines():
                action, _, remark = line.replace("@", "http://127.0.0.1:").partition("  # ")
                outcome = await operator.perform(action)
                lines.append(f"{remark or _describe(action)}\t{outcome}")
            nursery.cancel_scope.cancel()
    return "\n".join(lines)


def _describe(action: str) -> str:
    port, _, request = action.partition(" ")
    return f"One request is `{request}`." if port.isdigit() else f"One step is `{action}`."


def exchanges(group: str) -> dict[str, Callable[[Cluster], Awaitable[str]]]:
    """The scripts of one table."""
    return {action: partial(_play, script) for action, script in SCRIPTS[group].items()}
