# gets: listed them after a watch had ended
def mirror(etcd, me):
    while True:
        response = etcd.txn(then=[get("web/", prefix=True)])
        cache = {pair.key: pair.value for pair in response.results[0]}
        watch = etcd.watch("web/", prefix=True, revision=response.revision + 1)
        while "web/end" not in cache and not watch.done:
            etcd.sleep(1)
            for change in watch.changes:
                cache[change.key] = change.value
        if "web/end" in cache:
            return {key: value for key, value in cache.items() if value is not None}
