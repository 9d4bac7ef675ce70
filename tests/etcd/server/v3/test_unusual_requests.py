"""No request ends a member or the screen: not the deepest, and not one with odd values."""

import json
import socket
from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from enum import IntEnum
from http.client import HTTPConnection
from pathlib import Path
from random import Random
from typing import Any

import pytest

from learnetcd.etcd.api_v3.message_json import to_json
from learnetcd.etcd.api_v3.services import GATEWAY
from learnetcd.etcd.server.http.explain_header import REQUEST_HEADER
from learnetcd.etcd.server.v3.gateway import BLOCKING_METHODS
from learnetcd.etcd.wire.proto3 import CODECS, Message, Presence, Row, Scalar
from learnetcd.stepping.session.session import Session, Subject
from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S


@contextmanager
def recording_server(folder: Path) -> Iterator[Process]:
    """A server that records all; it must end well, and then the screen must explain all of it."""
    recording = folder / "odd.recording"
    flags = (f"--record={recording}", "--trace-stream", "--bcrypt-cost=4")
    server = Process(OURS, folder / "data", *flags)
    try:
        yield server.wait_until_ready()
    finally:
        server.stop()
        assert not server.error_lines()
    session, explained = Session.load(recording), set()
    last = session.view().length
    assert session.narration(1, last)
    for step in (*range(1, last, 40), last):
        session.seek(step)
        for client in session.view().clients:
            if client.id not in explained:
                explained.add(client.id)
                assert session.why(Subject.client(client.id)).title
                assert "None" not in client.exchange().etcdctl


def post(server: Process, path: str, body: str, token: str = "") -> tuple[int, Any]:
    """The status and the first line of the answer; the server explains what it can."""
    with closing(HTTPConnection("127.0.0.1", server.port, timeout=TIMEOUT_S)) as client:
        client.request("POST", f"/v3/{path}", body, {REQUEST_HEADER: "1", "Authorization": token})
        if GATEWAY[path].path in BLOCKING_METHODS:
            client.sock.settimeout(0.01)
        with suppress(socket.timeout), client.getresponse() as response:
            return response.status, json.loads(response.readline() or "{}")
    return 0, {}


# --- cases ----------------------------------------------------------------------------------------


def nested(depth: int) -> str:
    put = '{"success":[{"request_put":{"key":"YQ=="}}]}'
    return '{"success":[{"request_txn":' * depth + put + "}]}" * depth


CASES = [
    ("kv/compaction", "{}", None),
    ("watch", '{"create_request":{"key":"YQ==","start_revision":-1}}', None),
    ("kv/txn", nested(127), None),
    ("kv/txn", nested(149), "etcdserver: too many operations in txn request"),
    ("kv/txn", nested(151), "the JSON is nested too deeply"),
    ("kv/txn", '{"compare":[{"key":"YQ==","target":"LEASE"}]}', None),
    ("kv/txn", '{"compare":[{"key":"YQ==","target":99,"result":99}]}', None),
    ("maintenance/alarm", '{"action":"ACTIVATE"}', "etcdserver: an alarm needs a member or a type"),
    ("maintenance/alarm", '{"action":"ACTIVATE","alarm":99}', None),
    ("maintenance/status", "{}", None),
    ("maintenance/hash", "{}", None),
]


def test_edge_case_requests_get_the_expected_responses(tmp_path):
    with recording_server(tmp_path) as server:
        errors = [post(server, path, body)[1].get("error") for path, body, _ in CASES]
    assert errors == [error for _, _, error in CASES]


# --- by chance ------------------------------------------------------------------------------------

EDGE_VALUES: dict[str, list[object]] = {
    "bytes": [b"a", b"a", b"b", b"a/1", b"", b"\0", b"a\0", b"\xff", b"z" * 300, b"\n\x1b["],
    "string": ["ann", "clerk", "", "é\n", "\0", "x" * 300],
    "bool": [False, True],
    "int64": [0, 1, 2, 3, 7, 50, -1, -2, 9 * 10**9, (1 << 63) - 1, -(1 << 63)],
    "uint64": [0, 1, (1 << 64) - 1],
}
"""Few values of each type, so that requests meet."""

EXCLUDED_PATHS = ("cluster/member/add", "auth/enable", "auth/disable")
"""After these, the other requests would all get the same answer."""
PATHS = [path for path in GATEWAY if path not in EXCLUDED_PATHS]
PATHS += ["kv/txn", "kv/put", "kv/range", "watch"] * 6


def random_message(message: type[Message], rng: Random, depth: int = 0) -> Message:
    rows = CODECS[message].rows
    union_row = rng.choice([row for row in rows if row.presence is Presence.UNION] or [None])
    values = {}
    for row in rows:
        if row.presence is Presence.REPEATED:
            count = rng.randrange(3) if depth < 5 else 0
            values[row.name] = tuple(random_value(row, rng, depth) for _ in range(count))
        elif row.presence is Presence.ONCE or row is union_row:
            is_main = row is union_row or row.name in ("key", "name")
            if rng.random() < (0.95 if is_main else 0.4):
                values[row.name] = random_value(row, rng, depth)
    return message(**values)


def random_value(row: Row, rng: Random, depth: int) -> object:
    if isinstance(row.type, Scalar):
        return rng.choice(EDGE_VALUES[row.type.name])
    if issubclass(row.type, IntEnum):
        return rng.choice([*row.type, *row.type, -1, 99])
    return random_message(row.type, rng, depth + 1)


def tokens_of(server: Process) -> list[str]:
    """Switch authentication on: mostly the token of root, and some that open less."""
    names = ("root", "ann")
    for name in names:
        post(server, "auth/user/add", json.dumps({"name": name, "password": "x"}))
    post(server, "auth/user/grant", '{"user":"root","role":"root"}')
    post(server, "auth/enable", "{}")
    root, ann = (
        post(server, "auth/authenticate", json.dumps({"name": name, "password": "x"}))[1]["token"]
        for name in names
    )
    return [root, root, root, ann, ""]


@pytest.mark.parametrize("seed", [0, 1])
def test_random_requests_get_responses(tmp_path, seed):
    rng, statuses = Random(seed), Counter[int]()
    with recording_server(tmp_path) as server:
        tokens = tokens_of(server) if seed % 2 else [""]
        for path in rng.choices(PATHS, k=250):
            body = to_json(random_message(GATEWAY[path].request, rng))
            statuses[post(server, path, body, rng.choice(tokens))[0]] += 1
    assert statuses[200] > 20
    assert statuses[400] > 20
