"""A user whose role covers only some directories, and one file."""

import trio

from learnetcd.client import Credentials, Mirror, PermissionDeniedError, v3
from learnetcd.recipes import coordinate, discovery, pubsub, queue
from tests.support.waiting import TIMEOUT_S

PREFIXES = (
    "/config/",
    "/barriers/start/",
    f"{discovery.service('web')}/",
    f"{pubsub.topic('news')}/",
    f"{queue.jobs('mail')}/",
)
ACCOUNT_COMMANDS = (
    "user add root:rootpw",
    "user grant-role root root",
    "user add kim:kimpw",
    "role add app",
    "user grant-role kim app",
    "role grant-permission app readwrite /mode",
    *(f"role grant-permission app readwrite {prefix} --prefix" for prefix in PREFIXES),
    "auth enable",
)


async def check_files_need_only_their_prefix(url: str) -> None:
    credentials = Credentials(username="kim", password="kimpw")
    async with v3.Client([url], credentials=credentials) as client:
        etcd = v3.Files(client)
        with trio.fail_after(TIMEOUT_S):
            await _check_mirror(etcd, "/config", "/config/a")
            await _check_mirror(etcd, "/mode", "/mode")
            await _check_mirror(etcd, discovery.service("web"), f"{discovery.service('web')}/a")
            await _check_mirror(etcd, pubsub.topic("news"), f"{pubsub.topic('news')}/a")
            await _check_mirror(etcd, queue.jobs("mail"), f"{queue.jobs('mail')}/a")
            await coordinate.wait_at_barrier(etcd, "start", "a", 1)
            deleted = await etcd.delete("/config", recursive=True)
            assert await etcd.now() == deleted.etcd_index
            assert await _is_denied(etcd.files("/other"))
            assert await _is_denied(anext(etcd.watch("/other", after=1)))


async def _check_mirror(etcd: v3.Files, path: str, key: str) -> None:
    await etcd.set(key, "1")
    mirror = await Mirror.of(etcd, path)
    assert mirror.values() == ["1"]
    await etcd.set(key, "2")
    async with trio.open_nursery() as nursery:
        nursery.start_soon(mirror.follow)
        await mirror.changed()
        nursery.cancel_scope.cancel()
    assert mirror.values() == ["2"]


async def _is_denied(request) -> bool:
    try:
        await request
    except PermissionDeniedError:
        return True
    return False
