"""Open the first watch before the list, and skip the changes that the list already has."""

from contextlib import suppress

from learnetcd import OutcomeUnknownError, RequestRejectedError
from learnetcd.client.v3 import get


def mirror(etcd, me):
    watch = retry(etcd.watch, "web/", prefix=True)
    state, known = snapshot(etcd)
    silent_s = 0
    while "web/end" not in state:
        if news := [change for change in watch.changes if change.revision > known]:
            state |= {change.key: change.value for change in news}
            known, silent_s = news[-1].revision, 0
        elif watch.done or silent_s == 30:
            watch.cancel()
            try:
                watch, silent_s = retry(etcd.watch, "web/", prefix=True, revision=known + 1), 0
            except RequestRejectedError:
                state, known = snapshot(etcd)
        else:
            etcd.sleep(1)
            silent_s += 1
    return {name: value for name, value in state.items() if value is not None}


def snapshot(etcd):
    response = retry(etcd.txn, then=[get("web/", prefix=True)])
    return {item.key: item.value for item in response.results[0]}, response.revision


def retry(call, *args, **options):
    while True:
        with suppress(OutcomeUnknownError):
            return call(*args, **options)
