from learnetcd.tiny.v3.api import Response


def txn(self, request):
    ok = all(map(self.holds, request.compares))
    try:
        results = list(map(self.perform, request.success if ok else request.failure))
    except Exception:
        self.history = [event for event in self.history if event.kv.mod_revision <= self.revision]
        raise
    self.revision = max([self.revision, *(event.kv.mod_revision for event in self.history)])
    return Response(self.revision, ok, results)
