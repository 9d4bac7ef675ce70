"""The player: carries out the steps of a case, and compares what came with what is expected.

It is told how to reach the server: over sockets, or by plain calls. README.md says what each step
means.
"""

import base64
import json
from collections.abc import Callable
from typing import Any, Protocol
from urllib.parse import quote, urlencode

from tests.etcd.conformance.exchange import RawResponse
from tests.etcd.conformance.normalise import Normaliser, strip_scheme
from tests.etcd.conformance.responses import ResponseNormaliser, value_types, with_slack
from tests.etcd.conformance.templates import Templates
from tests.support.late_runs import LateRunError, ShortTimers
from tests.support.waiting import TIMEOUT_S

FORM = "application/x-www-form-urlencoded"
COMPARED_HEADERS = ("content-type", "allow", "location", "www-authenticate")
"""Headers that are compared as they are."""
REQUIRED_HEADERS = ("x-raft-index", "x-raft-term", "x-etcd-cluster-id")
"""Headers of which it is compared that they are there."""

Case = dict[str, Any]
Step = dict[str, Any]
Pairs = list[tuple[str, str]]


class Watch(Protocol):
    """A response that is still going on."""

    status: int
    headers: dict[str, str]

    def read_events(self, step: Step) -> tuple[list[bytes], bool]:
        """The events that have arrived by a `join` step, and whether the response has ended."""

    def close(self) -> None:
        """Lose interest."""


class Server(Protocol):
    """What the cases are played on."""

    values: dict[str, str]
    """For templates: `peer1`, `spare` ..."""
    addresses: dict[str, str]
    """For normalising: what is written for an address."""

    processes: list[object]
    """Those of its members. A server on a simulated clock has none."""

    size: int
    """How many members it has."""

    default_member: int
    """The server for steps that name none: the first member, or a proxy, which comes last."""

    def select_member(self, number: int) -> None:
        """Ask that member from now on; they are counted from 0."""

    def request(
        self, method: str, target: str, headers: Pairs, body: bytes | None, timeout_s: float
    ) -> RawResponse:
        """Send a request, and wait for the whole response."""

    def watch(self, target: str) -> Watch:
        """Send a GET, and wait for the head of the response only."""

    def raw(self, step: Step, texts: list[str]) -> dict[str, Any]:
        """Send bytes on a connection of their own."""

    def now(self) -> float:
        """What a wall clock shows, in seconds."""

    def sleep(self, seconds: float) -> None:
        """Let at least this much time pass."""

    def settle(self, condition: Callable[[], object]) -> None:
        """Give a server that is behind the time to make a condition true. It may stay false."""


class Player:
    """One case on one server."""

    def __init__(self, server: Server, case: Case) -> None:
        self.server = server
        self.case = case
        self.watches: dict[str, Watch] = {}
        self.initial_counters: dict[str, int] = {}
        self.timers = ShortTimers(server.processes)
        self.saved = dict(server.values)
        server.select_member(0)
        self.remove_all_keys()
        # (A server without the v2 interface has no index.)
        base = int(self.get("/v2/keys/").headers.get("x-etcd-index", 0))
        server.select_member(server.default_member)
        self.templates = Templates(f"c-{case['name']}", base, self.saved)
        ignores_indexes = case.get("index") == "ignore"
        self.responses = ResponseNormaliser(
            Normaliser(base, server.addresses, ignores_indexes), started_s=server.now()
        )

    def play(self) -> str:
        """Carry out the steps: the first that went otherwise than expected, "" if none did."""
        try:
            follows_sleep = False
            for number, step in enumerate(self.case["steps"], 1):
                if follows_sleep and step.get("method", "GET") == "GET":
                    self.server.settle(lambda step=step: not self.mismatch(step))
                if mismatch := self.mismatch(step):
                    self.timers.raise_if_late(mismatch)
                    return f"step {number}: {mismatch}"
                follows_sleep = step["op"] == "sleep"
            return ""
        except LateRunError:
            return ""
        finally:
            self.timers.clear()
            for watch in self.watches.values():
                watch.close()
            self.wait_for_watchers_to_close()

    def mismatch(self, step: Step) -> str:
        """Carry out a step: how its result differs from the recording, "" if it does not."""
        result = getattr(self, step["op"])(step)
        expected = step.get("expect")
        if expected is None or step.get("quiet"):
            return ""
        # On a busy machine, a key has lived for some time when the case asks for it.
        age_s = self.server.now() - self.responses.started_s
        result = with_slack(result, expected, step.get("ttl_slack", 0) + int(age_s))
        request = {name: value for name, value in step.items() if name != "expect"}
        return "" if result == expected else f"{request}\nexpected {expected}\nbut got  {result}"

    # -- steps --------------------------------------------------------------------------------

    def http(self, step: Step) -> dict[str, Any]:
        headers, body = self.headers_and_body(step)
        if (ttl := dict(step.get("form", ())).get("ttl", "")).isdecimal():
            self.timers.start(int(ttl))
        for _ in range(step.get("times", 1)):
            response = self.server.request(
                step["method"], self.target(step), headers, body, step.get("timeout", TIMEOUT_S)
            )
        for name, path in step.get("save", {}).items():
            value = json.loads(response.body)
            for part in path.split("."):
                value = value[int(part) if isinstance(value, list) else part]
            self.saved[name] = value
        return self.normalise_response(step, response)

    def watch(self, step: Step) -> dict[str, Any]:
        self.watches[step["id"]] = self.server.watch(self.target(step))
        return {}

    def join(self, step: Step) -> dict[str, Any]:
        watch = self.watches[step["id"]]
        self.timers.raise_if_late("the watch may have begun after the key expired")
        self.timers.clear()
        raw_events, ended = watch.read_events(step)
        self.responses.now_s = self.server.now()
        events = [self.responses.json(json.loads(event)) for event in raw_events]
        headers = self.normalise_headers(watch.headers, step)
        return {"status": watch.status, "headers": headers, "events": events, "ended": ended}

    def sleep(self, step: Step) -> dict[str, Any]:
        self.timers.clear()
        self.server.sleep(step["seconds"])
        return {}

    def same(self, step: Step) -> dict[str, Any]:
        """Ask all members, until they agree."""
        responses: list[RawResponse] = []

        def all_agree() -> bool:
            responses[:] = [
                self.get_from_member(number, step) for number in range(self.server.size)
            ]
            results = [self.normalise_response(step, response) for response in responses]
            return all(result == results[0] for result in results)

        self.server.settle(all_agree)
        agree = all_agree()
        self.server.select_member(0)
        first = {"status": responses[0].status}
        return {"members_agree": agree, "members": len(responses), "first": first}

    def get_from_member(self, number: int, step: Step) -> RawResponse:
        self.server.select_member(number)
        return self.get(self.target(step))

    def leader(self, step: Step) -> dict[str, Any]:
        self.server.select_member(self.leader_and_follower_indexes()[0])
        return {}

    def follower(self, step: Step) -> dict[str, Any]:
        self.server.select_member(self.leader_and_follower_indexes()[1])
        base = self.responses.normaliser.base  # it may not have applied the earlier cases yet
        self.server.settle(lambda: int(self.get("/v2/keys/").headers["x-etcd-index"]) >= base)
        return {}

    def leader_and_follower_indexes(self) -> tuple[int, int]:
        """The URLs of the leader and of another member."""
        leader = json.loads(self.get("/v2/members/leader").body)
        name = self.server.addresses[strip_scheme(leader["peerURLs"][0])]
        indexes = [index for index in range(self.server.size) if name == f"<peer{index + 1}>"]
        return indexes[0], (indexes[0] + 1) % self.server.size

    def stats(self, step: Step) -> dict[str, Any]:
        counters = json.loads(self.get("/v2/stats/store").body)
        if step["mark"] == "begin":
            self.initial_counters = counters
            return {}
        delta = {name: counters[name] - self.initial_counters[name] for name in counters}
        only = step.get("only", delta.keys() - {"getsSuccess", "getsFail", "watchers"})
        return {"delta": {name: delta[name] for name in delta if name in only}}

    def raw(self, step: Step) -> dict[str, Any]:
        texts = [self.templates.fill(text) for text in step["send"]]
        result = self.server.raw(step, texts)
        result["responses"] = [
            self.normalise_response({}, response) if isinstance(response, RawResponse) else response
            for response in result["responses"]
        ]
        return result

    # -- what is sent -------------------------------------------------------------------------

    def target(self, step: Step) -> str:
        query = f"?{step['query']}" if step.get("query") else ""
        return self.templates.fill(step["path"] + query)

    def headers_and_body(self, step: Step) -> tuple[Pairs, bytes | None]:
        headers = [(name, self.templates.fill(value)) for name, value in step.get("headers", ())]
        if "auth" in step:
            credentials = base64.b64encode(self.templates.fill(step["auth"]).encode()).decode()
            headers.append(("Authorization", f"Basic {credentials}"))
        if "form" in step:
            headers.append(("Content-Type", FORM))
            filled = [(name, self.templates.fill(value)) for name, value in step["form"]]
            return headers, urlencode(filled).encode()
        body = step.get("body")
        return headers, None if body is None else self.templates.fill(body).encode()

    # -- what came ----------------------------------------------------------------------------

    def normalise_response(self, step: Step, response: RawResponse) -> dict[str, Any]:
        self.responses.now_s = self.server.now()
        headers = self.normalise_headers(response.headers, step)
        result: dict[str, Any] = {"status": response.status, "headers": headers}
        text = response.body.decode()
        match step.get("look"):
            case "none":
                pass
            case "names":
                result["has"] = {word: word in text for word in step["words"]}
            case "keys":
                result["keys"] = value_types(json.loads(text), tuple(step.get("drop", ())))
            case None:
                is_json = response.headers.get("content-type", "").startswith("application/json")
                if text and is_json:
                    is_sorted = "sorted=true" in step.get("query", "")
                    result["json"] = self.responses.json(json.loads(text), is_sorted=is_sorted)
                elif text:
                    result["text"] = self.responses.text(text)
        if step.get("raw"):
            result["raw"] = self.responses.raw(text)
        return result

    def normalise_headers(self, headers: dict[str, str], step: Step) -> dict[str, str]:
        compared = (*COMPARED_HEADERS, *step.get("cmp_headers", ()))
        normalised = {name: headers[name] for name in compared if name in headers}
        normalised |= dict.fromkeys(
            (name for name in REQUIRED_HEADERS if name in headers), "present"
        )
        if "x-etcd-index" in headers:
            normalised["x-etcd-index"] = self.responses.normaliser.index(
                int(headers["x-etcd-index"])
            )
        if "location" in normalised:
            normalised["location"] = self.responses.text(normalised["location"])
        return normalised

    # -- before and after a case --------------------------------------------------------------

    def get(self, target: str) -> RawResponse:
        return self.server.request("GET", target, [], None, TIMEOUT_S)

    def remove_all_keys(self) -> None:
        response = self.get("/v2/keys/")
        if response.status != 200:
            return
        for node in json.loads(response.body)["node"].get("nodes", ()):
            target = f"/v2/keys{quote(node['key'])}?recursive=true"
            self.server.request("DELETE", target, [], None, TIMEOUT_S)

    def wait_for_watchers_to_close(self) -> None:
        """The next case may count watchers, and a server may notice a closed connection late."""
        if self.watches:
            self.server.settle(lambda: not json.loads(self.get("/v2/stats/store").body)["watchers"])
