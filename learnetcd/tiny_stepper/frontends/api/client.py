"""The requests that a program can send to a `TinyCluster`, or to one of its members."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from learnetcd.hooks.guesses.errors import corrects_guesses
from learnetcd.tiny_stepper.frontends.api.requests import TinyRequest
from learnetcd.tiny_stepper.frontends.api.v2 import V2Api, needs_v3_error
from learnetcd.tiny_stepper.narration.beats.moment import Command

if TYPE_CHECKING:
    from learnetcd.client.v3.requests import Request as Operation
    from learnetcd.etcd.wire.rpcpb.kv import Compare
    from learnetcd.tiny_stepper.frontends.api.v3 import V3Api

type Outcome = Any
"""A request's result or, with `wait=False`, the request."""


class TinyClientMethods:
    """Each method runs the cluster until it has a result, or with `wait=False` returns at once.

    Transactions, leases, compaction, prefixes and reads of the past need `TinyCluster(v3=True)`.
    """

    _api: "V2Api | V3Api"

    @corrects_guesses
    def put(
        self, key: str, value: str, *, lease: int = 0, wait: bool = True, ttl: int | None = None
    ) -> Outcome:
        """Write a key, and return the new revision. With `wait=False`, return the request.

        A `ttl`, in seconds, needs `TinyCluster(layers=True)`, or a copy with TTLs of your own.
        """
        return self._call(self._api.put(key, value, lease=lease, ttl=ttl), wait=wait)

    @corrects_guesses
    def get(
        self,
        key: str,
        *,
        serializable: bool = False,
        revision: int = 0,
        prefix: bool = False,
        wait: bool = True,
    ) -> Outcome:
        """Return a key's value, or None. With `prefix=True`, return a dict of all matching keys.

        Only a serializable read bypasses the log.
        """
        command = self._api.get(key, prefix=prefix, revision=revision, serializable=serializable)
        return self._call(command, wait=wait)

    @corrects_guesses
    def delete(self, key: str, *, prefix: bool = False, wait: bool = True) -> Outcome:
        """Delete a key, or all keys with a prefix, and return how many there were."""
        return self._call(self._api.delete(key, prefix=prefix), wait=wait)

    @corrects_guesses
    def compare_and_swap(
        self, key: str, expected: str | None, value: str, *, lease: int = 0, wait: bool = True
    ) -> Outcome:
        """Write a key only if `get` would return `expected`, and return whether it did.

        In v2, `expected` cannot be an empty string.
        """
        return self._call(self._api.compare_and_swap(key, expected, value, lease), wait=wait)

    @corrects_guesses
    def watch(self, key: str, *, prefix: bool = False, revision: int = 0) -> TinyRequest:
        """Watch a key from now on, or starting at a revision. The request's `changes` then grow.

        In v2, the watch ends after one change.
        """
        watch = self._send(self._api.watch(key, prefix=prefix, revision=revision), wait=False)
        watch._cluster._notify_watchers()
        if watch._sent.v3 and (error := watch.error):
            raise error
        return watch

    @corrects_guesses
    def txn(
        self,
        *,
        when: "Sequence[Compare]" = (),
        then: "Sequence[Operation]" = (),
        otherwise: "Sequence[Operation]" = (),
        wait: bool = True,
    ) -> Outcome:
        """Atomically execute `then` if all conditions hold, and `otherwise` if they don't.

        Build the lists with `Key`, `put`, `get` and `delete` from `learnetcd.client.v3`.
        """
        command, result_of = self._v3("txn()").txn(when, then, otherwise)
        request = self._send(command, wait=wait)
        request._result_of = result_of
        return request._outcome(wait=wait)

    @corrects_guesses
    def grant_lease(self, ttl_s: int, *, wait: bool = True) -> Outcome:
        """Create a lease that lasts this many seconds, and return its ID for `put`."""
        return self._call(self._v3("grant_lease()").grant_lease(ttl_s), wait=wait)

    @corrects_guesses
    def keep_alive(self, lease: int, *, wait: bool = True) -> Outcome:
        """Renew a lease once, and return its TTL in seconds, or 0 if it has expired."""
        return self._call(self._v3("keep_alive()").keep_alive(lease), wait=wait)

    @corrects_guesses
    def revoke_lease(self, lease: int, *, wait: bool = True) -> Outcome:
        """End a lease now, which deletes its keys."""
        return self._call(self._v3("revoke_lease()").revoke_lease(lease), wait=wait)

    @corrects_guesses
    def compact(self, revision: int, *, wait: bool = True) -> Outcome:
        """Discard the history before a revision."""
        return self._call(self._v3("compact()").compact(revision), wait=wait)

    def _v3(self, feature: str) -> V3Api:
        if isinstance(self._api, V2Api):
            raise needs_v3_error(feature)
        return self._api

    def _call(self, command: Command, *, wait: bool) -> Outcome:
        return self._send(command, wait=wait)._outcome(wait=wait)

    def _send(self, command: Command, *, wait: bool) -> TinyRequest:
        """Send a request. `wait` says whether the caller will wait for its result."""
        raise NotImplementedError
