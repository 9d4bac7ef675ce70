# gets: changes no key creates no revision
def txn(self, request: Txn) -> Response:
    succeeded = all(self.holds(compare) for compare in request.compares)
    branch = request.success if succeeded else request.failure
    start = len(self.history)
    try:
        results = [self.perform(operation) for operation in branch]
    except RequestError:
        del self.history[start:]
        raise
    if branch:
        self.revision += 1
    return Response(self.revision, succeeded, results)
