"""The incidents of chapter 19: how each is caused on real servers, and how its repair is judged.

One function causes an incident, and a check runs after the learner's commands. The first leaves
what the second needs in `servers.notes`:

    orders      the keys and values that must survive
    ids         each member's ID, by its name
    padding     the keys under `tmp/` that must survive
    running     the servers that were running, which reveals a restart
    billing     the TLS context of a client that the learner cannot reconfigure
    seen        the last revision that a watcher could have seen
"""

import shutil
import ssl
import time
from datetime import UTC, datetime
from http.client import HTTPException, HTTPSConnection
from pathlib import Path
from secrets import token_hex
from typing import Any
from urllib.parse import urlsplit

from learnetcd.etcd.server.local.member_requests import post_v3
from learnetcd_lessons.checks.server_commands import serve_command
from learnetcd_lessons.checks.server_state import explain_outage, latest_configuration, longest_log
from learnetcd_lessons.checks.servers import TIMEOUT_S, Servers


def cluster_commands(*flags: str) -> str:
    """Return the commands that start m1, m2 and m3, each with its own flags. m1 will lead."""
    commands = []
    for number, member_flags in enumerate(flags, 1):
        timeout_ms = 1000 if number == 1 else 10_000
        commands.append(serve_command(number, f"--election-timeout {timeout_ms} {member_flags}"))
    return "\n".join(commands)


def call_v3(servers: Servers, method: str, number: int = 0, **fields: object) -> dict[str, Any]:
    """Call a v3 method, and retry until the response is a success or a final rejection."""
    deadline = time.monotonic() + TIMEOUT_S
    while True:
        response = post_v3(servers.running[number].url, method, **fields)
        # An error from the store, such as "mvcc: database space exceeded", is final.
        if "error" not in response or "mvcc: " in response["error"]:
            return response
        if time.monotonic() > deadline:
            raise OSError(response["error"])
        time.sleep(0.2)


def current_revision(servers: Servers) -> int:
    """Return the store's current revision."""
    return int(call_v3(servers, "kv/range", key=b"x")["header"]["revision"])


def put_orders(servers: Servers, numbers: range) -> dict[str, str]:
    """Write keys whose values a learner cannot guess, and return them."""
    orders = {f"orders/{number}": token_hex(8) for number in numbers}
    for key, value in orders.items():
        call_v3(servers, "kv/put", key=key.encode(), value=value.encode())
    return orders


def missing_orders(servers: Servers) -> list[str]:
    """Return the keys that should have survived and did not."""
    current_revision(servers)  # a linearizable read, after which the first server is up to date
    orders = servers.notes["orders"]
    return [key for key, value in orders.items() if servers.v3_value(0, key) != value]


def was_restarted(servers: Servers) -> bool:
    """Whether the learner stopped or started a server."""
    return servers.running != list(servers.notes["running"])


# --- a slow disk ----------------------------------------------------------------------------------

SLOW = "m3"
SLOW_CLUSTER = cluster_commands("", "", "--slow-disk 150ms")


def send_traffic(servers: Servers) -> None:
    """Give the histograms something to count."""
    for number in (0, 1, 2, 2, 2, 2):  # mostly through the slow member
        call_v3(servers, "kv/put", number, key=b"x", value=b"1")
    servers.notes["ids"] = {member["name"]: int(member["id"], 16) for member in servers.members()}


def check_slow_member_removed(servers: Servers) -> str:
    """Exactly the two healthy members are left."""
    if not servers.running or servers.running[0].name != "m1":
        return "m1 has a healthy disk, and you stopped it."
    configuration = latest_configuration(longest_log(servers.running))
    ids = servers.notes["ids"]
    for name in ("m1", "m2"):
        if ids[name] not in configuration.voters:
            return f"You removed {name}, whose disk is healthy. Now commits need the slow one."
    if ids[SLOW] in configuration.members:
        return "The member with the slow disk still belongs to the cluster, running or not."
    return explain_outage(servers.running)


# --- a full database ------------------------------------------------------------------------------

QUOTA = "--quota-backend-bytes 1000000"
FULL_CLUSTER = cluster_commands(QUOTA, QUOTA, QUOTA)
REPORT = b"x" * 100_000
REVISION_WHEN_FULL = 50
"""The number of reports that fit varies, but a learner's file needs a predictable revision."""
MAX_RECLAIMED_BYTES = 4 * len(REPORT)


def fill_database(servers: Servers) -> None:
    """Overwrite one large key until the cluster is out of space."""
    servers.notes.update(orders=put_orders(servers, range(3)), running=[*servers.running])
    # A full cluster still accepts deletes, so these keys let us advance the revision at the end.
    padding = [f"tmp/{number}".encode() for number in range(24)]
    for key in padding:
        call_v3(servers, "kv/put", key=key)
    written = 0
    while "error" not in call_v3(servers, "kv/put", key=b"report", value=REPORT):
        written += len(REPORT)
        _wait_for_files(servers, min_bytes_in_use=written)
    while not call_v3(servers, "maintenance/alarm").get("alarms"):
        call_v3(servers, "kv/put", key=b"report", value=REPORT)  # the alarm's proposal can be lost
    while current_revision(servers) < REVISION_WHEN_FULL:
        call_v3(servers, "kv/deleterange", key=padding.pop())
    servers.notes["padding"] = [key.decode() for key in padding]


def _wait_for_files(servers: Servers, min_bytes_in_use: int) -> None:
    """Wait for all database files to grow. The quota applies to them, and they lag behind."""
    deadline = time.monotonic() + TIMEOUT_S
    while True:
        sizes = [database_sizes(servers, number) for number in range(3)]
        have_grown = all(in_use >= min_bytes_in_use for _, in_use in sizes)
        if have_grown or time.monotonic() >= deadline:
            return
        time.sleep(0.05)


def database_sizes(servers: Servers, number: int) -> tuple[int, int]:
    """Return the size of a member's database file, and how much of it is in use."""
    status = call_v3(servers, "maintenance/status", number)
    return int(status["dbSize"]), int(status["dbSizeInUse"])


def check_space_reclaimed(servers: Servers) -> str:
    """Every member has a small file and all the data, and the alarm is off."""
    if was_restarted(servers):
        return "Keep all three members running: this can be repaired without a restart."

    def check() -> str:
        if lost := missing_orders(servers):
            return f"The key {lost[0]} is gone. Keep the current data, and discard only history."
        if servers.v3_value(0, "report") != REPORT.decode():
            return "The key report is gone. Keep the current data, and discard only history."
        for key in servers.notes["padding"]:
            if servers.v3_value(0, key) is None:
                return f"Do not delete any keys, however unimportant they look: {key} is gone."
        for number, server in enumerate(servers.running):
            size, in_use = database_sizes(servers, number)
            if size > MAX_RECLAIMED_BYTES:
                size_kb = size // 1000
                in_use_kb = in_use // 1000
                cause = "It has not been defragmented since the compaction."
                if in_use > MAX_RECLAIMED_BYTES:
                    cause = "The rest is history that has not been compacted."
                return (
                    f"{server.name}'s database file still has {size_kb:,} kB, of which "
                    f"{in_use_kb:,} kB are in use. The current data needs about 100 kB. {cause}"
                )
        if error := call_v3(servers, "kv/put", key=b"report", value=REPORT).get("error"):
            return (
                f"All three files are small again, but a write still fails: {error}. Is an alarm "
                "still active?"
            )
        return ""

    return servers.wait(check)


# --- expired certificates -------------------------------------------------------------------------

TLS_SERVER = """
learnetcd certs pki --client shop --client billing
learnetcd serve --name m1 --listen-client-urls http://127.0.0.1:2379,https://127.0.0.1:2479 \\
    --advertise-client-urls https://127.0.0.1:2479 --client-cert-auth \\
    --cert-file pki/server.pem --key-file pki/server-key.pem --trusted-ca-file pki/ca.pem
"""


def expire_certificates(servers: Servers) -> None:
    """Let the first year end. Billing's certificate was issued later, and is still valid."""
    from learnetcd.etcd.server.secure.renewal import renew  # its library is absent from a browser

    pki = servers.folder / "pki"
    shop = servers.folder / "shop"
    servers.notes.update(running=[*servers.running], billing=client_context(pki, "billing"))
    for name in ("billing.pem", "billing-key.pem", "client.pem", "client-key.pem"):
        (pki / name).unlink()
    renew(pki, days=-1)  # the new certificates expired yesterday
    shop.mkdir()
    for name in ("ca.pem", "shop.pem", "shop-key.pem"):
        shutil.copy(pki / name, shop)


def client_context(folder: Path, name: str) -> ssl.SSLContext:
    """Load a client's CA, certificate and key."""
    context = ssl.create_default_context(cafile=folder / "ca.pem")
    context.load_cert_chain(folder / f"{name}.pem", folder / f"{name}-key.pem")
    return context


def handshake_error(servers: Servers, context: ssl.SSLContext) -> str:
    """Send a request over TLS, and describe how it failed, or return ""."""
    port = urlsplit(servers.members()[0]["clientURLs"][0]).port
    connection = HTTPSConnection("127.0.0.1", port, context=context, timeout=TIMEOUT_S)
    try:
        connection.request("GET", "/version")
        connection.getresponse().read()
    except ssl.SSLCertVerificationError as error:
        return f"it rejects the server's certificate ({error.verify_message})"
    except OSError, HTTPException:
        return "the server does not accept its certificate"
    finally:
        connection.close()
    return ""


def describe_expired(folder: Path) -> str:
    """Return a sentence to append if the shop's certificate has expired, or else ""."""
    from learnetcd.etcd.server.secure.renewal import load_certificates  # absent from a browser

    for path, certificate in load_certificates(folder).items():
        if path.name == "shop.pem" and certificate.not_valid_after_utc < datetime.now(UTC):
            return " Its copy, shop/shop.pem, has expired."
    return ""


def check_clients_can_connect(servers: Servers) -> str:
    """Both clients connect to the same server process as before."""
    if was_restarted(servers):
        return "Keep m1 running: it reads its certificate again for each new connection."

    def check() -> str:
        try:
            shop = client_context(servers.folder / "shop", "shop")
        except OSError:
            return "The shop needs shop/ca.pem, shop/shop.pem and the matching shop/shop-key.pem."
        if error := handshake_error(servers, shop):
            return f"The shop cannot connect: {error}.{describe_expired(servers.folder / 'shop')}"
        if error := handshake_error(servers, servers.notes["billing"]):
            return f"The shop works, but billing, on another machine, cannot connect: {error}."
        return ""

    return servers.wait(check)


# --- a bad deletion -------------------------------------------------------------------------------


def delete_orders(servers: Servers) -> None:
    """Take three snapshots, the last of them after the orders were deleted for good."""

    def save(name: str) -> None:
        endpoint = servers.running[0].url
        code, output = servers.ctl("--endpoints", endpoint, "snapshot", "save", name, api=3)
        if code != 0:
            raise OSError(output.strip())

    orders = put_orders(servers, range(10))
    save("0300.db")
    orders |= put_orders(servers, range(10, 20))
    save("0400.db")
    put_orders(servers, range(20, 40))
    # "0" follows "/" in ASCII, so this range is the whole prefix.
    call_v3(servers, "kv/deleterange", key=b"orders/", range_end=b"orders0")
    call_v3(servers, "kv/put", key=b"cleanup", value=b"done")
    call_v3(servers, "kv/compaction", revision=current_revision(servers), physical=True)
    save("0500.db")
    servers.notes.update(orders=orders, seen=current_revision(servers), running=[*servers.running])


def explain_missing_orders(servers: Servers) -> str:
    """Say which data the server is running on."""
    data_dir = servers.running[0].data_dir.name
    if not was_restarted(servers):
        return "It was never restarted, and a server reads a restored directory only at its start."
    if servers.v3_value(0, "cleanup") is not None:
        return f"Its data in {data_dir} is from after the cleanup job."
    if servers.v3_value(0, "orders/0") is None:
        return f"Nothing was restored into {data_dir}, so it started empty."
    return "A later snapshot has more."


def check_orders_restored(servers: Servers) -> str:
    """The server has the best backup's keys, and no old watcher can resume unawares."""
    if not servers.running:
        return "No server is running at the end."

    def check() -> str:
        watched_revision = servers.notes["seen"]
        lost = missing_orders(servers)
        if lost:
            count = len(servers.notes["orders"])
            restored = count - len(lost)
            cause = explain_missing_orders(servers)
            return f"The server has {restored} orders, but {count} can be recovered. {cause}"
        if (now := current_revision(servers)) <= watched_revision:
            return (
                f"The orders are back, but the store is at revision {now}, and watchers have "
                f"already seen revision {watched_revision}. They will miss the next changes."
            )
        response = call_v3(servers, "kv/range", key=b"x", revision=watched_revision + 1)
        if "compacted" not in response.get("error", ""):
            return (
                f"A watcher can resume after revision {watched_revision} without an error, so it "
                "will never learn that the orders are back."
            )
        return ""

    return servers.wait(check)
