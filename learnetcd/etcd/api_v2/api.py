"""The routing table: the handler and the allowed methods for each path.

`ROUTES` matches paths exactly, so `/version/` is not `/version`, although some routes also cover
their subpaths. Other requests are handled as follows:

    unknown path               404
    unsupported method         405, listing the allowed methods
    path not normalized        301, to the normalized path
    OPTIONS, any path          200, with the CORS headers

Source: etcd 3.4 embed/serve.go (accessController), etcdserver/api/etcdhttp/base.go and
etcdserver/api/v2http/client.go (what is registered where).

The v3 JSON gateway under `/v3/` is part of the server, and is reached through `fallback`.
"""

from collections.abc import Callable

from learnetcd.etcd.api_v2 import cors, responses, target
from learnetcd.etcd.api_v2.auth import handle_auth, handle_enable
from learnetcd.etcd.api_v2.call import Call, Handler
from learnetcd.etcd.api_v2.debug import debug_vars, handle_log_level
from learnetcd.etcd.api_v2.health import handle_probe, health
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Result
from learnetcd.etcd.api_v2.keys import handle_keys
from learnetcd.etcd.api_v2.members import handle_members, machines
from learnetcd.etcd.api_v2.metrics import metrics
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v2.stats import leader_stats, self_stats, store_stats
from learnetcd.etcd.api_v2.version import version
from learnetcd.etcd.member.member import Member
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Route:
    """A routing table entry: a path, its methods and its handler."""

    path: str
    methods: tuple[str, ...]
    """Empty if all methods are allowed."""
    handler: Handler
    matches_subpaths: bool = False


ROUTES = (
    Route("/v2/keys", ("HEAD", "GET", "PUT", "POST", "DELETE"), handle_keys, matches_subpaths=True),
    Route("/v2/members", ("GET", "POST", "DELETE", "PUT"), handle_members, matches_subpaths=True),
    Route("/v2/auth/users", (), handle_auth, matches_subpaths=True),
    Route("/v2/auth/roles", (), handle_auth, matches_subpaths=True),
    Route("/v2/auth/enable", ("GET", "PUT", "DELETE"), handle_enable),
    Route("/v2/machines", ("GET", "HEAD"), machines),
    Route("/v2/stats/self", ("GET",), self_stats),
    Route("/v2/stats/leader", ("GET",), leader_stats),
    Route("/v2/stats/store", ("GET",), store_stats),
    Route("/health", ("GET",), health),
    Route("/livez", ("GET",), handle_probe, matches_subpaths=True),
    Route("/readyz", ("GET",), handle_probe, matches_subpaths=True),
    Route("/version", ("GET",), version),
    Route("/metrics", (), metrics),
    Route("/debug/vars", ("GET",), debug_vars),
    Route("/config/local/log", ("PUT",), handle_log_level),
)


type FallbackHandler = Callable[[HttpRequest, str], Result]
"""Handles a request for the given path."""


class Api:
    """One member's client API."""

    def __init__(self, member: Member, facts: ServerInfo) -> None:
        self.member = member
        self.facts = facts
        self.fallback: FallbackHandler = handle_not_found
        """Handles paths that are not in the routing table."""
        routes = [route for route in ROUTES if facts.enable_v2 or not route.path.startswith("/v2/")]
        self._exact_routes = {route.path: route for route in routes}
        self._prefix_routes = {
            f"{route.path}/": route for route in routes if route.matches_subpaths
        }

    def handle(self, request: HttpRequest) -> Result:
        """Return the response to a request, or the work that must be done first."""
        if request.path == "*":
            return handle_options_asterisk(request)
        paths = target.parse_paths(request)
        if paths is None:
            return responses.bad_request()
        if not cors.is_allowed_host(self.facts.hosts, request):
            return cors.misdirected_response(cors.request_host(request))
        headers = cors.cors_headers(self.facts.origins, request)
        if request.method == "OPTIONS":
            return HttpResponse(200, headers)
        path, clean_path = paths
        return self._dispatch(request, path, clean_path).with_headers(headers)

    def handle_monitoring(self, request: HttpRequest) -> Result:
        """Handle a request received on one of the `--listen-metrics-urls`."""
        paths = target.parse_paths(request)
        if paths is None:
            return responses.bad_request()
        path, clean_path = paths
        route = self._route(clean_path)
        if route is None or route.handler not in (health, handle_probe, metrics):
            return responses.not_found()
        return self._dispatch(request, path, clean_path)

    def _dispatch(self, request: HttpRequest, path: str, clean_path: str) -> Result:
        # Like Go's ServeMux, we do not normalize the path of a CONNECT request.
        if clean_path != path and request.method != "CONNECT":
            return responses.moved(request.method, target.location(clean_path, request.query))
        route = self._route(path)
        if route is None:
            return self.fallback(request, path)
        if route.methods and request.method not in route.methods:
            return responses.method_not_allowed(*route.methods)
        return route.handler(Call(self.member, self.facts, request, path))

    def _route(self, path: str) -> Route | None:
        for prefix, route in self._prefix_routes.items():
            if path.startswith(prefix):
                return route
        return self._exact_routes.get(path)


def handle_not_found(request: HttpRequest, path: str) -> HttpResponse:
    """Respond with 404. The default for paths outside the routing table."""
    return responses.not_found()


def handle_options_asterisk(request: HttpRequest) -> HttpResponse:
    """`OPTIONS *` asks whether the server is there (RFC 9110 §9.3.7). Only OPTIONS may use `*`."""
    status = 200 if request.method == "OPTIONS" else 400
    return HttpResponse(status, ())
