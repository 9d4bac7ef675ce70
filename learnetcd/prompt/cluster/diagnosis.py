"""The commands with which an operator looks at a member: `curl`, `logs` and `journalctl`."""

from __future__ import annotations

import getopt
import re
from dataclasses import replace

from learnetcd.core.member.request import MemberResponse, Outcome
from learnetcd.core.member.version import SERVER_VERSION
from learnetcd.core.tracing import discard
from learnetcd.ctl.endpoints import Endpoint
from learnetcd.ctl.failures import DeadlineExceededError, RequestError
from learnetcd.etcd.api.api import Api
from learnetcd.etcd.api.call import Call
from learnetcd.etcd.api.http import HttpRequest, HttpResponse, Submission
from learnetcd.etcd.api.metrics import METRICS, render
from learnetcd.etcd.api.server_info import ServerInfo
from learnetcd.prompt.cluster import endpoints, etcdctl_lines
from learnetcd.prompt.cluster.connection import Connection
from learnetcd.prompt.shell import pasted
from learnetcd.prompt.shell.context import Context
from learnetcd.prompt.shell.scheduler import Steps
from learnetcd.prompt.shell.streams import Terminal
from learnetcd.prompt.shell.syntax import UnsupportedError
from learnetcd.prompt.shell.utilities import UsageError, parse_number
from learnetcd.simulator.disks.database_file import database_sizes
from learnetcd.simulator.gateway import CLUSTER_ID
from learnetcd.simulator.language.scene_commands import YOU
from learnetcd.simulator.world import World

CURL = "Type `curl 127.0.0.1:2379/health`, or /metrics, /version, /livez or /readyz."
PATHS = "health|metrics|version|livez|readyz"
URL = re.compile(rf"(?:https?://)?([\w.-]+)(?::(\d{{1,5}}))?(/(?:{PATHS})[^?]*)\??(.*)")
SIMULATED_METRICS = re.compile(
    r"etcd_(server_(?!health|read|slow)|disk_wal|(debugging_)?mvcc_(?!range|watch_stream)"
    r"|network_(active|disconnected|peer_round))"
)
"""The others measure what only a real process has."""
GREP_METRICS = "To see less, add `| grep NAME`, such as leader, fsync, round_trip, size or quota."
OMITTED_METRICS = "Metrics of the process, of gRPC and of backend commits are not simulated."
TIMEOUT_MS = 8_000
LOGS = "Type `logs` or `logs S1`, with -n COUNT, --since 30s or -p warning."
SCREEN_LINES = 20


def curl(context: Context, arguments: list[str]) -> Steps[int]:
    """Get one of a member's monitoring endpoints."""
    words = pasted.without_tls(arguments)
    options, urls = _parse("curl", words, "sSLkfivm:X:", "silent fail insecure max-time=", CURL)
    matches = [found for url in urls if (found := URL.fullmatch(url))]
    if not urls or len(matches) < len(urls) or options.get("-X", "GET") != "GET":
        raise UnsupportedError("this request with `curl`", f"{CURL} For keys, use etcdctl.")
    scheduler = context.scheduler
    for host, port, path, query in (found.groups() for found in matches):
        member = endpoints.member_at(Endpoint("http", host, int(port or 80), "", ""))
        request = HttpRequest("GET", path, query, {}, b"")
        try:
            response = yield from _get(context, member, request)
        except DeadlineExceededError:
            raise UsageError("(28) Operation timed out", 28) from None
        except RequestError:
            is_known = member in scheduler.world.member_ids
            context.hint("" if is_known else etcdctl_lines.ADDRESSES)
            is_lost = is_known and scheduler.world.machine(member).is_lost
            reason = "No route to host" if is_lost else "Connection refused"
            error = f"(7) Failed to connect to {host} port {port or 80}: {reason}"
            raise UsageError(error, 7) from None
        if response.status >= 400 and {"-f", "--fail"} & {*options}:
            raise UsageError(f"(22) The requested URL returned error: {response.status}", 22)
        head = response.head().replace("\r", "") + "\n" if {"-i", "-v"} & {*options} else ""
        context.stdout.write(head + response.body.decode())
        if path == "/metrics":
            context.hint(GREP_METRICS if isinstance(context.stdout, Terminal) else "")
            context.hint_once(OMITTED_METRICS)
    return 0


def _get(context: Context, member: int, request: HttpRequest) -> Steps[HttpResponse]:
    scheduler = context.scheduler
    connection = Connection(scheduler, scheduler.current.job.terminal or YOU, context.hint)
    yield from connection.reach(member, scheduler.world.now + TIMEOUT_MS)
    facts = ServerInfo(f"S{member}", CLUSTER_ID)
    if request.path == "/metrics":
        return _metrics(context, member, facts, request)
    result = Api(scheduler.world.member(member), facts).handle(request)
    if isinstance(result, Submission):
        deadline = scheduler.world.now + (result.timeout_ms or TIMEOUT_MS)
        try:
            response = yield from connection.submit(member, result.request, deadline)
        except DeadlineExceededError:
            response = MemberResponse(Outcome.UNKNOWN)
        result = result.respond(response)
    assert isinstance(result, HttpResponse), "no monitoring endpoint needs more work"
    agreed = SERVER_VERSION.rpartition(".")[0] + ".0"  # simulated members need not negotiate it
    return replace(result, body=result.body.replace(b"not_decided", agreed.encode()))


def _metrics(
    context: Context, member: int, facts: ServerInfo, request: HttpRequest
) -> HttpResponse:
    world, monitor = context.scheduler.world, context.scheduler.monitor
    monitor.catch_up(world)
    process, server = monitor.processes[member], world.member(member).fork(discard)
    server.v3.database_bytes, server.v3.database_bytes_in_use = database_sizes(server)
    facts.meters, facts.connected_for_s = process.meters, lambda peer: peer in process.active_peers
    metrics = [metric for metric in METRICS if SIMULATED_METRICS.match(metric.name)]
    return render(metrics, Call(server, facts, request, request.path))


def logs(context: Context, arguments: list[str]) -> int:
    """Print the logs of the named members, or of all, merged by time."""
    names = "unit= lines= tail= since= follow no-pager"
    options, units = _parse("logs", arguments, "u:n:p:efxb", names, LOGS)
    world, monitor = context.scheduler.world, context.scheduler.monitor
    members = {member for unit in units or ["etcd"] for member in _members_of(world, unit)}
    if {"-f", "--follow"} & {*options}:
        context.hint("A log cannot be followed here. Type `sleep 5`, and then read it again.")
    since = world.now - _age_ms(options["--since"]) if "--since" in options else 0
    monitor.catch_up(world)
    entries = [(at, member, line) for member in members for at, line in monitor.logs[member]]
    lines = [
        f"S{member} | {line}\n" if len(members) > 1 else f"{line}\n"
        for at, member, line in sorted(entries, key=lambda entry: entry[:2])
        if at >= since and not ("-p" in options and " I | " in line)
    ]
    context.hint("" if entries else "The log is empty, because the member has never started.")
    count = len(lines)
    if wanted := options.get("-n") or options.get("--lines") or options.get("--tail"):
        count = parse_number("logs", wanted, "[0-9]{1,9}")
    elif isinstance(context.stdout, Terminal) and count > SCREEN_LINES:
        context.hint(f"The last {SCREEN_LINES} of {count} lines. `-n {count}` or a pipe gets all.")
        count = SCREEN_LINES
    context.stdout.write("".join(lines[max(0, len(lines) - count) :]))
    return 0


def _members_of(world: World, unit: str) -> list[int]:
    if re.fullmatch(r"etcd[@-]?\*?(\.service)?", unit):
        return [member for member in world.member_ids if not world.machine(member).is_lost]
    if (member := endpoints.member_named(unit)) not in world.member_ids:
        raise UsageError(f"no member is named {unit!r}. {LOGS}", 1)
    if world.machine(member).is_lost:
        raise UsageError(f"no route to S{member}'s machine. Its peers' logs remain.", 1)
    return [member]


def _age_ms(text: str) -> int:
    if not (found := re.fullmatch(r"-?(\d{1,9}) ?([smh])[a-z]*( ago)?", text)):
        raise UnsupportedError(f"{text!r} as a time", 'Use `--since "10 seconds ago"`.')
    return int(found[1]) * {"s": 1_000, "m": 60_000, "h": 3_600_000}[found[2]]


def _parse(
    name: str, arguments: list[str], letters: str, words: str, advice: str
) -> tuple[dict[str, str], list[str]]:
    """Return the options, and the other arguments together with the values of `-u`."""
    try:
        pairs, rest = getopt.gnu_getopt(arguments, letters, words.split())
    except getopt.GetoptError as error:
        option = "-" * min(2, len(error.opt)) + error.opt
        raise UnsupportedError(f"`{name} {option}`", advice) from None
    return dict(pairs), rest + [value for option, value in pairs if option in ("-u", "--unit")]
