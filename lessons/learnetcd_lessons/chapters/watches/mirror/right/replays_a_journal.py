"""Keep every change since the last list, and derive the dict and the next revision from them."""

from learnetcd import OutcomeUnknownError, RequestRejectedError
from learnetcd.client.v3 import get


def mirror(etcd, me):
    listing, changes = None, []
    while True:
        try:
            if listing is None:
                listing, changes = etcd.txn(then=[get("web/", prefix=True)]), []
            else:
                position = max([listing.revision, *(change.revision for change in changes)])
                watch = etcd.watch("web/", prefix=True, revision=position + 1)
                etcd.sleep(2)
                watch.cancel()
                changes += watch.changes
        except OutcomeUnknownError:
            continue
        except RequestRejectedError:
            listing = None
            continue
        latest = {item.key: item.value for item in [*listing.results[0], *changes]}
        if "web/end" in latest:
            return {key: value for key, value in latest.items() if value is not None}
