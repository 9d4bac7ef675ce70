"""Run a learner's commands, which start real processes and modify real files.

    learnetcd serve --name m1 ...       starts a server in the background
    learnetcd ctl member remove $m3     is sent to the first server; $m3 is the ID of member m3
    etcdctl put x 1                     the same with the v3 API; `learnetcd ctl` executes it
    etcdctl defrag --endpoints=URL      is sent to another of the exercise's servers
    curl URL | grep WORD | head         shows a page of a running server, such as /metrics
    learnetcd certs pki --check         works on certificates
    stop m1                             stops a server
    cp, mv, rm                          operate on the files, which `*` can match

    with Servers(text) as servers:
        servers.request(0, "/v2/members")  the first server's response

Everything happens in a temporary folder, and the ports in the text are replaced with free ones to
avoid conflicts with other programs. All processes are stopped at the end of the `with` block, even
after an error.

Left out: a shell, apart from the syntax in `shell_text`. Other pipes are ordinary words.
"""

import json
import os
import shlex
import subprocess
import sys
import time
from base64 import b64decode
from collections.abc import Callable, Sequence
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass
from glob import glob
from http.client import HTTPException
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from urllib.error import HTTPError

from learnetcd.errors import UserError
from learnetcd.etcd.server.local.member_requests import DIRECT_OPENER, fetch, post_v3, v2_request
from learnetcd.etcd.server.local.processes import Processes, stop_process
from learnetcd.etcd.server.options.setting_sources import from_command_line
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.recovery import RecoveredState, recover
from learnetcd.util.platforms import require_unix
from learnetcd_lessons.checks import server_commands
from learnetcd_lessons.checks.server_state import (
    OldData,
    Server,
    explain_outage,
    lost_quorum,
    port_of,
    urls_in,
)

TIMEOUT_S = 40
"""How long to wait for the servers to agree. On an idle machine, they take three seconds."""
DIAGNOSIS_INTERVAL_S = 2
"""How often to read the data directories of servers that do not respond."""
NOT_READY = ("no leader", "not capable", "etcdserver: unhealthy cluster", "in sync with leader")
"""Excerpts of the errors that go away once the cluster is ready."""
TIMED_OUT = ("did not respond within", "did not finish within", "timed out", "deadline exceeded")
"""Excerpts of the errors that a busy machine can cause."""
OFFLINE = (["backup"], ["restore"], ["snapshot", "restore"], ["snapshot", "status"])
"""The client commands that work on files, without a server."""
COMMAND = "the last command"
"""The name of a process that is not a server."""
MAX_OUTPUT_CHARS = 2_000
"""How many characters of one command's output are shown."""


@dataclass(frozen=True, slots=True)
class _Result:
    """The result of one command. It succeeded unless there is an `error`."""

    error: str = ""
    output: str = ""


class SetupError(UserError):
    """One of the exercise's own commands has failed, which says nothing about the learner's."""


class Servers:
    """The processes and files of some commands, until the end of a `with` block.

    In the queries, `number` is a server's index in `running`.
    """

    def __init__(
        self,
        text: str,
        before: str = "",
        corrupt_files: Callable[[Path], None] | None = None,
        prepare: Callable[[Servers], None] | None = None,
        must_keep_quorum: bool = False,
    ) -> None:
        """Parse the commands.

        `before` holds the exercise's setup commands, and `corrupt_files` corrupts the resulting
        files. `prepare` may then use the running servers. With `must_keep_quorum`, a command
        that loses the quorum is an error, even if a later one would bring it back.
        """
        require_unix("Running real members")
        self._ports = server_commands.PortMapping()
        self._before, self._commands = server_commands.parse_commands(self._ports, before, text)
        self._corrupt_files = corrupt_files
        self._prepare = prepare
        self._must_keep_quorum = must_keep_quorum
        self._cleanup = ExitStack()
        self._client_ports: dict[str, Server] = {}
        """For each client port, the last server that was started on it."""
        self.running: list[Server] = []
        """In the order in which they were started."""
        self.folder = Path()
        self.error = ""
        """The error message of the first command that failed."""
        self.warning = ""
        """About a command that destroyed the only copy of the data. It changes no verdict."""
        self._old_data: OldData | None = None
        self.transcript = ""
        """What the learner's commands printed."""
        self.notes: dict[str, Any] = {}
        """What `prepare` records for the exercise's check."""

    def __enter__(self) -> Servers:
        """Execute the commands, stopping at the first failure."""
        with ExitStack() as stack:
            self.folder = Path(stack.enter_context(TemporaryDirectory(prefix="learnetcd-")))
            logs = stack.enter_context(TemporaryDirectory(prefix="learnetcd-logs-"))
            self._processes = stack.enter_context(closing(Processes(Path(logs))))
            self._set_up()
            self._run_learner_commands()
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        """Stop all servers, then remove the folder."""
        self._cleanup.close()

    # -- queries for an exercise's check ------------------------------------------------------

    def request(self, number: int, path: str, value: str | None = None) -> dict[str, object]:
        """GET a path from a server, or set a key; raise `OSError` if there is no response."""
        return request_json(self.running[number].url + path, value)

    def v3_put(self, number: int, key: str, value: str) -> None:
        """Write a v3 key through one server; raise `OSError` if that fails."""
        self._call_v3(number, "kv/put", key=key.encode(), value=value.encode())

    def v3_value(self, number: int, key: str, serializable: bool = True) -> str | None:
        """Read a v3 key, by default from one server's own store; raise `OSError` if that fails."""
        response = self._call_v3(number, "kv/range", key=key.encode(), serializable=serializable)
        kvs = response.get("kvs", ())
        return b64decode(kvs[0].get("value", "")).decode(errors="replace") if kvs else None

    def _call_v3(self, number: int, method: str, **fields: object) -> dict[str, Any]:
        response = post_v3(self.running[number].url, method, **fields)
        if "error" in response:
            raise OSError(response["error"])
        return response

    def members(self, number: int = 0) -> list[dict[str, Any]]:
        """The members, as a server lists them."""
        members = self.request(number, "/v2/members")["members"]
        assert isinstance(members, list), "a list of members"
        return members

    def ctl(self, *args: str, api: int = 2) -> tuple[int, str]:
        """Run a `learnetcd ctl` command, and return its exit code and output."""
        try:
            return self._run_learnetcd(["ctl", *args], api)
        except subprocess.TimeoutExpired:
            return 1, _timeout_message()

    def wait(self, check: Callable[[], str], timeout_s: float = TIMEOUT_S) -> str:
        """Run `check` once all servers respond, and return its complaint or why they did not."""
        deadline = time.monotonic() + timeout_s
        next_diagnosis = time.monotonic() + DIAGNOSIS_INTERVAL_S
        while True:
            if exited := self._describe_exit():
                return exited
            try:
                if all(responds_at_url(server) for server in self.running):
                    return check()
                failure = "another process uses its port"
            except (OSError, ValueError, HTTPException) as error:
                failure = str(error)
            if time.monotonic() > next_diagnosis:
                if outage := explain_outage(self.running):
                    return self._describe_exit() or outage  # one may have exited since we looked
                next_diagnosis = time.monotonic() + DIAGNOSIS_INTERVAL_S
            if time.monotonic() > deadline:
                return f"A server did not respond within {timeout_s:.0f} s: {failure}."
            time.sleep(0.2)

    def _describe_exit(self) -> str:
        """Quote the last line of a server that has exited by itself, or return ""."""
        for server in self.running:
            if server.has_exited:
                return f"{server.name} exited: {self.restore_ports(server.last_line())}"
        return ""

    def restore_ports(self, text: str) -> str:
        """Translate the ports in a message back to those that the learner wrote."""
        return self._ports.restore_ports(text)

    # -- commands -----------------------------------------------------------------------------

    def _set_up(self) -> None:
        """Create the situation in which the learner starts."""
        for args in self._before:
            error = self._execute(args).error
            if error:
                raise SetupError(f"The exercise's setup failed at `{shlex.join(args)}`: {error}")
        if self._corrupt_files is not None:
            self._corrupt_files(self.folder)
        if self._prepare is not None:
            self._wait_for_health()
            try:
                self._prepare(self)
            except (OSError, HTTPException) as error:
                raise SetupError(f"The exercise's setup failed: {error}.") from error

    def _run_learner_commands(self) -> None:
        old_data = self._old_data = OldData(self.folder)
        for number, args in enumerate(self._commands, 1):
            result = self._execute(args)
            self.warning = old_data.warning
            self._add_to_transcript(args, result.output.strip())
            if result.error:
                self.error = f"Command {number} failed: {self.restore_ports(result.error)}"
                return
            if self._must_keep_quorum and (quorum := lost_quorum(self.running)):
                # Earlier versions objected only to a fourth voter.
                rule = "Keep a quorum after every command. " if quorum.voter_count <= 3 else ""
                self.error = f"{rule}Command {number} loses the quorum: {quorum}."
                return

    def _add_to_transcript(self, args: Sequence[str], output: str) -> None:
        if len(output) > MAX_OUTPUT_CHARS:
            output = f"{output[:MAX_OUTPUT_CHARS]}\n(The rest is not shown.)"
        if output:
            self.transcript += self.restore_ports(f"$ {' '.join(args)}\n{output}\n")

    def _execute(self, args: Sequence[str]) -> _Result:
        """Execute a command that `server_commands` has validated."""
        match args:
            case ["learnetcd", "serve", *flags]:
                return self._start(flags)
            case ["learnetcd", "ctl", *command]:
                return self._run_client(command, api=2)
            case ["etcdctl", *command]:
                return self._run_client(command, api=3)
            case ["learnetcd", "certs", *command]:
                return self._run_certs(command)
            case ["curl", url, *pipe]:
                return self._curl(url, pipe)
            case ["stop", name]:
                return self._stop(name)
            case _:
                return self._run_file_command(args)

    def _run_client(self, command: list[str], api: int) -> _Result:
        """Run a client's command, which may contact only the servers of this exercise."""
        given = ""
        if command[-1].startswith("--endpoints="):  # `server_commands` has moved it to the end
            *command, flag = command
            given = flag.removeprefix("--endpoints=")
        if any(command[: len(verbs)] == verbs for verbs in OFFLINE):
            return self._retry_ctl(self._substitute_member_ids(command), api)
        if not self.running:  # without a server, it would ask the usual port
            return _Result(error="no server is running.")
        endpoints = []
        for endpoint in (given or self.running[0].url).split(","):
            server = self._client_ports.get(port_of(endpoint))
            if server is None:
                urls = ", ".join(running.url for running in self.running)
                error = f"no server listens for clients at {endpoint}. Use one of {urls}."
                return _Result(error)
            if server in self.running:  # another program may have taken a stopped server's port
                endpoints.append(server_commands.with_scheme(endpoint))
        if not endpoints:
            return _Result(error=f"no server is running at {given}.")
        return self._ask_cluster(command, ",".join(endpoints), api)

    def _ask_cluster(self, command: list[str], endpoints: str, api: int) -> _Result:
        """Send a command to running servers. If they cannot serve it, say why."""
        self._wait_for_health()
        outage = explain_outage(self.running)  # before the command can add an entry to a log
        command = self._substitute_member_ids(command)
        unknown = [arg for arg in command if arg.startswith("$")]
        if command[0] == "member" and unknown and not outage:
            name = unknown[0].removeprefix("$")
            return _Result(f"no member is named {name}. A member gets its name when it starts.")
        result = self._retry_ctl(["--endpoints", endpoints, *command], api, retries=not outage)
        is_unavailable = any(excerpt in result.error for excerpt in (*TIMED_OUT, *NOT_READY))
        if outage and result.error:
            return _Result(f"{outage} {self._describe_exit()}".strip(), result.output)
        if is_unavailable and (exited := self._describe_exit()):
            return _Result(exited, result.output)
        if self._old_data and not result.error:
            saved = command[2:] if command[:2] == ["snapshot", "save"] else []
            snapshot = next(filter(Path.is_file, map(self.folder.joinpath, saved)), None)
            self._old_data.after_response([server.data_dir for server in self.running], snapshot)
        return result

    def _curl(self, url: str, pipe: Sequence[str]) -> _Result:
        url = url.replace("//localhost:", "//127.0.0.1:")
        urls = [server.url.replace("//localhost:", "//127.0.0.1:") for server in self.running]
        if not any(url.startswith(f"{server_url}/") for server_url in urls):
            choices = ", ".join(urls) or "there is none"
            return _Result(error=f"expected a path on a running server ({choices}).")
        self._wait_for_health()
        try:
            return _Result(output=server_commands.filter_lines(fetch(url), pipe))
        except (OSError, ValueError, HTTPException) as error:
            return _Result(error=str(error))

    def _start(self, flags: Sequence[str]) -> _Result:
        given = from_command_line(flags)
        name = str(given["name"].value) if "name" in given else "default"
        data_dir = str(given["data-dir"].value) if "data-dir" in given else f"{name}.etcd"
        urls = urls_in(given, "listen-client-urls")
        for url in urls:
            other = self._client_ports.get(port_of(url))
            if other is not None and not other.has_exited:
                return _Result(f"{other.name} is still running, and already listens at {url}.")
        if self._old_data and "force-new-cluster" in given:
            self._old_data.before_forced_start(self.folder / data_dir)
        process = self._start_learnetcd(name, ["serve", *flags])
        log_path = self._processes.log_path(name)
        server = Server(name, urls[0], process, log_path, self.folder / data_dir, given)
        self.running.append(server)
        for url in urls:
            self._client_ports[port_of(url)] = server
        return _Result()

    def _stop(self, name: str) -> _Result:
        for server in self.running:
            if server.name == name:
                stop_process(server.process)
                self.running.remove(server)
                return _Result()
        return _Result(error=f"no server named {name} is running.")

    def _run_file_command(self, args: Sequence[str]) -> _Result:
        program, *patterns = args
        expanded = [program]
        for pattern in patterns:  # as in a shell, one without a match stays as it is
            expanded += sorted(glob(pattern, root_dir=self.folder)) or [pattern]
        try:
            process = subprocess.run(
                expanded,
                cwd=self.folder,
                env=environment(),
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                errors="replace",
                timeout=TIMEOUT_S,
                check=False,
            )
        except subprocess.TimeoutExpired:
            return _Result(error=_timeout_message())
        if self._old_data:
            self._old_data.after_file_command(" ".join(args))
        return _Result(error_line(process.returncode, process.stderr or process.stdout))

    def _run_certs(self, args: Sequence[str]) -> _Result:
        try:
            code, output = self._run_learnetcd(["certs", *args])
        except subprocess.TimeoutExpired:
            return _Result(error=_timeout_message())
        return _Result(error_line(code, output), output)

    def _retry_ctl(self, args: Sequence[str], api: int, retries: bool = True) -> _Result:
        """Retry a `learnetcd ctl` command until the cluster is ready for it.

        A cluster rejects a new member until all existing members have been connected for five
        seconds.
        """
        deadline = time.monotonic() + TIMEOUT_S
        output = ""
        while True:
            try:
                code, output = self._run_learnetcd(["ctl", *args], api)
            except subprocess.TimeoutExpired:
                return _Result(_timeout_message(), output)
            error = error_line(code, output)
            is_temporary = any(excerpt in error for excerpt in NOT_READY)
            if not (retries and is_temporary) or time.monotonic() > deadline:
                return _Result(error, output)
            time.sleep(0.5)

    def _run_learnetcd(self, args: Sequence[str], api: int = 2) -> tuple[int, str]:
        """Run `learnetcd`, and return its exit code and output, or raise `TimeoutExpired`."""
        self._processes.log_path(COMMAND).unlink(missing_ok=True)
        process = self._start_learnetcd(COMMAND, args, api)
        try:
            return process.wait(TIMEOUT_S), self._processes.log(COMMAND)
        except subprocess.TimeoutExpired:
            stop_process(process)
            raise

    def _start_learnetcd(
        self, name: str, args: Sequence[str], api: int = 2
    ) -> subprocess.Popen[bytes]:
        command = [sys.executable, "-m", "learnetcd", *args]
        return self._processes.start(name, command, cwd=self.folder, env=environment(api))

    def _wait_for_health(self) -> None:
        """Wait for a healthy majority. If none forms, the next command reports the error."""

        def request_health() -> str:
            for number in range(len(self.running)):
                self.request(number, "/health?exclude=NOSPACE")  # raises `OSError` if unhealthy
            return ""

        self.wait(request_health)

    def _substitute_member_ids(self, args: Sequence[str]) -> list[str]:
        """Replace `$m3` by the id of the member m3."""
        if not self.running or not any("$" in arg for arg in args):
            return list(args)
        ids: dict[str, str] = {}
        for number in reversed(range(len(self.running))):  # a new member knows its name first
            with suppress(OSError):
                ids |= {f"${member['name']}": str(member["id"]) for member in self.members(number)}
        return [ids.get(arg, arg) for arg in args]


def _timeout_message() -> str:
    return f"it did not finish within {TIMEOUT_S} s."


def error_line(code: int, output: str) -> str:
    """The last line of a command that failed, or ""."""
    if code == 0:
        return ""
    return output.strip().split("\n")[-1] or f"exit code {code}."


def read_data_dir(folder: Path, name: str) -> RecoveredState:
    """What a member would find on its disk if it started now."""
    return recover(RealFiles(), Directory(str(folder / f"{name}.etcd")))


def responds_at_url(server: Server) -> bool:
    """Whether this server, rather than another that took its port first, responds at its URL."""
    return request_json(f"{server.url}/v2/stats/self", value=None)["name"] == server.name


def request_json(url: str, value: str | None) -> dict[str, object]:
    """GET a URL, or PUT a value to it, and return the parsed JSON."""
    try:
        with DIRECT_OPENER.open(v2_request(url, value), timeout=5) as response:
            parsed: dict[str, object] = json.load(response)
    except HTTPError as error:
        error.close()  # it holds the connection
        raise
    return parsed


FOREIGN_SETTINGS = (
    "ETCD",
    "BASH",  # a startup file, options, and functions that could take the place of `etcdctl`
    "CDPATH",
    "HIST",
    "POSIXLY_CORRECT",
    "PROMPT_COMMAND",
    "PS0",
    "PS1",
    "SHELLOPTS",
    "TMOUT",
)
"""The beginnings of the variables with which a user's own setup would change what commands do."""


def environment(api: int = 2) -> dict[str, str]:
    """Our environment, without settings of etcd, proxies and bash, except for the client's API."""
    variables = {
        name: value
        for name, value in os.environ.items()
        if not name.startswith(FOREIGN_SETTINGS) and not name.lower().endswith("_proxy")
    }
    variables["HISTFILE"] = ""  # an interactive bash truncates that file as soon as it starts
    if api == 3:
        variables["ETCDCTL_API"] = "3"
    return variables
