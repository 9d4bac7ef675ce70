"""Read at a known revision, and start every watch from it. Replaying changes is harmless."""

from learnetcd import OutcomeUnknownError, RequestRejectedError


def mirror(etcd, me):
    revision = None
    while True:
        try:
            if revision is None:
                current = etcd.txn().revision
                listed = etcd.get("web/", prefix=True, revision=current)
                revision = current
            watch = etcd.watch("web/", prefix=True, revision=revision + 1)
        except OutcomeUnknownError:
            continue
        except RequestRejectedError:
            revision = None
            continue
        etcd.sleep(0.5)
        watch.cancel()
        latest = listed | {change.key: change.value for change in watch.changes}
        if "web/end" in latest:
            return {key: value for key, value in latest.items() if value is not None}
