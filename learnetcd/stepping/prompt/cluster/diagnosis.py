"""The commands with which an operator looks at a member: `curl`, `logs` and `journalctl`.

Options are looked up by their letters:

    curl         -f fail   -i include headers   -k insecure   -m max time   -s silent
                 -S show errors   -v verbose   -X method
    journalctl   -e end   -f follow   -n lines   -p priority   -r reverse   -S since   -u unit
"""

import re
from dataclasses import replace

from learnetcd.etcd.api_v2.api import Api
from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Submission
from learnetcd.etcd.api_v2.metrics import METRICS, render
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.etcdctl.failures import DeadlineExceededError, RequestError
from learnetcd.etcd.member.request import MemberResponse, Outcome
from learnetcd.etcd.member.version import SERVER_VERSION
from learnetcd.etcd.tracing import discard
from learnetcd.stepping.prompt.cluster import endpoints, etcdctl_lines
from learnetcd.stepping.prompt.cluster.connection import Connection
from learnetcd.stepping.prompt.shell.arguments import (
    Options,
    UsageError,
    parse_number,
    parse_options,
)
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Scheduler, Steps, Wait
from learnetcd.stepping.prompt.shell.streams import Terminal, join_lines, last_lines
from learnetcd.stepping.simulator.disks.database_file import database_sizes
from learnetcd.stepping.simulator.gateway import CLUSTER_ID
from learnetcd.stepping.simulator.language.scene_commands import YOU
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell import pasted
from learnetcd.util.shell.syntax import UnsupportedError

CURL = "Type `curl 127.0.0.1:2379/health`, or /metrics, /version, /livez or /readyz."
PATHS = "health|metrics|version|livez|readyz"
URL = re.compile(rf"(?:https?://)?([\w.-]+)(?::(\d{{1,5}}))?(/(?:{PATHS})[^?]*)\??(.*)")
"""Captures the host, port, path and query of a monitoring endpoint."""
SIMULATED_METRICS = re.compile(
    r"etcd_(server_(?!health|read|slow)|disk_wal|(debugging_)?mvcc_(?!range|watch_stream)"
    r"|network_(active|disconnected|peer_round))"
)
"""Matches the metrics that are served here. The others measure what only a real process has."""
GREP_METRICS = "To see less, add `| grep NAME`, such as leader, fsync, round_trip, size or quota."
OMITTED_METRICS = "Metrics of the process, of gRPC and of backend commits are not simulated."
TIMEOUT_MS = 8_000
LOGS = "Type `logs` or `logs S1`, with -n COUNT, --since 30s or -p warning."
SCREEN_LINES = 20
PRIORITIES = ("emerg", "alert", "crit", "err", "warning", "notice", "info", "debug")
LEVELS = {"C": 2, "E": 3, "W": 4, "I": 6}
"""The priority of each of etcd's log levels."""
UNITS_MS = {
    "ms|msecs?": 1,
    "s|secs?|seconds?": 1_000,
    "m|mins?|minutes?": 60_000,
    "h|hrs?|hours?": 3_600_000,
}


def curl(context: Context, arguments: list[str]) -> Steps[int]:
    """Get one of a member's monitoring endpoints."""
    words = pasted.without_tls(arguments)
    options, urls = parse_options("curl", words, CURL)
    has_tls = words != arguments or "k" in options or any("https:" in url for url in urls)
    if has_tls:
        context.hint_once(etcdctl_lines.NO_TLS)
    try:
        return (yield from _fetch(context, options, urls))
    except UsageError as error:
        if "s" not in options or "S" in options:
            raise
        context.hint(f"`curl -s` hides its error: {error}")
        return error.exit_code


def _fetch(context: Context, options: Options, urls: list[str]) -> Steps[int]:
    seconds = options.get("m", ["0"])[-1]
    if not re.fullmatch(r"[0-9]{1,9}(\.[0-9]+)?|\.[0-9]+", seconds):
        raise UnsupportedError(f"{seconds!r} as a time for `curl`", "Use seconds, as in `-m 2`.")
    method = options.get("X", ["GET"])[-1]
    matches = [found for found in map(URL.fullmatch, urls) if found]
    if not urls or len(matches) < len(urls) or method != "GET":
        raise UnsupportedError("this request with `curl`", f"{CURL} For keys, use etcdctl.")
    for found in matches:
        host, port, path, query = found.groups()
        endpoint = Endpoint("http", host, int(port or 80), "", "")
        member = endpoints.member_at(endpoint)
        request = HttpRequest("GET", path, query, {}, b"")
        try:
            response = yield from _get(context, member, request, round(float(seconds) * 1000))
        except DeadlineExceededError:
            raise UsageError("(28) Operation timed out", exit_code=28) from None
        except RequestError:
            raise _connection_error(context, endpoint) from None
        if "v" in options:
            context.stderr.write(_trace(f"{host}:{endpoint.port}", request, response))
        _print_response(context, options, path, response)
    return 0


def _connection_error(context: Context, endpoint: Endpoint) -> UsageError:
    world = context.scheduler.world
    member = endpoints.member_at(endpoint)
    reason = "Connection refused"
    if member not in world.member_ids:
        context.hint(etcdctl_lines.ADDRESSES)
    elif world.machine(member).is_lost:
        reason = "No route to host"
    return UsageError(
        f"(7) Failed to connect to {endpoint.host} port {endpoint.port}: {reason}", exit_code=7
    )


def _print_response(context: Context, options: Options, path: str, response: HttpResponse) -> None:
    if response.status >= 400 and "f" in options:
        raise UsageError(f"(22) The requested URL returned error: {response.status}", exit_code=22)
    if "i" in options:
        context.stdout.write(response.head().replace("\r", "") + "\n")
    context.stdout.write(response.body.decode())
    if path == "/metrics":
        if isinstance(context.stdout, Terminal):
            context.hint(GREP_METRICS)
        context.hint_once(OMITTED_METRICS)


def _trace(address: str, request: HttpRequest, response: HttpResponse) -> str:
    """What `curl -v` prints about one exchange."""
    target = f"{request.path}?{request.query}".removesuffix("?")
    sent = [f"* Connected to {address}", f"> GET {target} HTTP/1.1", f"> Host: {address}", ">"]
    received = [f"< {line}" for line in response.head().splitlines()]
    return join_lines([*sent, *received, "<"])


def _get(context: Context, member: int, request: HttpRequest, limit_ms: int) -> Steps[HttpResponse]:
    scheduler = context.scheduler
    connection = Connection(scheduler, scheduler.current.job.terminal or YOU, context.hint)
    gives_up_at = scheduler.world.now + (limit_ms or TIMEOUT_MS)
    yield from connection.reach(member, gives_up_at)
    facts = ServerInfo(f"S{member}", CLUSTER_ID)
    if request.path == "/metrics":
        return _metrics(context, member, facts, request)
    result = Api(scheduler.world.member(member), facts).handle(request)
    if isinstance(result, Submission):
        response = yield from _submit(
            connection, member, result, gives_up_at, has_limit=limit_ms > 0
        )
        result = result.respond(response)
    assert isinstance(result, HttpResponse), "no monitoring endpoint needs more work"
    # Simulated members do not negotiate a cluster version, so report the one that they would.
    agreed = SERVER_VERSION.rpartition(".")[0] + ".0"
    return replace(result, body=result.body.replace(b"not_decided", agreed.encode()))


def _submit(
    connection: Connection,
    member: int,
    submission: Submission,
    gives_up_at: int,
    *,
    has_limit: bool,
) -> Steps[MemberResponse]:
    """Submit a handler's request. A timeout is raised only if curl's `-m` limit expires first."""
    handler_deadline = connection.world.now + (submission.timeout_ms or TIMEOUT_MS)
    deadline = min(handler_deadline, gives_up_at)
    try:
        return (yield from connection.submit(member, submission.request, deadline))
    except DeadlineExceededError:
        if has_limit and gives_up_at < handler_deadline:
            raise
        return MemberResponse(Outcome.UNKNOWN)


def _metrics(
    context: Context, member: int, facts: ServerInfo, request: HttpRequest
) -> HttpResponse:
    world = context.scheduler.world
    monitor = context.scheduler.monitor
    monitor.catch_up(world)
    process = monitor.processes[member]
    server = world.member(member).fork(discard)  # a copy, so that the run is not changed
    server.v3.database_bytes, server.v3.database_bytes_in_use = database_sizes(server)
    facts.meters = process.meters
    facts.connected_for_s = lambda peer: peer in process.active_peers
    metrics = [metric for metric in METRICS if SIMULATED_METRICS.match(metric.name)]
    return render(metrics, Call(server, facts, request, request.path))


def logs(context: Context, arguments: list[str]) -> Steps[int]:
    """Print the logs of the named members, or of all, merged by time."""
    options, operands = parse_options("journalctl", arguments, LOGS)
    units = operands + options.get("u", [])
    reader = _LogReader(context.scheduler, units or ["etcd"], options)
    if "f" in options and "r" in options:
        raise UsageError("Please specify either --reverse or --follow, not both.", exit_code=1)
    if not reader.has_unread():
        context.hint("The log is empty, because the member has never started.")
    lines = reader.read()
    lines = last_lines(lines, _count_to_show(context, options, len(lines)))
    if "r" in options:
        lines.reverse()
    context.stdout.write(join_lines(lines))
    while "f" in options:
        yield Wait(reader.has_unread, is_idle=True)
        context.stdout.write(join_lines(reader.read()))
    return 0


class _LogReader:
    """A position in the logs of some members, and the options that select lines."""

    def __init__(self, scheduler: Scheduler, units: list[str], options: Options) -> None:
        self._scheduler = scheduler
        self._positions: dict[int, int] = {}
        for unit in units:
            self._positions |= dict.fromkeys(_members_of(scheduler.world, unit), 0)
        self._since = 0
        if "S" in options:
            self._since = scheduler.world.now - _age_ms(options["S"][-1])
        self._priorities = _priorities(options.get("p", ["debug"])[-1])

    def has_unread(self) -> bool:
        """Bring the logs up to the present, and return whether they have grown."""
        monitor = self._scheduler.monitor
        monitor.catch_up(self._scheduler.world)
        return any(len(monitor.logs[member]) > read for member, read in self._positions.items())

    def read(self) -> list[str]:
        """Consume the lines that `has_unread` has found, and return the selected ones by time."""
        entries = []
        for member, position in sorted(self._positions.items()):
            log = self._scheduler.monitor.logs[member]
            label = f"S{member} | " if len(self._positions) > 1 else ""
            for at, line in log[position:]:
                _date, _time, level, *_ = line.split()
                if at >= self._since and LEVELS[level] in self._priorities:
                    entries.append((at, label + line))
            self._positions[member] = len(log)
        return [line for _, line in sorted(entries, key=lambda entry: entry[0])]


def _count_to_show(context: Context, options: Options, total: int) -> int:
    if "n" in options:
        return parse_number("logs", options["n"][-1], "[0-9]{1,9}")
    if "f" in options:
        return 10
    is_paged = isinstance(context.stdout, Terminal) and "no-pager" not in options
    if is_paged and total > SCREEN_LINES:
        context.hint(f"The last {SCREEN_LINES} of {total} lines. --no-pager or a pipe gets all.")
        return SCREEN_LINES
    return 1000 if "e" in options else total


def _priorities(text: str) -> range:
    """The priorities in `err..warning`, or those that are at least as urgent as `warning`."""
    first, _, last = text.rpartition("..")
    low, high = sorted((_priority(first or "emerg"), _priority(last)))
    return range(low, high + 1)


def _priority(text: str) -> int:
    name = {"warn": "warning", "error": "err"}.get(text, text)  # etcd's names for its levels
    for number, priority in enumerate(PRIORITIES):
        if name in (priority, str(number)):
            return number
    raise UnsupportedError(f"{text!r} as a priority", f"Use one of {', '.join(PRIORITIES)}.")


def _members_of(world: World, unit: str) -> list[int]:
    if re.fullmatch(r"etcd[@-]?\*?(\.service)?", unit):
        return [member for member in world.member_ids if not world.machine(member).is_lost]
    if (member := endpoints.member_named(unit)) not in world.member_ids:
        raise UsageError(f"no member is named {unit!r}. {LOGS}", exit_code=1)
    if world.machine(member).is_lost:
        raise UsageError(f"no route to S{member}'s machine. Its peers' logs remain.", exit_code=1)
    return [member]


def _age_ms(text: str) -> int:
    for unit, unit_ms in UNITS_MS.items():
        if found := re.fullmatch(rf"-?(\d{{1,9}}) ?({unit})( ago)?", text):
            return int(found[1]) * unit_ms
    raise UnsupportedError(f"{text!r} as a time", 'Use `--since "10 seconds ago"`.')
