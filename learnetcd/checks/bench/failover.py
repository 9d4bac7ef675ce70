"""Failover: how long a cluster is unavailable for writes after its leader is killed.

    writes      ok ok ok ok  .  .  .  .  .  .  .  .  .  ok ok
    leader              killed
                      |<---------------------------->|

Every few milliseconds, the prober sends a write on a new connection to the surviving members,
without waiting for earlier responses. A hung request therefore can't hide the recovery, and the gap
is accurate to one probe interval, for both learnetcd and etcd.
"""

import selectors
import socket
import time
from collections.abc import Callable, Sequence
from itertools import cycle

from learnetcd.checks.bench.load import TIMEOUT_S, connect, encode_request

PAUSE_S = 0.01
WRITE = encode_request("PUT", "/v2/keys/failover")
SUCCESS_PREFIX = b"HTTP/1.1 2"


class WriteProber:
    """Continuously sends writes to a set of members."""

    def __init__(self, ports: Sequence[int]) -> None:
        self._ports = cycle(ports)
        self._selector = selectors.DefaultSelector()
        self._sent_at: dict[socket.socket, float] = {}

    def measure_downtime(self, kill: Callable[[], None]) -> float:
        """Seconds from the last acknowledged write before `kill` to the first one sent after."""
        try:
            before = self._wait_for_next_ack(since=0.0)
            kill()
            killed = time.perf_counter()
            # An earlier write may have been committed before the kill.
            return self._wait_for_next_ack(since=killed) - before
        finally:
            for connection in self._sent_at:
                connection.close()
            self._selector.close()

    def _wait_for_next_ack(self, since: float) -> float:
        """Keep writing until a write sent after `since` is acknowledged, and return that time."""
        deadline = time.perf_counter() + TIMEOUT_S
        while (now := time.perf_counter()) < deadline:
            self._send(now)
            for key, _ in self._selector.select(PAUSE_S):
                connection = key.fileobj
                assert isinstance(connection, socket.socket), "only sockets are registered"
                sent_at = self._sent_at.pop(connection)
                succeeded = self._finish_write(connection)
                if succeeded and sent_at >= since:
                    return time.perf_counter()
            time.sleep(max(0.0, now + PAUSE_S - time.perf_counter()))
        raise AssertionError("the cluster no longer acknowledges writes")

    def _send(self, now: float) -> None:
        connection = connect(next(self._ports))
        connection.send(WRITE)
        self._sent_at[connection] = now
        self._selector.register(connection, selectors.EVENT_READ)

    def _finish_write(self, connection: socket.socket) -> bool:
        """Read the response and close the connection. Return whether the write succeeded."""
        self._selector.unregister(connection)
        with connection:
            try:
                return connection.recv(1 << 16).startswith(SUCCESS_PREFIX)
            except OSError:
                return False
