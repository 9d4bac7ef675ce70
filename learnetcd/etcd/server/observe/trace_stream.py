"""The trace stream: a running member sends its trace events to watchers, if its operator allows it.

    learnetcd serve --trace-stream                 these paths exist only with this flag
    GET /debug/trace                               {"watcher": 1}, then a JSON line for each event
    GET /debug/member                              its status now: Raft, log, keys, gates
    GET /debug/member?watcher=1                    the same as {"status": ...} among those events

    learnetcd serve --trace-stream --allow-hold    a watcher may even stop it
    PUT /debug/gates/synced  watcher=1&do=hold     actions at that gate wait
    PUT /debug/gates/synced  watcher=1&do=step     one of them runs
    PUT /debug/gates/synced  watcher=1&do=open     all of them run

`learnetcd tui --attach URL...` is the usual watcher; curl is another.

**Access.** Any client that can connect to such a server sees every key and value, so the flag
requires either loopback-only ports or TLS with client certificates. Once authentication is enabled,
a watcher needs the root role, and anonymous streams end. Requests from web pages are rejected,
whatever host name they use.

**Slow watchers.** The member never waits for a watcher. Unsent events are buffered up to a limit
and then dropped. A line such as `{"missed": 12}` marks the gap and gives its size.

**Lost watchers.** A gate stays held only while its watcher's stream is open, so killing a watcher
opens its gates.
"""

import json
from collections.abc import Callable
from functools import partial
from typing import Any, cast

import trio

from learnetcd.etcd.api_v2 import responses
from learnetcd.etcd.api_v2.accounts import is_auth_enabled
from learnetcd.etcd.api_v2.cors import request_host
from learnetcd.etcd.api_v2.credentials import require_root
from learnetcd.etcd.api_v2.form import parse_form
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Result
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v2.trace_json import Sentence, TracedEvent, as_json, encode_line
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.server.gates import Gate, Gates
from learnetcd.etcd.server.http.responder import Stream
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.observe.trace_fanout import TraceFanout
from learnetcd.etcd.server.options.configuration import is_ip_address
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.transport.link import OutgoingStream
from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.util.fast_dataclass import fast_dataclass

MAX_WATCHERS = 16
MAX_UNSENT_EVENTS = 1000
"""The number of events that may wait for one watcher."""
RESERVED_LINES = 4

NDJSON_CONTENT_TYPE = ("Content-Type", "application/x-ndjson")


@fast_dataclass(frozen=True, slots=True)
class Formatters:
    """The texts of the trace stream; the caller that starts the server passes them in."""

    sentence: Sentence
    """An event as a sentence."""
    status_of: Callable[[Member, int], dict[str, Any]]
    """The member's status at this time of its clock, as JSON."""


class Watcher:
    """One reader of the stream."""

    def __init__(
        self, number: int, sink: OutgoingStream, sentence: Sentence, member: Member
    ) -> None:
        self.number = number
        self.sink = sink
        self._member = member
        self._is_anonymous = not needs_login(member)
        self._sentence = sentence
        self._missed = 0

    def send_event(self, traced: TracedEvent) -> None:
        """Send an event, if there is room for it."""
        if self.sink.unsent >= MAX_UNSENT_EVENTS:
            self._missed += 1
            return
        self._write(as_json(traced, self._sentence))

    def send_status(self, status: dict[str, Any]) -> None:
        """Send a status, for which some room is reserved, because it makes up for lost events."""
        if self.sink.unsent < MAX_UNSENT_EVENTS + RESERVED_LINES:
            self._write({"status": status})

    def _write(self, line: dict[str, Any]) -> None:
        if self._is_anonymous and needs_login(self._member):
            # Not at once: closing opens its gates, and the member may be in the middle of a step.
            trio.lowlevel.current_trio_token().run_sync_soon(self.sink.close)
            return
        if self._missed:
            self.sink.write(encode_line({"missed": self._missed}))
            self._missed = 0
        self.sink.write(encode_line(line))


class TraceStream:
    """Serves the trace endpoints, in front of the rest of the API."""

    def __init__(
        self,
        handle: Callable[[HttpRequest], Result],
        driver: MemberDriver,
        fanout: TraceFanout,
        formatters: Formatters,
        settings: Settings,
        facts: ServerInfo,
    ) -> None:
        """Handle watchers' requests, and delegate all others to `handle`."""
        self._facts = facts
        self._handle = handle
        self._driver = driver
        self._fanout = fanout
        self._formatters = formatters
        self._settings = settings
        self._watchers: dict[OutgoingStream, Watcher] = {}
        self._last_watcher_number = 0
        self._holders: dict[str, Watcher] = {}
        """For each held gate, the watcher that holds it."""

    def handle(self, request: HttpRequest) -> Result | Stream:
        """Handle a request."""
        match request.method, request.path.split("/")[1:]:
            case "GET", ["debug", "trace"]:
                respond: Callable[[], HttpResponse | Stream] = self._handle_stream
            case "GET", ["debug", "member"]:
                respond = partial(self._handle_member_status, request)
            case "PUT", ["debug", "gates", name] if name in Gates.__slots__:
                respond = partial(self._handle_gate, name, request)
            case _:
                return self._handle(request)
        rejection = reject_browser_request(request, self._settings)
        if rejection is not None:
            return rejection
        # The result may be a stream, a type that `require_root` does not know about.
        then = cast("Callable[[], Result]", respond)
        return require_root(self._driver.member, self._facts, request, then)

    # -- watching -----------------------------------------------------------------------------

    def _handle_stream(self) -> HttpResponse | Stream:
        if len(self._watchers) >= MAX_WATCHERS:
            return responses.plain_error(
                503, f"The limit of {MAX_WATCHERS} watchers has been reached."
            )
        return Stream(HttpResponse(200, (NDJSON_CONTENT_TYPE,)), self._begin, self._end)

    def _begin(self, sink: OutgoingStream) -> None:
        self._last_watcher_number += 1
        watcher = Watcher(
            self._last_watcher_number, sink, self._formatters.sentence, self._driver.member
        )
        self._watchers[sink] = watcher
        sink.write(encode_line({"watcher": watcher.number}))
        self._fanout.add(watcher.send_event)

    def _end(self, sink: OutgoingStream) -> None:
        watcher = self._watchers.pop(sink)
        self._fanout.remove(watcher.send_event)
        held = [name for name, holder in self._holders.items() if holder is watcher]
        for name in held:
            self._open_gate(name)

    def _handle_member_status(self, request: HttpRequest) -> HttpResponse:
        driver = self._driver
        gates = self._driver.gates
        status = self._formatters.status_of(driver.member, driver.now_ms)
        status["name"] = self._settings.name
        status["may_hold"] = self._settings.allow_hold
        status["gates"] = {name: state_of(getattr(gates, name)) for name in Gates.__slots__}
        name, _, number = request.query.partition("=")
        if name == "watcher" and (watcher := self._find_watcher(number)):
            watcher.send_status(status)
            return responses.json_response("{}")
        return responses.json_response(json.dumps(status))

    # -- holding ------------------------------------------------------------------------------

    def _handle_gate(self, name: str, request: HttpRequest) -> HttpResponse:
        if not self._settings.allow_hold:
            return responses.plain_error(403, "This server was started without --allow-hold.")
        try:
            form = parse_form(request)
        except EtcdError as error:
            return responses.plain_error(400, error.cause)
        number = form.get("watcher", "")
        watcher = self._find_watcher(number)
        if watcher is None:
            return responses.plain_error(
                400, f"There is no watcher {number!a}: read /debug/trace first."
            )
        holder = self._holders.get(name)
        if holder is not None and holder is not watcher:
            return responses.plain_error(409, f"Watcher {holder.number} holds that gate.")
        gate: Gate = getattr(self._driver.gates, name)
        match form.get("do"):
            case "hold":
                self._holders[name] = watcher
                gate.hold()
            case "step":
                gate.release_first()
            case "open":
                self._open_gate(name)
            case _:
                return responses.plain_error(400, "Expected do=hold, do=step or do=open.")
        return responses.json_response(json.dumps(state_of(gate)))

    def _find_watcher(self, number: str) -> Watcher | None:
        for watcher in self._watchers.values():
            if str(watcher.number) == number:
                return watcher
        return None

    def _open_gate(self, name: str) -> None:
        self._holders.pop(name, None)
        gate: Gate = getattr(self._driver.gates, name)
        gate.release()


def needs_login(member: Member) -> bool:
    """Whether either API has authentication."""
    return member.v3.store.accounts.enabled or is_auth_enabled(member.store)


def state_of(gate: Gate) -> dict[str, Any]:
    """Describe a gate as JSON: whether it is held, how many actions wait, and what comes first."""
    subject = gate.waiting[0].subject if gate.waiting else None
    first = "" if subject is None else type(subject).__name__
    return {"held": gate.held, "waiting": len(gate.waiting), "first": first}


def reject_browser_request(request: HttpRequest, settings: Settings) -> HttpResponse | None:
    """Reject a request that may come from a web page's script in a local browser."""
    host = request_host(request)
    # An attacker can point a host name at us (DNS rebinding), but not an IP address.
    is_trusted_host = host == "localhost" or host in settings.host_whitelist or is_ip_address(host)
    if "origin" in request.headers or not is_trusted_host:
        return responses.plain_error(403, "Requests from web pages are not allowed here.")
    return None
