# gets: changed several keys. Apply all of its changes
def mirror(etcd, me):
    cache, last_revision = load(etcd)
    while "web/end" not in cache:
        try:
            for change in receive(etcd, last_revision + 1):
                update(cache, change)
                last_revision = change.revision
                break
        except OutcomeUnknownError:
            continue
        except RequestRejectedError:
            cache, last_revision = load(etcd)
    return cache
