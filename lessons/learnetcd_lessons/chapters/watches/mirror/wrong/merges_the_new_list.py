# gets: A new list must replace the cache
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
            current, last_revision = load(etcd)
            cache.update(current)
    return cache
