"""A member that wants a certificate, a user name and a password."""

import json
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from urllib.request import Request

import pytest
import trio

from learnetcd import cli
from learnetcd.client import (
    Client,
    ClusterUnreachableError,
    Credentials,
    KeyNotFoundError,
    OutcomeUnknownError,
    PermissionDeniedError,
    v3,
)
from learnetcd.recipes.demo.demos import read_use_file
from tests.client.v3_scenarios import check_every_v3_operation, check_watch
from tests.support.certificates import SecureCluster, pki
from tests.support.waiting import TIMEOUT_S

WITH_CERTIFICATE = {
    "ca_file": str(pki() / "ca.pem"),
    "cert_file": str(pki() / "client.pem"),
    "key_file": str(pki() / "client-key.pem"),
}


@contextmanager
def secured_member(program: Sequence[str], folder: Path) -> Iterator[str]:
    """The URL of such a member, with the users root (rootpw) and kim (kimpw, no permissions)."""
    cluster = SecureCluster(folder, [program])
    try:
        cluster.wait_until_serving()
        for path, payload in (
            ("users/root", {"user": "root", "password": "rootpw"}),
            ("users/kim", {"user": "kim", "password": "kimpw"}),
            ("enable", {}),
        ):
            body = json.dumps(payload).encode()
            url = f"{cluster.clients[0]}/v2/auth/{path}"
            cluster.opener.open(Request(url, body, method="PUT"), timeout=TIMEOUT_S).close()
        yield cluster.clients[0]
    finally:
        cluster.stop()


def check_password_gives_access(url: str) -> None:
    async def main() -> None:
        root = Credentials(**WITH_CERTIFICATE, username="root", password="rootpw")
        async with Client([url], credentials=root) as etcd:
            index = (await etcd.set("/x", "1")).etcd_index
            await etcd.set("/x", "2")
            with trio.fail_after(TIMEOUT_S):
                assert (await anext(etcd.watch("/x", after=index))).node.value == "2"
            with pytest.raises(KeyNotFoundError):
                await etcd.get("/nothing")
        for name, password in (("root", "wrong"), ("kim", "kimpw"), ("nobody", "")):
            credentials = Credentials(**WITH_CERTIFICATE, username=name, password=password)
            async with Client([url], credentials=credentials) as etcd:
                with pytest.raises(PermissionDeniedError):
                    await etcd.set("/x", "3")

    trio.run(main)


def check_certificate_gives_access_to_v3_keys(url: str) -> None:
    async def main() -> None:
        async with v3.Client([url], credentials=Credentials(**WITH_CERTIFICATE)) as etcd:
            await check_every_v3_operation(etcd)
            await check_watch(etcd)
        async with v3.Client([url], credentials=Credentials(WITH_CERTIFICATE["ca_file"])) as etcd:
            with pytest.raises((ClusterUnreachableError, OutcomeUnknownError)):
                await etcd.put("/x", "3")

    trio.run(main)


def check_client_without_certificate_is_rejected(url: str) -> None:
    async def main() -> None:
        ca_file = WITH_CERTIFICATE["ca_file"]
        for credentials in (
            Credentials(),
            Credentials(ca_file),
            Credentials(str(pki() / "other-ca.pem"), *list(WITH_CERTIFICATE.values())[1:]),
            Credentials(ca_file, str(pki() / "other.pem"), str(pki() / "other-key.pem")),
        ):
            async with Client([url], credentials=credentials) as etcd:
                with pytest.raises((ClusterUnreachableError, OutcomeUnknownError)):
                    await etcd.set("/x", "3")

    trio.run(main)


def check_demo_runs_with_credentials(
    url: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    quick = partial(read_use_file, SECONDS=5, TTL_S=120)  # no stall may expire a key
    monkeypatch.setattr("learnetcd.recipes.demo.command.read_use_file", quick)
    for timeout_name in ("CONNECT_TIMEOUT_S", "OUTAGE_LIMIT_S"):  # the machine may be busy
        monkeypatch.setattr(f"learnetcd.recipes.demo.external_cluster.{timeout_name}", 60)
    args = [f"--{name.replace('_', '-')}={file}" for name, file in WITH_CERTIFICATE.items()]
    demo = ["demo", "discovery", "--endpoint", url, *args]
    assert cli.main([*demo, "-u", "root:rootpw"]) == 0
    assert capsys.readouterr().out.splitlines()[-1].startswith("KEPT: ")
    assert cli.main([*demo, "--username", "kim:kimpw"]) == 2
    assert (
        "The cluster rejected the demo's request: 110: The request requires"
        in capsys.readouterr().err
    )
