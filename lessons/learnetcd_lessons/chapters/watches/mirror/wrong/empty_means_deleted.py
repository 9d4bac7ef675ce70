# gets: An empty value is not a deletion
def update(cache, change):
    if change.value:
        cache[change.key] = change.value
    else:
        cache.pop(change.key, None)
