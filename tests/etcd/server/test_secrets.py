"""A server never shows a password, and warns when it has to record one."""

import base64
import json
import threading
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
import trio

from learnetcd.etcd.api_v2.trace_json import describe_event
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.server import assembly
from learnetcd.etcd.server.assembly import Server
from learnetcd.etcd.server.http.capture import redact_passwords
from learnetcd.etcd.server.observe.trace_stream import Formatters
from learnetcd.etcd.server.secure.passwords import Bcrypt
from learnetcd.stepping.session.real.member_status import status_of
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.recording import Recording
from tests.etcd.server.test_server import with_server
from tests.oracle.damage import post
from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S, eventually

SECRETS = ("swordfish", "open-sesame")
ROOT = "root:swordfish"


def basic(user: str) -> dict[str, str]:
    return {"Authorization": f"Basic {base64.b64encode(user.encode()).decode()}"}


class AuthClient:
    """A client beside a server of this process."""

    def __init__(self, server: Server, client: HttpClient) -> None:
        self.server = server
        self.client = client
        self.url = f"http://127.0.0.1:{server.ports.clients[0].getsockname()[1]}"
        self.responses: list[str] = []

    async def request(
        self, method: str, path: str, payload: Any = None, credentials: str = ""
    ) -> int:
        headers = {"X-Learnetcd-Explain": "yes", **(basic(credentials) if credentials else {})}
        body = b"" if payload is None else json.dumps(payload).encode()
        response = await self.client.request(self.url, method, path, headers, body)
        self.responses.append(repr(response))
        return response.status

    async def enable_auth(self) -> None:
        await self.request("PUT", "/v2/auth/users/root", {"user": "root", "password": SECRETS[0]})
        alice = {"user": "alice", "password": SECRETS[1], "roles": ["guest"]}
        await self.request("PUT", "/v2/auth/users/alice", alice)
        assert await self.request("PUT", "/v2/auth/enable") == 200


def with_auth_client(folder: Path, test: Any, **settings: bool) -> None:
    async def run(server: Server) -> None:
        async with HttpClient(timeout_s=TIMEOUT_S) as client:
            await test(AuthClient(server, client))

    with_server(
        folder, run, formatters=Formatters(describe_event, status_of), bcrypt_cost=4, **settings
    )


def contains_no_secrets(text: str) -> bool:
    encoded = [base64.b64encode(f"{user}:{secret}".encode()).decode() for user, secret in USERS]
    return not any(secret in text for secret in (*SECRETS, *encoded, "$2a$"))


USERS = (("root", SECRETS[0]), ("alice", SECRETS[1]))


def test_explain_and_trace_output_contain_no_password(tmp_path: Path):
    async def test(auth: AuthClient) -> None:
        received: list[str] = []
        async with trio.open_nursery() as nursery:

            async def listen(headers: dict[str, str]) -> None:
                async with auth.client.stream(auth.url, "/debug/trace", headers) as (_, connection):
                    with suppress(NoResponseError):
                        while chunk := await connection.read_chunk():
                            received.append(chunk.decode())

            nursery.start_soon(listen, {})
            await eventually(lambda: bool(received))
            await auth.enable_auth()
            await eventually(lambda: not nursery.child_tasks)  # the anonymous stream has ended
            nursery.start_soon(listen, basic(ROOT))
            await eventually(lambda: '"watcher":2' in "".join(received).replace(" ", ""))
            assert await auth.request("PUT", "/v2/keys/x", credentials=ROOT) == 201
            assert await auth.request("GET", "/v2/auth/users", credentials=ROOT) == 200
            await eventually(lambda: "/x" in "".join(received))
            nursery.cancel_scope.cancel()
        assert contains_no_secrets("".join(received))
        assert contains_no_secrets("".join(auth.responses))
        assert any("X-Learnetcd-Trace".lower() in response for response in auth.responses)

    with_auth_client(tmp_path, test, trace_stream=True)


def test_debug_endpoints_require_root_when_auth_is_enabled(tmp_path: Path):
    async def test(auth: AuthClient) -> None:
        assert await auth.request("GET", "/debug/member") == 200
        await auth.enable_auth()
        for path in ("/debug/member", "/debug/trace"):
            for credentials in ("", "alice:open-sesame", "root:wrong"):
                assert await auth.request("GET", path, credentials=credentials) == 401
        assert await auth.request("PUT", "/debug/gates/synced", credentials="") == 401
        assert await auth.request("GET", "/debug/member", credentials=ROOT) == 200

    with_auth_client(tmp_path, test, trace_stream=True, allow_hold=True)


def test_disconnect_during_a_password_check_is_harmless(tmp_path: Path):
    async def test(auth: AuthClient) -> None:
        await auth.enable_auth()
        header = basic(ROOT)["Authorization"]
        head = f"GET /v2/keys/x HTTP/1.1\r\nHost: h\r\nAuthorization: {header}\r\n\r\n".encode()
        for _ in range(5):
            async with await trio.open_tcp_stream(
                *auth.server.ports.clients[0].getsockname()
            ) as client:
                await client.send_all(head)
        assert await auth.request("GET", "/v2/keys/x", credentials=ROOT) == 404

    with_auth_client(tmp_path, test)


def test_no_client_waits_while_the_password_of_another_is_checked(tmp_path: Path, monkeypatch):
    may_end = threading.Event()

    class Slow(Bcrypt):
        def matches(self, password: str, stored_hash: str) -> bool:
            return may_end.wait(TIMEOUT_S)

    monkeypatch.setattr(assembly, "Bcrypt", lambda _: Slow(cost=4))

    async def test(auth: AuthClient) -> None:
        await auth.enable_auth()
        statuses: list[int] = []

        async def with_password() -> None:
            statuses.append(await auth.request("GET", "/v2/keys/x", credentials=ROOT))

        async with trio.open_nursery() as nursery:
            for _ in range(5):
                nursery.start_soon(with_password)
            for _ in range(20):
                assert await auth.request("PUT", "/v2/keys/y") in {200, 201}  # a guest
            assert statuses == []
            may_end.set()
        assert statuses == [404] * 5

    with_auth_client(tmp_path, test)


def test_server_log_and_recording_contain_no_password(tmp_path: Path):
    recording = tmp_path / "a.recording"
    server = Process(OURS, tmp_path / "data", f"--record={recording}", "--log-level=debug")
    try:
        server.wait_until_ready()

        async def send_requests() -> None:
            async with HttpClient(timeout_s=TIMEOUT_S) as client:
                for path, payload in (
                    ("/v2/auth/users/root", {"user": "root", "password": SECRETS[0]}),
                    ("/v2/auth/users/alice", {"user": "alice", "password": SECRETS[1]}),
                    ("/v2/auth/enable", None),
                ):
                    body = b"" if payload is None else json.dumps(payload).encode()
                    response = await client.request(server.url, "PUT", path, {}, body)
                    assert response.status in {200, 201}
                await client.request(server.url, "GET", "/v2/keys/x", basic(ROOT))
                await client.request(server.url, "GET", "/v2/keys/x", basic("alice:wrong"))

        trio.run(send_requests)
    finally:
        server.stop()
    assert contains_no_secrets(server.server_log())
    text = recording.read_text(encoding="utf-8")
    assert not [secret for secret in SECRETS if secret in text]
    assert "in plain text" not in server.server_log()
    assert "$2a$" in text  # what a log holds, a recording must hold, or it could not be played
    world = Recording.read(recording).play().world
    [member_id] = world.alive_ids
    assert world.member(member_id).statistics


@pytest.mark.parametrize("logs_in", [False, True])
def test_no_file_gets_a_v3_password_and_only_a_token_causes_a_warning(tmp_path: Path, logs_in):
    recording = tmp_path / "a.recording"
    server = Process(OURS, tmp_path / "data", f"--record={recording}", "--snapshot-count=2")
    try:
        server.wait_until_ready()
        post(server, "auth/user/add", {"name": "root", "password": SECRETS[0]})
        post(server, "auth/user/changepw", {"name": "root", "password": SECRETS[1]})
        post(server, "auth/user/grant", {"user": "root", "role": "root"})
        post(server, "auth/enable", {})
        for _ in range(2 if logs_in else 0):
            assert post(server, "auth/authenticate", {"name": "root", "password": SECRETS[1]})
    finally:
        server.stop()
    assert server.server_log().count("passwords or tokens in plain text") == int(logs_in)
    assert bool(Session.load(recording).sharing_warning()) == logs_in
    assert contains_no_secrets(server.server_log())
    for path in [recording, *(tmp_path / "data").glob("member/*/*")]:
        content = path.read_bytes()
        assert path.stat().st_mode & 0o077 == 0
        for secret in map(str.encode, SECRETS):
            assert secret not in content
            assert secret.hex().encode() not in content


def test_a_password_that_bcrypt_would_truncate_is_rejected(tmp_path: Path):
    async def test(auth: AuthClient) -> None:
        for password, fits in (("é" * 36 + "x", False), ("é" * 36, True)):
            user = {"name": "a", "user": "a", "password": password}
            assert (await auth.request("POST", "/v3/auth/user/add", user) == 200) == fits
            assert (await auth.request("PUT", "/v2/auth/users/a", user) == 201) == fits

    with_auth_client(tmp_path, test)


def test_v2_is_no_way_around_v3_authentication(tmp_path: Path):
    changes = [
        ("POST", "/v2/members", {"peerURLs": ["http://127.0.0.1:1"]}),
        ("PUT", "/v2/members/1", {"peerURLs": ["http://127.0.0.1:1"]}),
        ("DELETE", "/v2/members/1", None),
        ("GET", "/v2/keys/x", None),
        ("GET", "/v2/keys/x?quorum=true", None),
        ("GET", "/v2/keys/x?wait=true", None),
        ("PUT", "/v2/keys/x", None),
        ("POST", "/v2/keys/x", None),
        ("DELETE", "/v2/keys/x", None),
        ("PUT", "/v2/auth/users/root", {"user": "root", "password": "mine"}),
        ("PUT", "/v2/auth/enable", None),
        ("GET", "/debug/member", None),
        ("GET", "/debug/trace", None),
    ]

    async def test(auth: AuthClient) -> None:
        for name, password in USERS:
            await auth.request("POST", "/v3/auth/user/add", {"name": name, "password": password})
        await auth.request("POST", "/v3/auth/user/grant", {"user": "root", "role": "root"})
        assert await auth.request("POST", "/v3/auth/enable", {}) == 200
        for credentials in ("", "alice:open-sesame", "root:wrong", "root:"):
            for change in changes:
                assert await auth.request(*change, credentials) == 401, change
        assert await auth.request("PUT", "/v2/keys/x", credentials=ROOT) == 201
        assert await auth.request("GET", "/v2/keys/x", credentials=ROOT) == 200
        assert await auth.request("GET", "/v2/members") == 200
        for path, payload in [changes[9][1:], ("/v2/auth/enable", None)]:
            assert await auth.request("PUT", path, payload, ROOT) in {200, 201}
        assert await auth.request("DELETE", "/v2/members/1", None, "root:mine") == 404
        assert await auth.request("GET", "/v2/keys/x") == 200  # v2's own guest role allows it

    with_auth_client(tmp_path, test, trace_stream=True)


@pytest.mark.parametrize(
    ("captured", "redacted"),
    [
        (
            b"GET /v2/keys/x HTTP/1.1\r\naUthorization:  Basic cm9vdA==\r\nHost: h\r\n\r\n",
            b"GET /v2/keys/x HTTP/1.1\r\naUthorization: (not shown)\r\nHost: h\r\n\r\n",
        ),
        (
            b'PUT /v2/auth/users/a HTTP/1.1\r\nHost: h\r\n\r\n{"password":\n\n"x"}',
            b"PUT /v2/auth/users/a HTTP/1.1\r\nHost: h\r\n\r\n(not shown)",
        ),
        (b"PUT /v2/keys/x HTTP/1.1\r\n\r\nvalue=1", b"PUT /v2/keys/x HTTP/1.1\r\n\r\nvalue=1"),
    ],
)
def test_captured_requests_have_credentials_redacted(captured: bytes, redacted: bytes):
    assert redact_passwords(captured) == redacted
