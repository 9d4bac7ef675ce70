"""The requests that a program can send to a `TinyCluster`, or to one of its members."""

from __future__ import annotations

from typing import Any

from learnetcd.stepping.cluster import arguments
from learnetcd.stepping.cluster.guesses.errors import corrects_guesses
from learnetcd.stepping.tiny_cluster.api.alternatives import explains_options
from learnetcd.stepping.tiny_cluster.api.requests import TinyRequest
from learnetcd.stepping.tiny_cluster.moment import Command


class TinyClientMethods:
    """Each method runs the cluster until it has a result, or with `wait=False` returns at once."""

    @corrects_guesses
    @explains_options
    def put(self, key: str, value: str, *, wait: bool = True, ttl: int | None = None) -> Any:  # noqa: ANN401 (the index, or the request)
        """Write a key, and return the store's new index. With `wait=False`, return the request.

        A `ttl`, in seconds, is for a copy to which you have added TTLs. The original rejects it.
        """
        options = {} if ttl is None else {"ttl": str(arguments.whole_number("ttl", ttl))}
        value = arguments.text("A value", value)
        return self._call(Command("put", key=key, value=value, options=options), wait=wait)

    @corrects_guesses
    @explains_options
    def get(self, key: str, *, serializable: bool = False, wait: bool = True) -> Any:  # noqa: ANN401 (as in `put`)
        """Return a key's value, or None. Only a serializable read bypasses the log."""
        return self._call(Command("get", key=key, is_local=bool(serializable)), wait=wait)

    @corrects_guesses
    @explains_options
    def delete(self, key: str, *, wait: bool = True) -> Any:  # noqa: ANN401 (as in `put`)
        """Delete a key. Return 1, or 0 if it did not exist."""
        return self._call(Command("delete", key=key), wait=wait)

    @corrects_guesses
    @explains_options
    def compare_and_swap(
        self, key: str, expected: str | None, value: str, *, wait: bool = True
    ) -> Any:  # noqa: ANN401 (as in `put`)
        """Write a key only if `get` would return `expected`, and return whether it did.

        As in etcd's v2 API, `expected` cannot be an empty string.
        """
        if expected is None:
            condition = {"prevExist": "false"}
        else:
            condition = {"prevValue": arguments.text("The expected value", expected)}
        value = arguments.text("A value", value)
        return self._call(Command("put", key=key, value=value, options=condition), wait=wait)

    @corrects_guesses
    @explains_options
    def watch(self, key: str, *, revision: int = 0) -> TinyRequest:
        """Watch for a key's next change, or its first at `revision` or later.

        As in etcd's v2 API, the watch ends after one change.
        """
        index = arguments.whole_number("revision", revision)
        options = {"waitIndex": str(index)} if index else {}
        watch: TinyRequest = self._call(Command("watch", key=key, options=options), wait=False)
        return watch

    def _call(self, command: Command, *, wait: bool) -> Any:  # noqa: ANN401 (as in `put`)
        """Send a request, and return its result if `wait` is true, or else the request."""
        raise NotImplementedError
