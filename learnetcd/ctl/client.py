"""The client of `ctl`: it tries one endpoint after the other until one answers.

    GET http://10.0.0.1:2379/v2/members     no connection: try the next one
    GET http://10.0.0.2:2379/v2/members     an answer: this one comes first from now on

"No such key" is an answer, too. A member that answers 5xx has no leader at the moment, so the
client tries the next one. That is safe for reads and for a plain `set`. Other writes must not be
repeated, because the first member may have passed them on already: a second `mk` would report that
the key exists, although this command created it. Such a write ends with the error of the first
member.

Differs: `ctl` tries the next endpoint only if the first one can't have got the write, or if the
write can be repeated safely. etcdctl sends `mk`, `mkdir`, `rm` and `rmdir` only once, even if the
first endpoint is down. It repeats all other writes after any failure: `mk --in-order` may then
create two keys, and a comparison may fail because it has succeeded already.

**Sync.** Before a command the client reads the list of members and then uses the URLs that they
advertise, so one endpoint is enough to find all. If these URLs can't be reached from here,
`--no-sync` keeps the given ones.

Source: etcd 3.4 client/client.go.
"""

from __future__ import annotations

import http.client
import json
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from dataclasses import replace

from learnetcd.ctl import endpoints
from learnetcd.ctl.credentials import authorization
from learnetcd.ctl.endpoints import BadUrl, Endpoint
from learnetcd.ctl.exchange import BegunAnswer, HttpAnswer, Request, begun
from learnetcd.ctl.failures import (
    NO_CONNECTION,
    REFUSED,
    CommandEnded,
    DeadlineExceeded,
    NobodyAnswered,
    Trouble,
    complain,
    error,
)
from learnetcd.ctl.settings import Settings

KEYS = "/v2/keys"
MEMBERS = "/v2/members"

NO_LEADER = (500, 503)


class EndpointClient:
    """The endpoints, and the request headers of the user."""

    def __init__(self, settings: Settings) -> None:
        """Take the endpoints of the settings; no request is sent yet."""
        self.settings = settings
        self.endpoints = settings.endpoints
        self.on_answer: Callable[[Request, HttpAnswer], None] = lambda request, answer: None
        """Called with each answer."""
        self.headers: dict[str, str] = {}
        """Headers for each request."""
        self._first = 0

    def ask(self, request: Request) -> HttpAnswer:
        """Send a request until an endpoint answers; `Trouble` if none does in time."""
        deadline = self._deadline(request)
        troubles: list[Trouble] = []
        for number in self._turns():
            endpoint = self.endpoints[number]
            self._show(request, endpoint)
            self._first = (number + 1) % len(self.endpoints)  # unless this one answers
            try:
                answer = self._ask_at(endpoint, request, deadline)
            except DeadlineExceeded:
                raise
            except Trouble as trouble:
                if trouble.was_asked and creates_or_deletes(request):
                    raise
                troubles.append(trouble)
                if trouble.was_asked and not (request.method == "GET" or request.is_repeatable):
                    break
            else:
                self._first = number
                self.on_answer(request, answer)
                return answer
        raise NobodyAnswered(troubles)

    def _deadline(self, request: Request) -> float | None:
        if request.waits and not request.limit_s:
            return None
        return time.monotonic() + (request.limit_s or self.settings.total_timeout)

    def _ask_at(self, endpoint: Endpoint, request: Request, deadline: float | None) -> HttpAnswer:
        """Ask one endpoint; `Trouble` if it has no useful answer."""
        with self._begun(endpoint, request, deadline) as begun_answer:
            answer = begun_answer.whole()
        if answer.status >= 500:
            raise no_use(answer)
        return answer

    def pieces(self, request: Request) -> Iterator[bytes]:
        """Send a request whose answer has no end to the first endpoint that takes it, and return
        the answer as it comes. `Trouble` if no endpoint takes it, or if the connection breaks.
        """
        deadline = self._deadline(replace(request, waits=True))
        troubles: list[Trouble] = []
        for number in self._turns():
            endpoint = self.endpoints[number]
            self._show(request, endpoint)
            try:
                with self._begun(endpoint, request, deadline) as answer:
                    self._first = number
                    yield from answer.pieces
                    return
            except Trouble as trouble:
                if trouble.was_asked:
                    raise
                troubles.append(trouble)
        raise NobodyAnswered(troubles)

    def _begun(
        self, endpoint: Endpoint, request: Request, deadline: float | None
    ) -> AbstractContextManager[BegunAnswer]:
        chosen = self.settings
        return begun(
            endpoint,
            request,
            chosen.timeout,
            deadline,
            self.headers,
            chosen.certificates,
            chosen.connect_timeout,
        )

    def _show(self, request: Request, endpoint: Endpoint) -> None:
        if self.settings.debug:
            say(f"cURL Command: {request.curl(endpoint)}")
        elif self.settings.curl:
            say(request.shell_line(endpoint, self.settings.in_curl))

    def _turns(self) -> list[int]:
        """Return the numbers of the endpoints, the one that answered last first."""
        count = len(self.endpoints)
        return [(self._first + turn) % count for turn in range(count)]

    def add_credentials(self) -> None:
        """Send the user name and the password, if there are any, with each request."""
        self.headers |= authorization(self.settings.username)

    # --- the URLs of the members ------------------------------------------------------------------

    def sync(self) -> None:
        """Use the URLs that the members advertise; `CommandEnded` if no endpoint answers."""
        if not self.settings.sync:
            self.show_endpoints()
            return
        if self.settings.debug:
            say(f"start to sync cluster using endpoints({self._listed(',')})")
        try:
            self._use(published(self.ask(Request("GET", MEMBERS))))
        except Trouble as trouble:
            # If the endpoint is not an etcd, the command itself will report it.
            if trouble.is_connection_error:
                raise error(trouble, NO_CONNECTION) from None
        if self.settings.debug:
            say(f"got endpoints({self._listed(',')}) after sync")
        self.show_endpoints()

    def _use(self, urls: list[str]) -> None:
        if not urls:
            raise CommandEnded(
                REFUSED,
                "etcd cluster has no published client endpoints.\n"
                "Try '--no-sync' if you want to access non-published client endpoints"
                f"({self._listed(',')}).\nError:  client: no endpoints available\n",
            )
        if sorted(urls) == sorted(map(str, self.endpoints)):
            return  # the endpoint that answered stays the first
        try:
            self.endpoints = tuple(endpoints.parse(url) for url in sorted(urls))
        except BadUrl as trouble:
            raise Trouble(str(trouble)) from None
        self._first = 0

    def show_endpoints(self) -> None:
        """Print the endpoints, with `--debug`."""
        if self.settings.debug:
            say(f"Cluster-Endpoints: {self._listed(', ')}")

    def _listed(self, separator: str) -> str:
        return separator.join(map(str, self.endpoints))


Client = EndpointClient
"""Its old name, for programs that import it."""


def creates_or_deletes(request: Request) -> bool:
    """Whether a request creates or deletes a key; etcdctl then shows one member's error as it
    is.
    """
    is_create = request.query.get("prevExist") == "false"
    return request.path.startswith(KEYS) and (is_create or request.method == "DELETE")


def no_use(answer: HttpAnswer) -> Trouble:
    """Return the error for a member that answers 5xx."""
    if answer.status in NO_LEADER:
        what = "has no leader"
    else:
        what = f"returns server error [{http.client.responses.get(answer.status, '')}]"
    trouble = Trouble(f"client: etcd member {answer.endpoint} {what}")
    trouble.was_asked = True
    trouble.body = answer.body
    return trouble


def published(answer: HttpAnswer) -> list[str]:
    """Read the client URLs from the list of members."""
    if answer.status != 200:
        raise Trouble(f"unexpected status code {answer.status}")
    try:
        members = json.loads(answer.body)["members"] or []
        return [url for member in members for url in member.get("clientURLs") or []]
    except (ValueError, LookupError, TypeError, AttributeError):
        raise Trouble("this is not a list of members") from None


def say(line: str) -> None:
    """Print a line on stderr, where scripts don't read it."""
    complain(f"{line}\n")
