"""A poller whose server can be made silent, as that of a paused member must be.

The gates hold what reaches the member. A server also responds by itself, for example to `/version`
or to a request for its status, so this holds whatever it would send to a client.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from learnetcd.server.gates import Gate
from learnetcd.server.http.poller import Poller


class PausablePoller(Poller):
    """Keeps reading while `sending` is held, so that a view can show the requests that wait."""

    def __init__(self) -> None:
        super().__init__()
        self.sending = Gate("sending")

    def call_after_round(self, action: Callable[[], None]) -> None:
        """Send a connection's bytes at the end of the round in which the gate is open."""
        self.sending.run_or_queue(partial(super().call_after_round, action))
