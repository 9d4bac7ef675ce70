"""Our client of the v3 API at a real etcd."""

import runpy

import pytest
import trio

from learnetcd import Cluster
from learnetcd.client.v3 import Client, Credentials, PermissionDeniedError
from tests.client.restricted import ACCOUNT_COMMANDS, check_files_need_only_their_prefix
from tests.client.secured import check_certificate_gives_access_to_v3_keys
from tests.client.v3_scenarios import SCENARIOS
from tests.oracle.test_v3 import etcdctl_v3
from tests.support.certificates import SecureCluster, pki
from tests.support.paths import ROOT
from tests.support.processes import OURS, REAL, Process


@pytest.mark.parametrize("scenario", SCENARIOS, ids=lambda scenario: scenario.__name__)
def test_client_scenarios_pass_on_a_real_etcd(folder, start_etcd, scenario):
    etcd = start_etcd(folder / "data")

    async def main() -> None:
        async with Client([etcd.url]) as client:
            await scenario(client)

    trio.run(main)


def test_the_examples_function_counts_alike_on_etcd_and_on_a_cluster(folder, start_etcd):
    increment = runpy.run_path(str(ROOT / "examples/test_fenced_lock.py"))["increment"]
    etcd = start_etcd(folder / "data")

    async def work(client, name):
        async with client:
            while not await increment(client, name, fenced=True):
                pass  # a stalled machine can lose the lock

    async def count(connect):
        async with trio.open_nursery() as nursery:
            for name in ("Ann", "Bob"):
                nursery.start_soon(work, connect(name), name)
        async with connect("Cy") as client:
            found = await client.get("", prefix=True)
        return [(pair.value, pair.version) for pair in found if pair.key == "n"]

    cluster = Cluster(3)
    simulated = cluster.run_program(count, cluster.client)
    assert trio.run(count, lambda name: Client([etcd.url])) == simulated == [("2", 2)]


@pytest.mark.parametrize("program", [REAL, OURS], ids=["etcd", "ours"])
def test_client_authenticates_with_a_password(folder, program):
    etcd = Process(program, folder / "data")
    try:
        etcd.wait_until_serving()
        check_password_gives_access(etcd)
    finally:
        etcd.stop()


def check_password_gives_access(etcd: Process) -> None:
    for args in (
        ("user", "add", "root:rootpw"),
        ("user", "grant-role", "root", "root"),
        ("user", "add", "kim:kimpw"),
        ("auth", "enable"),
    ):
        etcdctl_v3(etcd.port, *args)

    async def main() -> None:
        root = Credentials(username="root", password="rootpw")
        async with Client([etcd.url], credentials=root) as client:
            for scenario in SCENARIOS:
                await scenario(client)
            # The token is not good for other users than there were.
            await trio.to_thread.run_sync(
                etcdctl_v3, etcd.port, "--user=root:rootpw", "user", "add", "a:b"
            )
            await client.put("/x", "1")
        for credentials, message in (
            (Credentials(), "the cluster requires a user name and password"),
            (Credentials(username="root", password="x"), "the user name or password is incorrect"),
            (Credentials(username="kim", password="kimpw"), "the user does not have permission"),
        ):
            async with Client([etcd.url], credentials=credentials) as client:
                with pytest.raises(PermissionDeniedError, match=message):
                    await client.put("/x", "3")
                with pytest.raises(PermissionDeniedError):
                    await anext(client.watch("/x", after=0))

    trio.run(main)


def test_a_real_etcd_is_reached_by_tls(folder):
    # Its gateway shows the member this certificate, as a client.
    cert_flags = [
        f"--{kind}-file={pki() / name}"
        for kind, name in (("cert", "peer.pem"), ("key", "peer-key.pem"))
    ]
    cluster = SecureCluster(folder, [REAL], *cert_flags)
    try:
        cluster.wait_until_serving()

        check_certificate_gives_access_to_v3_keys(cluster.clients[0])
    finally:
        cluster.stop()


@pytest.mark.parametrize("program", [REAL, OURS], ids=["etcd", "ours"])
def test_a_role_on_a_directorys_prefix_suffices_for_its_files(folder, program):
    etcd = Process(program, folder / "data")
    try:
        etcd.wait_until_serving()
        for command in ACCOUNT_COMMANDS:
            etcdctl_v3(etcd.port, *command.split())
        trio.run(check_files_need_only_their_prefix, etcd.url)
    finally:
        etcd.stop()
