# gets: the result of `range` must be Result, not list
def range(self, request: Range) -> Result:
    if request.revision > self.revision:
        raise RequestError(api.FUTURE_REVISION)
    if 0 < request.revision < self.compact_revision:
        raise RequestError(api.COMPACTED)
    latest: dict[str, KeyValue] = {}
    for event in self.history:
        if 0 < request.revision < event.kv.mod_revision:
            break
        if event.kv.key in request.keys:
            latest[event.kv.key] = event.kv
    found = [latest[key] for key in sorted(latest) if latest[key].version]
    return found
