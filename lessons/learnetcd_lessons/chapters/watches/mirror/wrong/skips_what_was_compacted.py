# gets: After a compaction, list again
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
            last_revision += 1
    return cache
