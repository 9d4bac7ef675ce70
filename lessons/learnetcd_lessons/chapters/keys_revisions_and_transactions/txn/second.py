"""This version undoes a failure from a copy of the history, which is simpler, but slower."""

from learnetcd.tiny.v3.api import RequestError, Response, Txn
from learnetcd.tiny.v3.store import Store


def txn(self: Store, request: Txn) -> Response:
    """Perform a branch, and go back to the copy if that fails."""
    has_failed = any(not self.holds(each) for each in request.compares)
    before = list(self.history)
    results = []
    for operation in request.failure if has_failed else request.success:
        try:
            results.append(self.perform(operation))
        except RequestError:
            self.history = before
            raise
    if self.history != before:
        self.revision += 1
    return Response(self.revision, not has_failed, results)
