# gets: The list after a compaction times out: your program ended with OutcomeUnknownError
def mirror(etcd, me):
    cache, last_revision = load(etcd)
    while "web/end" not in cache:
        try:
            for change in receive(etcd, last_revision + 1):
                update(cache, change)
                last_revision = change.revision
        except OutcomeUnknownError:
            continue
        except RequestRejectedError:
            listing = etcd.txn(then=[get("web/", prefix=True)])
            cache = {pair.key: pair.value for pair in listing.results[0]}
            last_revision = listing.revision
    return cache
