"""Recorded answers of etcd 3.4.23, played on the store. See `tests/etcd/conformance/README.md`."""

import json

import pytest

from learnetcd.etcd.wire.rpcpb import watch
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from tests.etcd.conformance.templates import Templates
from tests.etcd.store_v3.gateway_json import parse_message, to_gateway_json
from tests.etcd.store_v3.member import CALLS, FakeMember
from tests.support.paths import ROOT

FILE = ROOT / "tests/etcd/conformance/v3_gateway_cases.json"
CASES = {case["name"]: case for case in json.loads(FILE.read_text(encoding="utf-8"))["cases"]}

AREAS = {"put", "range", "delete", "txn", "compact", "lease", "watch", "restart"}
CASE_NAMES = [name for name, case in CASES.items() if case["area"] in AREAS or name == "alarm"]
MEMBER_HEADER_FIELDS = {"cluster_id", "member_id", "raft_term"}


@pytest.mark.parametrize("name", CASE_NAMES)
def test_store_responds_as_etcd_does(name):
    runner = CaseRunner()
    for step in CASES[name]["steps"]:
        match step["op"]:
            case "call":
                runner.call(step)
            case "stream":
                runner.stream(step)
            case "join":
                runner.join(step)
            case "sleep":
                runner.member.sleep(step["seconds"])
            case "restart":
                runner.member.restart()
            case other:
                raise AssertionError(f"unknown step {other}")


class CaseRunner:
    """One case on a fresh member."""

    def __init__(self):
        self.member = FakeMember()
        self.base = self.member.store.revision
        self.values = {"M1": "1"}
        self.streams = {}
        """The watcher of each stream."""

    def fill_templates(self, template):
        """Put values in where the case has `$(...)`."""
        templates = Templates("", self.base, self.values)
        return json.loads(templates.fill(json.dumps(template)))

    def call(self, step):
        if step.get("expect", {}).get("status") == 404 and "json" not in step["expect"]:
            return  # the gateway has no such path
        kind, call = CALLS[step["path"].removeprefix("/v3/").replace("kv/lease/", "lease/")]
        try:
            response = call(
                self.member, parse_message(kind, self.fill_templates(step.get("json", {})))
            )
        except RpcError as error:
            got = {"error": str(error), "message": str(error), "code": error.status.code}
        else:
            got = to_gateway_json(response, self.base)
            for variable, field in step.get("save", {}).items():
                self.values[variable] = got[field]
        if "json" in step.get("expect", {}):
            expected = step["expect"]["json"]
            expected = expected.get("result", expected)
            assert without_ids(expected) == normalize(got, expected, step.get("ttl_slack", 0))

    def stream(self, step):
        """Watch. Each stream of the cases has one watcher, and its id there is 0."""
        create, *cancel = self.fill_templates(step["send"])
        watcher = self.streams[step["id"]] = len(self.streams)
        self.member.watch(
            watcher, parse_message(watch.WatchCreateRequest, create["create_request"])
        )
        if cancel and cancel[0]["cancel_request"]["watch_id"] == 0:
            self.member.hub.cancel(watcher)

    def join(self, step):
        """Compare the events, and that the past is forgotten. All else is said by the server."""
        expected = [
            item.get("event") or item["result"].get("compact_revision")
            for item in step["expect"]["messages"]
        ]
        expected = [item for item in expected if item is not None]
        for _ in range(int(step["timeout"])):
            if len(self.received_events(self.streams[step["id"]])) < len(expected):
                self.member.sleep(1)
        assert self.received_events(self.streams[step["id"]]) == expected

    def received_events(self, watcher):
        """All that a watcher was told so far."""
        got = []
        for notice in self.member.drain_notices():
            if notice.watcher_id == watcher:
                got += [to_gateway_json(event, self.base) for event in notice.events]
                if notice.compact_revision:
                    got.append(f"@{notice.compact_revision - self.base:+}")
        return got


def without_ids(expected):
    """What is expected of the store: the member adds its ids and its term."""
    if isinstance(expected, list):
        return [without_ids(item) for item in expected]
    if not isinstance(expected, dict):
        return expected
    items = (item for item in expected.items() if item[0] not in MEMBER_HEADER_FIELDS)
    return {name: without_ids(value) for name, value in items}


def normalize(response, expected, slack):
    """An answer without what the member adds, and with times as expected if they are close."""
    if isinstance(response, list):
        return [normalize(item, None, slack) for item in response]
    if not isinstance(response, dict):
        return response
    expected = expected or {}
    normalized = {}
    for name, value in response.items():
        other = expected.get(name)
        if name == "TTL" and other is not None and abs(int(value) - int(other)) <= slack:
            normalized[name] = other
        elif name == "ID" and int(value) >= 1 << 32:
            normalized[name] = "<lease1>"
        elif name == "memberID":
            normalized[name] = f"<member{value}>"
        elif name not in MEMBER_HEADER_FIELDS:
            normalized[name] = normalize(value, other, slack)
    return normalized
