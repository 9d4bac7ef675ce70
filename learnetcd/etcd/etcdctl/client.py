"""The `ctl` client, which tries each endpoint in turn until one responds.

    GET http://10.0.0.1:2379/v2/members     connection failed: try the next endpoint
    GET http://10.0.0.2:2379/v2/members     responded: try this endpoint first next time

"No such key" counts as a response. A 5xx status means that the member currently has no leader, so
the client tries the next endpoint. This is safe for reads and for an unconditional `set`. Other
writes must not be retried, because the first member may already have forwarded them: a second `mk`
would report that the key exists even though this command created it. Such writes fail with the
first member's error.

Differs: `ctl` tries the next endpoint only if the first cannot have received the write, or if the
write is safe to retry. etcdctl sends `mk`, `mkdir`, `rm` and `rmdir` only once, even if the first
endpoint is down. It retries all other writes after any failure, so `mk --in-order` may create two
keys, and a comparison may fail because an earlier attempt succeeded.

**Sync.** Before running a command, the client fetches the member list and switches to the
advertised URLs, so one endpoint is enough to discover the rest. If those URLs are unreachable from
the client, `--no-sync` keeps the endpoints that were given.

Source: etcd 3.4 client/client.go.
"""

import http.client
import json
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from dataclasses import replace

from learnetcd.etcd.etcdctl import endpoints
from learnetcd.etcd.etcdctl.credentials import authorization
from learnetcd.etcd.etcdctl.endpoints import Endpoint, InvalidUrlError
from learnetcd.etcd.etcdctl.exchange import (
    Request,
    Response,
    StreamedResponse,
    exchange,
    open_exchange,
)
from learnetcd.etcd.etcdctl.failures import (
    NO_CONNECTION,
    REJECTED,
    AllEndpointsFailedError,
    CommandEnded,
    DeadlineExceededError,
    RequestError,
    V2ApiUnavailableError,
    error,
    print_error,
)
from learnetcd.etcd.etcdctl.settings import Settings

KEYS = "/v2/keys"
MEMBERS = "/v2/members"

NO_LEADER = (500, 503)


class EndpointClient:
    """A client that holds the endpoints and the user's request headers."""

    def __init__(self, settings: Settings) -> None:
        """Use the endpoints in `settings`, without sending a request yet."""
        self.settings = settings
        self.endpoints = settings.endpoints
        self.on_response: Callable[[Request, Response], None] = lambda request, response: None
        """Called for each response."""
        self.headers: dict[str, str] = {}
        """Headers for each request."""
        self._preferred = 0
        """The index of the endpoint to try first."""

    def send_request(self, request: Request) -> Response:
        """Try endpoints until one responds; raise `RequestError` if none does in time."""
        deadline = self._deadline(request)
        errors: list[RequestError] = []
        for index in self._candidates(request):
            endpoint = self.endpoints[index]
            self._print_curl(request, endpoint)
            self._preferred = (index + 1) % len(self.endpoints)  # unless this one responds
            try:
                response = self._send_to(endpoint, request, deadline)
            except DeadlineExceededError:
                raise
            except RequestError as failure:
                if failure.may_have_been_received and is_create_or_delete(request):
                    raise
                errors.append(failure)
                is_safe_to_retry = request.method == "GET" or request.is_repeatable
                if failure.may_have_been_received and not is_safe_to_retry:
                    break
            else:
                self._preferred = index
                self.on_response(request, response)
                is_missing = is_v2_endpoint_missing(request, response)
                if is_missing and self._is_etcd_without_v2(endpoint, deadline):
                    self._reject_peer_port(endpoint)
                    raise V2ApiUnavailableError(str(endpoint))
                return response
        raise AllEndpointsFailedError(errors)

    def probe(self, endpoint: Endpoint, request: Request) -> Response:
        """Send a request to one endpoint, without a user, and return a response of any status."""
        deadline = self._deadline(request)
        certificates = self.settings.certificates
        return exchange(endpoint, request, timeout=0, deadline=deadline, certificates=certificates)

    def _is_etcd_without_v2(self, endpoint: Endpoint, deadline: float | None) -> bool:
        """Whether this is an etcd without the v2 API, rather than another kind of server."""
        try:
            members = self._send_to(endpoint, Request("GET", MEMBERS), deadline)
            version = self._send_to(endpoint, Request("GET", "/version"), deadline)
        except RequestError:
            return False
        return members.status == 404 and b'"etcdserver"' in version.body

    def _reject_peer_port(self, endpoint: Endpoint) -> None:
        """Raise `RequestError` if an etcd lacks an API only because this is its port for peers."""
        if self.probe(endpoint, Request("GET", "/raft/probing")).status == 200:
            raise RequestError(
                f"{endpoint} is the peer port of an etcd, which only its members use. Use one of "
                "its client URLs, which usually have the port 2379."
            )

    def _deadline(self, request: Request) -> float | None:
        """Return when a request times out, or None for a watch without a limit."""
        if request.waits and not request.limit_s:
            return None
        return time.monotonic() + (request.limit_s or self.settings.total_timeout)

    def _send_to(self, endpoint: Endpoint, request: Request, deadline: float | None) -> Response:
        """Send a request to one endpoint; raise `RequestError` if there is no usable response."""
        with self._open_exchange(endpoint, request, deadline) as streamed_response:
            response = streamed_response.read_all()
        if response.status >= 500:
            raise server_error(response)
        return response

    def stream_body(self, request: Request) -> Iterator[bytes]:
        """Send a streaming request to the first endpoint that accepts it, and yield the body.

        Raises `RequestError` if no endpoint accepts the request or the connection breaks.
        """
        deadline = self._deadline(replace(request, waits=True))
        errors: list[RequestError] = []
        for index in self._candidates(request):
            endpoint = self.endpoints[index]
            self._print_curl(request, endpoint)
            try:
                with self._open_exchange(endpoint, request, deadline) as response:
                    self._preferred = index
                    yield from response.chunks
                    return
            except RequestError as failure:
                if failure.may_have_been_received:
                    raise
                errors.append(failure)
        raise AllEndpointsFailedError(errors)

    def _open_exchange(
        self, endpoint: Endpoint, request: Request, deadline: float | None
    ) -> AbstractContextManager[StreamedResponse]:
        settings = self.settings
        return open_exchange(
            endpoint,
            request,
            settings.timeout,
            deadline,
            self.headers,
            settings.certificates,
            settings.connect_timeout,
        )

    def _print_curl(self, request: Request, endpoint: Endpoint) -> None:
        if self.settings.debug:
            print_debug(f"cURL Command: {request.curl(endpoint)}")
        elif self.settings.curl:
            print_debug(request.quoted_curl_command(endpoint, self.settings.curl_options))

    def _candidates(self, request: Request) -> Iterator[int]:
        """Yield the index of each endpoint to try. A subclass may choose them by the request."""
        yield from self._endpoint_order()

    def _endpoint_order(self) -> list[int]:
        """Return the endpoint indexes in the order to try, starting with the preferred one."""
        count = len(self.endpoints)
        return [(self._preferred + turn) % count for turn in range(count)]

    def add_credentials(self) -> None:
        """Send the user name and the password, if there are any, with each request."""
        self.headers |= authorization(self.settings.username)

    # --- the URLs of the members ------------------------------------------------------------------

    def sync(self) -> None:
        """Switch to the advertised URLs; raise `CommandEnded` if no endpoint responds."""
        if not self.settings.sync:
            self.show_endpoints()
            return
        if self.settings.debug:
            print_debug(f"start to sync cluster using endpoints({self._join_endpoints(',')})")
        try:
            self._use_endpoints(parse_client_urls(self.send_request(Request("GET", MEMBERS))))
        except RequestError as failure:
            # If the endpoint is not an etcd, the command itself will report it.
            if failure.is_connection_error:
                raise error(failure, NO_CONNECTION) from None
        if self.settings.debug:
            print_debug(f"got endpoints({self._join_endpoints(',')}) after sync")
        self.show_endpoints()

    def _use_endpoints(self, urls: list[str]) -> None:
        if not urls:
            raise CommandEnded(
                REJECTED,
                "etcd cluster has no published client endpoints.\n"
                "Try '--no-sync' if you want to access non-published client endpoints"
                f"({self._join_endpoints(',')}).\nError:  client: no endpoints available\n",
            )
        if sorted(urls) == sorted(map(str, self.endpoints)):
            return  # keep preferring the endpoint that responded
        try:
            self.endpoints = tuple(endpoints.parse(url) for url in sorted(urls))
        except InvalidUrlError as failure:
            raise RequestError(str(failure)) from None
        self._preferred = 0

    def show_endpoints(self) -> None:
        """Print the endpoints, with `--debug`."""
        if self.settings.debug:
            print_debug(f"Cluster-Endpoints: {self._join_endpoints(', ')}")

    def _join_endpoints(self, separator: str) -> str:
        return separator.join(map(str, self.endpoints))


def is_v2_endpoint_missing(request: Request, response: Response) -> bool:
    """Whether no handler exists for a v2 path. The v2 API reports its own errors as JSON."""
    is_missing = response.status == 404 and response.body.startswith(b"404 page not found")
    return is_missing and request.path.startswith("/v2/")


def is_create_or_delete(request: Request) -> bool:
    """Whether a request creates or deletes a key. etcdctl reports its error unwrapped."""
    is_create = request.query.get("prevExist") == "false"
    return request.path.startswith(KEYS) and (is_create or request.method == "DELETE")


def server_error(response: Response) -> RequestError:
    """Return the error for a 5xx response."""
    if response.status in NO_LEADER:
        problem = "has no leader"
    else:
        problem = f"returns server error [{http.client.responses.get(response.status, '')}]"
    failure = RequestError(f"client: etcd member {response.endpoint} {problem}")
    failure.may_have_been_received = True
    failure.body = response.body
    return failure


def parse_client_urls(response: Response) -> list[str]:
    """Read the client URLs from the list of members."""
    if response.status != 200:
        raise RequestError(f"unexpected status code {response.status}")
    try:
        members = json.loads(response.body)["members"] or []
        return [url for member in members for url in member.get("clientURLs") or []]
    except ValueError, LookupError, TypeError, AttributeError:
        raise RequestError("the response is not a member list") from None


def print_debug(line: str) -> None:
    """Print a line on stderr, where scripts don't read it."""
    print_error(f"{line}\n")
