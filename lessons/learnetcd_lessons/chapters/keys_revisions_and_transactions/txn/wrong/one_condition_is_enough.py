# gets: only if all of the conditions hold
def txn(self, request: Txn) -> Response:
    succeeded = not request.compares or any(map(self.holds, request.compares))
    branch = request.success if succeeded else request.failure
    start = len(self.history)
    try:
        results = [self.perform(operation) for operation in branch]
    except RequestError:
        del self.history[start:]
        raise
    if len(self.history) > start:
        self.revision += 1
    return Response(self.revision, succeeded, results)
