# gets: which was written before your own value
from contextlib import suppress

from learnetcd import RequestRejectedError


def read_own_write(etcd, me):
    revision = etcd.put("primary", me)
    etcd.sleep(1)
    while True:
        with suppress(RequestRejectedError):
            return etcd.get("primary", serializable=True, revision=revision - 1)
