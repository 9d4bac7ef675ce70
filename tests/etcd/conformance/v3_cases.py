"""Requests to the JSON gateway of the v3 API, played on a server over sockets.

README.md says what the steps mean.
"""

import base64
import json
import re
import socket
import threading
import time
import traceback
from collections.abc import Iterable, Sequence
from contextlib import closing, suppress
from hashlib import sha256
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Any

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster, wait_until_a_change_is_applied
from tests.etcd.conformance.normalise import named_addresses
from tests.etcd.conformance.templates import Templates
from tests.support.late_runs import LateRunError
from tests.support.processes import free_ports
from tests.support.waiting import TIMEOUT_S, WaitTimeoutError, elapsed, wait_until

Case = dict[str, Any]
Step = dict[str, Any]

CASES: list[Case] = json.loads(
    Path(__file__).with_name("v3_gateway_cases.json").read_text(encoding="utf-8")
)["cases"]

REVISIONS = {"rev", "revision", "create_revision", "mod_revision", "compact_revision"}
NUMBERS = {"raft_term", "raftTerm", "raftIndex", "raftAppliedIndex", "dbSize", "dbSizeInUse"}
TEXTS = {"key", "keys", "value", "range_end", "name"}
IN_ANY_ORDER = {"members", "leases", "alarms", "keys"}
MIN_GENERATED_ID = 1 << 32
"""Ids from here on; those that a case has chosen are smaller."""
BOLT_MAGIC = bytes.fromhex("edda0ced")
"""The mark of a database, after the head of its first page."""
ALL = {"key": "AA==", "range_end": "AA=="}


# --- servers ------------------------------------------------------------------------------------


def run_v3_cases(command: Sequence[str], folder: Path, cases: Iterable[Case]) -> dict[str, str]:
    """Play cases on servers that a command starts: by name, what was not as expected."""
    found: dict[str, str] = {}
    by_server: dict[str, list[Case]] = {}
    for case in cases:
        suffix = f"-{case['name']}" if case["server"] in {"solo", "auth"} else ""
        by_server.setdefault(case["server"] + suffix, []).append(case)

    def play(kind: str) -> None:
        size, options = (3, [STABLE_LEADER]) if kind == "three" else (1, [])
        cluster = Cluster(folder / kind, [command] * size, *options)
        try:
            cluster.wait_until_they_serve()
            if kind == "three":
                cluster.wait_until_changes_are_allowed()
            for case in by_server[kind]:
                found[case["name"]] = run_v3_case(cluster, case)
        finally:
            cluster.kill_all()

    threads = [threading.Thread(target=play, args=(kind,)) for kind in by_server]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return found


def run_v3_case(cluster: Cluster, case: Case) -> str:
    """Play one case: what was not as expected, "" if all was."""
    try:
        return GatewayCasePlayer(cluster, case).run_steps()
    except LateRunError:
        return ""
    except Exception:  # nor does a case that breaks down stop the others
        return traceback.format_exc()


# --- a case -------------------------------------------------------------------------------------


class Stream:
    """A response that goes on."""

    def __init__(self, port: int, path: str, body: str) -> None:
        self.status = 0
        self.messages: list[Any] = []
        self._connection = HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_S)
        self._connection.request("POST", path, body)
        self._socket = self._connection.sock
        self._thread = threading.Thread(target=self._read, daemon=True)
        self._thread.start()

    def _read(self) -> None:
        try:
            response = self._connection.getresponse()
            self.status = response.status
            while line := response.readline():
                self.messages.append(json.loads(line))
        except OSError, HTTPException:
            return  # closed by us

    def close(self) -> None:
        with suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)  # wakes the thread
        self._thread.join()
        self._connection.close()


class GatewayCasePlayer:
    """One case on one cluster, whose store is emptied before."""

    def __init__(self, cluster: Cluster, case: Case) -> None:
        self.cluster = cluster
        self.case = case
        self.port = cluster.specs[0].ports[0]
        self.streams: dict[str, Stream] = {}
        self.timers = cluster.short_timers()
        self.recorded_now_s = time.time()
        """What the clock would show if only the case's pauses took time."""
        self.generated_ids: dict[str, str] = {}
        """What stands for the ids that the server has chosen."""
        spare = free_ports(6)
        self.addresses = named_addresses(cluster.clients, cluster.peers, spare)
        self.values = {
            "spare" if number == 1 else f"spare{number}": str(port)
            for number, port in enumerate(spare, 1)
        }
        self.members = self.ids_of_members()
        self.values |= {f"M{number}": id for id, number in self.members.items()}
        self.empty_the_store()
        self.base = self.revision()

    def revision(self) -> int:
        """The current revision. This is a linearizable read, so it also serves as a barrier."""
        return int(self.request("kv/range", {"key": "AA=="})["header"]["revision"])

    def leases(self) -> list[dict[str, str]]:
        return self.request("lease/leases", {}).get("leases", [])

    def ids_of_members(self) -> dict[str, int]:
        """The number of each member, by its id."""
        members = self.request("cluster/member/list", {})["members"]
        numbers = {url: number for number, url in enumerate(self.cluster.peers, 1)}
        return {member["ID"]: numbers[member["peerURLs"][0]] for member in members}

    def empty_the_store(self) -> None:
        self.request("kv/deleterange", ALL)
        for lease in self.leases():
            self.request("lease/revoke", lease)

    def run_steps(self) -> str:
        """Carry out the steps: the first that went otherwise than expected, "" if none did."""
        try:
            for number, step in enumerate(self.case["steps"], 1):
                got = getattr(self, step["op"])(step)
                expected = step.get("expect")
                if expected is None or step.get("quiet"):
                    continue
                if "ttl_slack" in step:
                    delay_s = time.time() - self.recorded_now_s
                    got = with_slack(got, expected, step["ttl_slack"], delay_s)
                if got != expected:
                    request = {name: value for name, value in step.items() if name != "expect"}
                    mismatch = f"step {number}: {request}\nexpected {expected}\nbut got  {got}"
                    self.timers.raise_if_late(mismatch)
                    return mismatch
            return ""
        finally:
            self.timers.clear()
            for stream in self.streams.values():
                stream.close()

    # -- steps --------------------------------------------------------------------------------

    def call(self, step: Step) -> dict[str, Any]:
        body = self.fill(step["body"]) if "body" in step else self.body(step.get("json", {}))
        headers = {name: self.fill(value) for name, value in step.get("headers", ())}
        expected = step.get("expect", {}).get("json", {})
        if step["path"] in {"/v3/lease/grant", "/v3/lease/keepalive"}:
            self.timers.start(int(expected.get("result", expected).get("TTL", 0)))
        with closing(HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT_S)) as connection:
            connection.request(step.get("method", "POST"), step["path"], body, headers)
            response = connection.getresponse()
            text = response.read().decode()
        if step["path"] == "/v3/lease/keepalive" and '"TTL"' in text:
            self.timers.forget_all_but_the_last()
        is_change = re.search("/member/(add|remove|update|promote)", step["path"])
        if is_change and response.status == 200 and len(self.cluster.clients) > 1:
            wait_until_a_change_is_applied(self.cluster.clients)
        names = ("content-type", "allow", *step.get("cmp_headers", ()))
        got: dict[str, Any] = {name: response.headers[name] for name in names}
        got = {name: value for name, value in got.items() if value is not None}
        got["status"] = response.status
        if step.get("look") == "status":
            return got
        if "json" not in (response.headers["content-type"] or ""):
            return {**got, "text": text} if text else got
        if step.get("look") == "snapshot":
            return {**got, **snapshot_properties(text)}
        payload = json.loads(text)
        for variable, path in step.get("save", {}).items():
            value = payload
            for part in path.split("."):
                value = value[part]
            self.values[variable] = value
        if step.get("look") == "keys":
            return {**got, "keys": value_types(payload)}
        normalised = self.normalise(payload)
        if step.get("words") == "any":
            normalised |= {name: "<words>" for name in ("error", "message") if normalised.get(name)}
        return {**got, "json": normalised}

    def stream(self, step: Step) -> None:
        body = "\n".join(map(self.body, step["send"]))
        revision = self.revision()
        stream = self.streams[step["id"]] = Stream(self.port, step["path"], body)
        if step["path"].endswith(("/lock", "/campaign")):
            wait_until(lambda: self.revision() > revision, "its key is not in the queue")
        else:  # a watch confirms that it exists, and an observer reports the leader
            wait_until(lambda: stream.messages, "the stream has not begun")

    def join(self, step: Step) -> dict[str, Any]:
        stream, expected = self.streams[step["id"]], step["expect"]["messages"]
        is_whole = step.get("look") == "whole"

        def received_messages() -> list[Any]:
            messages = list(stream.messages)
            return (
                messages
                if is_whole
                else [event for message in messages for event in split_events(message)]
            )

        if any("event" in message for message in expected):
            self.timers.clear()
        with suppress(WaitTimeoutError):  # the comparison says what is missing
            wait_until(lambda: len(received_messages()) >= len(expected))
        self.revision()  # lets an unexpected message arrive
        return {
            "status": stream.status,
            "messages": [self.normalise(message) for message in received_messages()],
        }

    def sleep(self, step: Step) -> None:
        """Let the time pass. If it is for leases to expire, wait only until they have."""
        seconds = step["seconds"]
        if self.timers.all_end_within(seconds):
            self.timers.clear()
            wait_until(lambda: all(self.granted_ttl(lease) > seconds for lease in self.leases()))
        else:
            wait_until(elapsed(seconds))
            self.recorded_now_s += seconds

    def granted_ttl(self, lease: dict[str, str]) -> int:
        return int(self.request("lease/timetolive", lease).get("grantedTTL", 0))

    def at(self, step: Step) -> None:
        self.port = self.cluster.specs[step["member"] - 1].ports[0]

    def restart(self, step: Step) -> None:
        self.cluster.kill(1)
        self.recorded_now_s = time.time()  # a restart renews all leases
        self.cluster.start(1).wait_until_serving()

    # -- what is sent -------------------------------------------------------------------------

    def request(self, path: str, body: object) -> Any:
        """Ask for something that belongs to no step."""
        step = {"path": f"/v3/{path}", "body": json.dumps(body)}
        with closing(HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT_S)) as connection:
            connection.request("POST", step["path"], step["body"])
            return json.loads(connection.getresponse().read())

    def fill(self, text: str) -> str:
        return Templates("", getattr(self, "base", 0), self.values).fill(text)

    def body(self, payload: object) -> str:
        return json.dumps(encode_b64_fields(json.loads(self.fill(json.dumps(payload)))))

    # -- what came ----------------------------------------------------------------------------

    def normalise(self, value: Any, name: str = "", within: str = "") -> Any:
        """An answer, with names for what differs from run to run."""
        if isinstance(value, dict):
            return {key: self.normalise(item, key, name or within) for key, item in value.items()}
        if isinstance(value, list):
            items = [self.normalise(item, name, name) for item in value]
            return sorted(items, key=json.dumps) if name in IN_ANY_ORDER else items
        if name in {"hash", "token"}:
            return f"<{name}>"
        if not isinstance(value, str):
            return value
        if name in REVISIONS:
            return f"@{int(value) - self.base:+}"
        if name in NUMBERS:
            return "<number>" if int(value) > 0 else value
        if name == "version" and "." in value:
            return "<version>"
        if name == "cluster_id":
            return "<cluster>"
        if name in {"member_id", "memberID", "leader", "ID"} and value in self.members:
            return f"<member{self.members[value]}>"
        if name == "ID" and int(value) >= MIN_GENERATED_ID:
            kind = "new" if within in {"member", "members"} else "lease"
            return self.generated_ids.setdefault(value, f"<{kind}{len(self.generated_ids) + 1}>")
        if name in TEXTS:
            return to_readable(value)
        for address, placeholder in self.addresses.items():
            value = re.sub(rf"{re.escape(address)}(?!\d)", placeholder, value)
        return value


def encode_b64_fields(payload: Any) -> Any:
    """`b64:TEXT` as base64."""
    if isinstance(payload, dict):
        return {name: encode_b64_fields(value) for name, value in payload.items()}
    if isinstance(payload, list):
        return [encode_b64_fields(item) for item in payload]
    if isinstance(payload, str) and payload.startswith("b64:"):
        return base64.b64encode(payload[4:].encode()).decode()
    return payload


def to_readable(value: str) -> str:
    """Base64 of a text, as `b64:TEXT`; anything else as it is."""
    try:
        text = base64.b64decode(value, validate=True).decode()
    except ValueError:
        return value
    is_canonical = base64.b64encode(text.encode()).decode() == value
    return f"b64:{text}" if text.isprintable() and is_canonical else value


def split_events(message: Any) -> list[Any]:
    """The events of a message, one by one: how they are grouped is left free."""
    result = message.get("result", {})
    watcher = {"watch_id": result["watch_id"]} if "watch_id" in result else {}
    events = [{**watcher, "event": event} for event in result.get("events", ())]
    return events or [message]


def value_types(value: Any) -> Any:
    """The names of an answer, and what kind of value each has."""
    if isinstance(value, dict):
        return {name: value_types(item) for name, item in value.items()}
    return "string" if isinstance(value, str) else "number"


def snapshot_properties(text: str) -> dict[str, bool | int]:
    """Whether the pieces of a database are one, with its digest at the end."""
    chunks = [json.loads(line)["result"] for line in text.splitlines()]
    remaining = [int(chunk.get("remaining_bytes", 0)) for chunk in chunks]
    data = b"".join(base64.b64decode(chunk["blob"]) for chunk in chunks)
    return {
        "bolt_file": data[16:20] == BOLT_MAGIC,
        "digest_at_end": sha256(data[:-32]).digest() == data[-32:],
        "remaining_falls": remaining == sorted(remaining, reverse=True),
        "last_remaining": remaining[-1],
    }


def with_slack(got: Any, expected: Any, slack: int, delay_s: float) -> Any:
    """A response, with its TTL as expected if it is close, or lower only by the run's delay."""
    ttl, expected_ttl = (response.get("json", {}).get("TTL") for response in (got, expected))
    if ttl and expected_ttl and -slack <= int(expected_ttl) - int(ttl) <= slack + delay_s:
        return {**got, "json": {**got["json"], "TTL": expected_ttl}}
    return got
