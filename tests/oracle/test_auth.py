"""Users, roles and passwords: the same answers from both, and each reads what the other wrote."""

import base64
import json
from contextlib import closing
from pathlib import Path

import pytest

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.conformance.exchange import Connection, ConnectionClosedError, RawResponse
from tests.support.processes import OURS, REAL
from tests.support.waiting import wait_until

USERS, ROLES, ENABLE = "/v2/auth/users/", "/v2/auth/roles/", "/v2/auth/enable"
COMPARED_HEADERS = (
    "content-type",
    "allow",
    "x-etcd-cluster-id",
    "x-content-type-options",
    "www-authenticate",
)
ROOT = "root:rootpw"

KIM = f"{USERS}kim"
CLERK = f"{ROLES}clerk"
GUEST = f"{ROLES}guest"

REQUESTS: list[tuple[str, str, str | bytes, str]] = [
    # by which methods
    *(
        (method, path, "", "")
        for method in ("POST", "HEAD", "PUT", "DELETE")
        for path in ("/v2/auth/users", "/v2/auth/roles", f"{USERS}a/b", "/v2/auth")
    ),
    *((method, KIM, "", "") for method in ("POST", "HEAD")),
    *((method, ENABLE, "", "") for method in ("POST", "HEAD", "DELETE")),
    ("GET", f"{ENABLE}/", "", ""),
    ("DELETE", KIM, "", ""),
    # what a body may be
    *(
        ("PUT", KIM, body, "")
        for body in ("", "null", "[]", "{}", "7", '{"user":"kim","password":5}')
    ),
    ("PUT", KIM, b'{"user":"kim","password":"\xff"}', ""),
    ("PUT", KIM, ' {"User":"kim","PASSWORD":"x"}trailing', ""),
    ("PUT", KIM, '{"user":"kim"}', ""),
    ("PUT", KIM, '{"user":"kim"}', ""),
    ("PUT", KIM, '{"user":"kim","password":"y","unknown":1}', ""),
    ("PUT", KIM, '{"user":"kim","password":"z","roles":["a"]}', ""),
    # her roles
    ("PUT", KIM, '{"user":"kim","grant":["r2","r1"]}', ""),
    ("GET", KIM, "", ""),
    ("PUT", KIM, '{"user":"kim","grant":["r2"]}', ""),
    ("PUT", KIM, '{"user":"kim","revoke":["r9"]}', ""),
    ("PUT", KIM, '{"user":"kim","grant":["q"],"roles":["w"]}', ""),
    ("PUT", KIM, '{"user":"kim","revoke":["r1","r2"]}', ""),
    ("PUT", KIM, '{"user":"kim","grant":["r1"],"revoke":["r1"]}', ""),
    ("PUT", f"{USERS}nobody", '{"user":"nobody","revoke":["r1"]}', ""),
    ("PUT", f"{USERS}c", '{"user":"c","password":"x","roles":["a","b","a"]}', ""),
    ("GET", "/v2/auth/users", "", ""),
    ("PUT", f"{USERS}root", '{"user":"root","password":"rootpw","roles":["zz"]}', ""),
    ("PUT", f"{USERS}root", '{"user":"root","revoke":["root"]}', ""),
    ("PUT", f"{USERS}root", '{"user":"root","revoke":["zz"]}', ""),
    ("GET", f"{USERS}root", "", ""),
    # a role's patterns
    *(
        ("PUT", CLERK, body, "")
        for body in (
            "{}",
            '{"role":"clerk"}',
            '{"role":"clerk","permissions":{"kv":{"read":null,"write":["/a"]}}}',
            '{"role":"clerk","grant":{"kv":{"read":["/b","/a"]}}}',
            '{"role":"clerk","permissions":{"kv":{"read":["x"]}},"grant":{"kv":{"read":["q"]}}}',
            '{"role":"clerk","revoke":{"kv":{"write":["/zz"]}}}',
            '{"role":"clerk","revoke":{"kv":{"read":["/a","/b"]}}}',
            '{"role":"clerk","grant":{"kv":{"read":["/a","/a"]}}}',
            '{"role":"clerk","grant":{"kv":{"read":["/a"],"write":["/ro/x"]}}}',
        )
    ),
    ("PUT", f"{ROLES}none", '{"role":"none","grant":{"kv":{"read":["/a"]}}}', ""),
    ("PUT", f"{ROLES}r%20x%2Fy", '{"role":"r x/y"}', ""),
    ("PUT", f"{ROLES}r%20x", '{"role":"r x"}', ""),
    ("PUT", f"{ROLES}_hid", '{"role":"_hid"}', ""),
    ("PUT", f"{ROLES}%C3%A9", '{"role":"\\u00e9"}', ""),
    ("GET", f"{ROLES}_hid", "", ""),
    ("GET", "/v2/auth/roles", "", ""),
    ("GET", "/v2/auth/roles?a=%zz", "", ""),
    ("PUT", f"{USERS}long", json.dumps({"user": "long", "password": "x" * 72}), ""),
    ("PUT", f"{USERS}long", '{"user":"long","grant":["clerk"]}', ""),
    # accounts are on
    ("PUT", "/v2/keys/two", "", ""),
    ("PUT", ENABLE, "", ""),
    ("GET", "/v2/auth/roles", "", ROOT),
    ("GET", "/v2/keys?recursive=true", "", ""),
    ("GET", "/v2/keys/?recursive=true", "", ""),
    ("GET", "/v2/keys", "", ""),
    ("GET", "/v2/keys/two?quorum=1x", "", "kim:wrong"),
    ("GET", "/v2/keys/two", "", "kim:wrong"),
    ("HEAD", "/v2/keys/two", "", "kim:wrong"),
    ("GET", ENABLE, "", "x:y"),
    ("GET", "/v2/keys/a", "", f"long:{'x' * 72}"),
    ("GET", "/v2/keys/a", "", f"long:{'x' * 71}y"),
    (
        "PUT",
        f"{ROLES}guest",
        '{"role":"guest","revoke":{"kv":{"write":["/*"],"read":["/*"]}}}',
        ROOT,
    ),
    ("PUT", f"{ROLES}guest", '{"role":"guest","grant":{"kv":{"read":["/two"]}}}', ROOT),
    *(
        (method, f"/v2/keys{path}", "", "")
        for method, path in (
            ("GET", "/two?recursive=true"),
            ("GET", "/two?wait=true&waitIndex=1"),
            ("GET", "/three"),
            ("PUT", "/two"),
            ("DELETE", "/two"),
            ("POST", "/two"),
        )
    ),
    ("PUT", KIM, '{"user":"kim","grant":["clerk"]}', ROOT),
    ("PUT", CLERK, '{"role":"clerk","grant":{"kv":{"read":["/ro/*"]}}}', ROOT),
    *(
        (method, f"/v2/keys{path}", "", "kim:y")
        for method, path in (
            ("GET", "/ro"),
            ("GET", "/ro/"),
            ("GET", "/ro/y"),
            ("GET", "/ro?recursive=true"),
            ("GET", "/ro/?recursive=true"),
            ("GET", "/rox"),
            ("POST", "/ro/x"),
            ("DELETE", "/ro/x?recursive=true"),
            ("DELETE", "/ro/x?dir=true"),
        )
    ),
    ("PUT", KIM, '{"user":"kim","password":"other"}', "kim:y"),
    ("DELETE", f"{USERS}root", "", ROOT),
    ("PUT", ENABLE, "", ROOT),
    ("DELETE", ENABLE, "", "kim:y"),
    ("DELETE", ENABLE, "", ROOT),
    ("DELETE", ENABLE, "", ""),
]


@pytest.fixture
def both_servers(tmp_path: Path):
    """The real etcd and ours, side by side, not in one cluster."""
    clusters = [Cluster(tmp_path / name, [command]) for name, command in (("a", REAL), ("b", OURS))]
    try:
        for cluster in clusters:
            cluster.wait_until_they_serve()
        yield clusters
    finally:
        for cluster in clusters:
            cluster.kill_all()


def send_request(
    port: int, method: str, target: str, body: str | bytes = "", credentials: str = ""
) -> RawResponse:
    headers = (
        [("Authorization", f"Basic {base64.b64encode(credentials.encode()).decode()}")]
        if credentials
        else []
    )
    sent = body.encode() if isinstance(body, str) else body
    with closing(Connection(port)) as connection:
        return connection.request(method, target, headers, sent if method == "PUT" else None, 20)


def comparable(response: RawResponse) -> tuple[int, bytes, dict[str, str]]:
    """What must be equal. Which cluster it is, and how far its log is, may differ."""
    headers = {name: text for name, text in response.headers.items() if name in COMPARED_HEADERS}
    if "x-etcd-cluster-id" in headers:
        headers["x-etcd-cluster-id"] = "present"
    return response.status, response.body, headers


def test_auth_responses_match_etcd(both_servers):
    for request in REQUESTS:
        theirs, ours = (
            comparable(send_request(cluster.specs[0].ports[0], *request))
            for cluster in both_servers
        )
        assert ours == theirs, request


def enable_auth(port: int) -> None:
    permissions = {"kv": {"read": ["/pub/*"], "write": []}}
    for path, payload in (
        (f"{USERS}root", {"user": "root", "password": "rootpw"}),
        (f"{ROLES}clerk", {"role": "clerk", "permissions": permissions}),
        (f"{ROLES}guest", {"role": "guest"}),
        (f"{USERS}kim", {"user": "kim", "password": "kimpw", "roles": ["clerk"]}),
    ):
        assert send_request(port, "PUT", path, json.dumps(payload)).status in {200, 201}
    assert send_request(port, "PUT", ENABLE).status == 200


def check_kim_permissions(port: int) -> None:
    assert send_request(port, "GET", "/v2/keys/pub/x", credentials="kim:kimpw").status == 404
    assert send_request(port, "GET", "/v2/keys/other", credentials="kim:kimpw").status == 401
    assert send_request(port, "GET", "/v2/keys/pub/x", credentials="kim:wrong").status == 401
    assert send_request(port, "GET", "/v2/keys/pub/x").status == 401


@pytest.mark.parametrize("order", [(OURS, REAL), (REAL, OURS)], ids=["theirs", "ours"])
def test_accounts_written_by_one_implementation_are_read_by_the_other(order, tmp_path: Path):
    cluster = Cluster(tmp_path, [order[0]])
    try:
        cluster.wait_until_they_serve()
        enable_auth(cluster.specs[0].ports[0])
        cluster.end(1)
        cluster.specs[0].command = order[1]
        cluster.start(1).wait_until_serving()
        check_kim_permissions(cluster.specs[0].ports[0])
    finally:
        cluster.kill_all()


def test_mixed_cluster_shares_its_accounts(tmp_path: Path):
    cluster = Cluster(tmp_path, [OURS, REAL, OURS], STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        ports = [spec.ports[0] for spec in cluster.specs]
        enable_auth(ports[1])

        def all_require_auth() -> bool:
            return all(send_request(port, "GET", "/v2/keys/pub/x").status == 401 for port in ports)

        wait_until(all_require_auth, cluster.server_logs)
        for port in ports:
            check_kim_permissions(port)
        payload = json.dumps({"user": "kim", "password": "newpw"})
        assert send_request(ports[0], "PUT", KIM, payload, ROOT).status == 200

        def etcd_accepts_new_password() -> bool:
            return (
                send_request(ports[1], "GET", "/v2/keys/pub/x", credentials="kim:newpw").status
                == 404
            )

        wait_until(etcd_accepts_new_password, cluster.server_logs)
    finally:
        cluster.kill_all()


@pytest.mark.parametrize(("command", "events"), [(REAL, 2), (OURS, 1)], ids=["theirs", "ours"])
def test_etcd_keeps_notifying_a_revoked_watcher_and_we_do_not(command, events, tmp_path: Path):
    """Differs: see learnetcd/etcd/api_v2/credentials.py."""
    cluster = Cluster(tmp_path, [command])
    try:
        cluster.wait_until_they_serve()
        port = cluster.specs[0].ports[0]
        enable_auth(port)
        header = ("Authorization", f"Basic {base64.b64encode(b'kim:kimpw').decode()}")
        target = "/v2/keys/pub/?wait=true&recursive=true&stream=true"
        with closing(Connection(port)) as watcher:
            watcher.send_request("GET", target, [header], None)
            assert watcher.head().status == 200
            assert send_request(port, "PUT", "/v2/keys/pub/a", credentials=ROOT).status == 201
            assert b"/pub/a" in watcher.chunk()
            revoked = json.dumps({"user": "kim", "revoke": ["clerk"]})
            assert send_request(port, "PUT", KIM, revoked, ROOT).status == 200
            assert send_request(port, "PUT", "/v2/keys/pub/b", credentials=ROOT).status == 201
            chunk = watcher.chunk()
        assert (b"/pub/b" in chunk) == (events == 2)
    finally:
        cluster.kill_all()


def test_empty_pattern_makes_etcd_disconnect_and_us_reject(both_servers):
    """Differs: see learnetcd/etcd/api_v2/accounts.py."""
    theirs, ours = (cluster.specs[0].ports[0] for cluster in both_servers)
    for port in (theirs, ours):
        enable_auth(port)
        empty = '{"role":"e","permissions":{"kv":{"read":[""]}}}'
        assert send_request(port, "PUT", f"{ROLES}e", empty, ROOT).status == 201
        assert send_request(port, "PUT", KIM, '{"user":"kim","grant":["e"]}', ROOT).status == 200
    with pytest.raises(ConnectionClosedError):
        send_request(theirs, "GET", "/v2/keys/x", credentials="kim:kimpw")
    assert send_request(ours, "GET", "/v2/keys/x", credentials="kim:kimpw").status == 401
