"""Our client of the v3 API at a real etcd."""

import pytest
import trio

from learnetcd.client.v3 import Client, Credentials, NotAllowed
from tests.certificates import SecureCluster, pki
from tests.client.secured import the_certificate_gives_access_to_the_v3_keys
from tests.client.v3_uses import USES
from tests.oracle.test_v3 import v3
from tests.processes import OURS, REAL, Process


@pytest.mark.parametrize("use", USES, ids=lambda use: use.__name__)
def test_a_real_etcd_answers_as_a_member_of_ours(folder, start_etcd, use):
    etcd = start_etcd(folder / "data")

    async def main() -> None:
        async with Client([etcd.url]) as client:
            await use(client)

    trio.run(main)


@pytest.mark.parametrize("program", [REAL, OURS], ids=["etcd", "ours"])
def test_a_user_shows_the_password(folder, program):
    etcd = Process(program, folder / "data")
    try:
        etcd.wait_until_it_serves()
        the_password_gives_access(etcd)
    finally:
        etcd.end()


def the_password_gives_access(etcd: Process) -> None:
    for words in (
        ("user", "add", "root:rootpw"),
        ("user", "grant-role", "root", "root"),
        ("user", "add", "kim:kimpw"),
        ("auth", "enable"),
    ):
        v3(etcd.port, *words)

    async def main() -> None:
        root = Credentials(username="root", password="rootpw")
        async with Client([etcd.url], shown=root) as client:
            for use in USES:
                await use(client)
            # The token is not good for other users than there were.
            await trio.to_thread.run_sync(v3, etcd.port, "--user=root:rootpw", "user", "add", "a:b")
            await client.put("/x", "1")
        for shown, why in (
            (Credentials(), "the cluster requires a user name and password"),
            (Credentials(username="root", password="x"), "the user name or password is incorrect"),
            (Credentials(username="kim", password="kimpw"), "the user does not have permission"),
        ):
            async with Client([etcd.url], shown=shown) as client:
                with pytest.raises(NotAllowed, match=why):
                    await client.put("/x", "3")
                with pytest.raises(NotAllowed):
                    await anext(client.watch("/x", after=0))

    trio.run(main)


def test_a_real_etcd_is_reached_by_tls(folder):
    # Its gateway shows the member this certificate, as a client.
    of_both = [
        f"--{kind}-file={pki() / name}"
        for kind, name in (("cert", "peer.pem"), ("key", "peer-key.pem"))
    ]
    cluster = SecureCluster(folder, [REAL], *of_both)
    try:
        cluster.wait_until_they_serve()

        the_certificate_gives_access_to_the_v3_keys(cluster.clients[0])
    finally:
        cluster.end()
