# gets: your cache has web/a, which is not in etcd anymore. Your watch reported
def update(cache, change):
    if change.value is not None:
        cache[change.key] = change.value
