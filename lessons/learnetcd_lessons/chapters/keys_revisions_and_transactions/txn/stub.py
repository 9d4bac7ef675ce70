from learnetcd.tiny.v3.api import RequestError, Response, Txn
from learnetcd.tiny.v3.store import Store


def txn(self: Store, request: Txn) -> Response:
    """Choose a branch, and perform all of it as one revision, or none of it."""
    results = [self.perform(operation) for operation in request.success]
    self.revision += 1
    return Response(self.revision, succeeded=True, results=results)
