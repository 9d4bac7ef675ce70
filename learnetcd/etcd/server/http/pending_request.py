"""A pending request: an HTTP request that waits for the member.

    submit ---> the member ... on_reply(answer) ---> the response
                           ... on_reply(WAITING) --> the head of a watch
                           ... on_event(event) ---> one chunk of its body

No task waits here: the member driver calls these methods between two steps of the member.

As in etcd, a watch is ended if a hundred unsent events pile up.

Source: etcd 3.4 etcdserver/api/v2http/client.go, handleKeyWatch; store/watcher.go.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.api_v2.http import HttpResponse, Submission
from learnetcd.etcd.member.request import MemberResponse, Outcome
from learnetcd.etcd.store_v2.event import Event

if TYPE_CHECKING:
    from learnetcd.etcd.server.http.responder import Responder
    from learnetcd.etcd.server.member_driver import MemberDriver

MAX_UNSENT_EVENTS = 100
STOPPED = "etcdserver: server stopped"
"""The error for waiting clients when the server stops (etcdserver/errors.go)."""


class PendingRequest:
    """One submission to the member, and the connection that gets its response."""

    def __init__(self, connection: Responder, driver: MemberDriver, submission: Submission) -> None:
        """Allocate a request ID. Call `submit` to send the request."""
        self.id = driver.next_request_id()
        self._connection = connection
        self._driver = driver
        self._submission = submission

    def submit(self) -> None:
        """Send the request to the member, which may reply at once."""
        self._driver.submit(self.id, self._submission.request, self, self._submission.timeout_ms)

    def on_reply(self, reply: MemberResponse) -> None:
        """Convert the member's `MemberResponse` to an HTTP response."""
        result = self._submission.respond(reply)
        if reply.outcome is Outcome.WAITING:
            assert isinstance(result, HttpResponse), "a watch starts with its head"
            self._connection.begin(result)
        else:
            self._connection.continue_with(result)

    def on_event(self, event: Event | None, done: bool) -> None:
        """Send an event to the watcher; None if the event was lost."""
        connection = self._connection
        encode_event = self._submission.notice  # returns None if the client may not see the event
        assert encode_event is not None, "an event without a watch"
        chunk = None if event is None else encode_event(event)
        if chunk is not None:
            connection.write(chunk)
        if connection.unsent >= MAX_UNSENT_EVENTS:
            connection.send_now()  # they may only be waiting for the end of the poller's round
        is_forbidden = event is not None and chunk is None
        if done:
            connection.finish()
        elif is_forbidden or connection.unsent >= MAX_UNSENT_EVENTS:
            self.cancel()
            connection.finish()

    def on_error(self, error: Exception) -> None:
        """Respond with an internal error."""
        self._connection.fail(error)

    def cancel(self) -> None:
        """Cancel the request at the member."""
        self._driver.cancel(self.id)

    def give_up(self) -> None:
        """Respond that the server is stopping and the outcome is unknown."""
        self._driver.give_up(self.id, STOPPED)
