"""A cache that keeps one watch open for as long as it delivers.

A start revision of 0 means that the cache is invalid. Startup and recovery from a compaction then
share the same code, so the rare case is tested every time the program runs.
"""

from learnetcd import OutcomeUnknownError, RequestRejectedError
from learnetcd.client.v3 import get
from learnetcd_lessons.checks.etcd_client import Etcd


def mirror(etcd: Etcd, me: str) -> dict[str, str]:
    """List if the cache is invalid, and watch otherwise."""
    servers = dict[str, str]()
    start = 0
    while "web/end" not in servers:
        try:
            if start:
                start = follow(etcd, servers, start)
            else:
                response = etcd.txn(then=[get("web/", prefix=True)])
                servers = {kv.key: kv.value for kv in response.results[0]}
                start = response.revision + 1
        except OutcomeUnknownError:
            pass
        except RequestRejectedError:
            start = 0
    return servers


def follow(etcd: Etcd, servers: dict[str, str], start: int) -> int:
    """Apply changes until the watch ends or is silent for 10 s. Return the next start revision."""
    watch = etcd.watch("web/", prefix=True, revision=start)
    applied = 0
    silent_s = 0
    while silent_s < 10 and not watch.done and "web/end" not in servers:
        etcd.sleep(1)
        silent_s += 1
        for event in watch.changes[applied:]:
            if event.value is None:
                del servers[event.key]
            else:
                servers[event.key] = event.value
            start = event.revision + 1
            applied += 1
            silent_s = 0
    watch.cancel()
    return start
