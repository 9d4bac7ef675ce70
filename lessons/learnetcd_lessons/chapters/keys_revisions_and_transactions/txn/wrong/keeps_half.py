# gets: undo this transaction's changes
def txn(self, request: Txn) -> Response:
    succeeded = all(self.holds(compare) for compare in request.compares)
    branch = request.success if succeeded else request.failure
    start = len(self.history)
    try:
        results = [self.perform(operation) for operation in branch]
    except RequestError:
        self.history = self.history[: start + 1]
        raise
    if len(self.history) > start:
        self.revision += 1
    return Response(self.revision, succeeded, results)
