"""The routing table: the handler and the allowed methods for each path.

`ROUTES` matches paths exactly, so `/version/` is not `/version`, although some routes also cover
their subpaths. Other requests are handled as follows:

    unknown path               404
    unsupported method         405, listing the allowed methods
    path not normalized        301, to the normalized path
    OPTIONS, any path          200, with the CORS headers

Source: etcd 3.4 embed/serve.go (accessController), etcdserver/api/etcdhttp/base.go and
etcdserver/api/v2http/client.go (what is registered where).

The v3 JSON gateway under `/v3/` is part of the server, and is reached through `elsewhere`.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeAlias

from learnetcd.core.member.member import Member
from learnetcd.etcd.api import cors, responses, target
from learnetcd.etcd.api.auth import auth, enable
from learnetcd.etcd.api.call import Call, Handler
from learnetcd.etcd.api.debug import log_level, variables
from learnetcd.etcd.api.health import health, probe
from learnetcd.etcd.api.http import HttpRequest, HttpResponse, Result
from learnetcd.etcd.api.keys import keys
from learnetcd.etcd.api.members import machines, members
from learnetcd.etcd.api.metrics import metrics
from learnetcd.etcd.api.server_info import Facts
from learnetcd.etcd.api.stats import leader_stats, self_stats, store_stats
from learnetcd.etcd.api.version import version
from learnetcd.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Route:
    """A routing table entry: a path, its methods and its handler."""

    path: str
    methods: tuple[str, ...]
    """Empty if all methods are allowed."""
    handler: Handler
    owns_what_is_below: bool = False


ROUTES = (
    Route("/v2/keys", ("HEAD", "GET", "PUT", "POST", "DELETE"), keys, owns_what_is_below=True),
    Route("/v2/members", ("GET", "POST", "DELETE", "PUT"), members, owns_what_is_below=True),
    Route("/v2/auth/users", (), auth, owns_what_is_below=True),
    Route("/v2/auth/roles", (), auth, owns_what_is_below=True),
    Route("/v2/auth/enable", ("GET", "PUT", "DELETE"), enable),
    Route("/v2/machines", ("GET", "HEAD"), machines),
    Route("/v2/stats/self", ("GET",), self_stats),
    Route("/v2/stats/leader", ("GET",), leader_stats),
    Route("/v2/stats/store", ("GET",), store_stats),
    Route("/health", ("GET",), health),
    Route("/livez", ("GET",), probe, owns_what_is_below=True),
    Route("/readyz", ("GET",), probe, owns_what_is_below=True),
    Route("/version", ("GET",), version),
    Route("/metrics", (), metrics),
    Route("/debug/vars", ("GET",), variables),
    Route("/config/local/log", ("PUT",), log_level),
)


Elsewhere: TypeAlias = "Callable[[HttpRequest, str], Result]"
"""Handles a request for the given path."""


class Api:
    """One member's client API."""

    __slots__ = ("_at", "_below", "elsewhere", "facts", "member")

    def __init__(self, member: Member, facts: Facts) -> None:
        """Create the API for a member."""
        self.member = member
        self.facts = facts
        self.elsewhere: Elsewhere = nowhere
        """Handles paths that are not in the routing table."""
        routes = [route for route in ROUTES if facts.enable_v2 or not route.path.startswith("/v2/")]
        self._at = {route.path: route for route in routes}
        self._below = {f"{route.path}/": route for route in routes if route.owns_what_is_below}

    def handle(self, request: HttpRequest) -> Result:
        """Return the response to a request, or the work that must be done first."""
        if request.path == "*":
            return about_the_server(request)
        paths = target.paths_of(request)
        if paths is None:
            return responses.bad_request()
        if not cors.is_allowed_host(self.facts.hosts, request):
            return cors.misdirected(cors.host_in(request))
        headers = cors.sharing(self.facts.origins, request)
        if request.method == "OPTIONS":
            return HttpResponse(200, headers)
        return self._answer(request, *paths).plus(headers)

    def handle_monitoring(self, request: HttpRequest) -> Result:
        """Handle a request received on one of the `--listen-metrics-urls`."""
        paths = target.paths_of(request)
        if paths is None:
            return responses.bad_request()
        route = self._route(paths[1])
        if route is None or route.handler not in (health, probe, metrics):
            return responses.not_found()
        return self._answer(request, *paths)

    def _answer(self, request: HttpRequest, path: str, clean_path: str) -> Result:
        if clean_path != path and request.method != "CONNECT":
            return responses.moved(request.method, target.location(clean_path, request.query))
        route = self._route(path)
        if route is None:
            return self.elsewhere(request, path)
        if route.methods and request.method not in route.methods:
            return responses.not_allowed(*route.methods)
        return route.handler(Call(self.member, self.facts, request, path))

    def _route(self, path: str) -> Route | None:
        for start, route in self._below.items():
            if path.startswith(start):
                return route
        return self._at.get(path)


def nowhere(request: HttpRequest, path: str) -> HttpResponse:
    """Respond with 404. The default for paths outside the routing table."""
    return responses.not_found()


def about_the_server(request: HttpRequest) -> HttpResponse:
    """`OPTIONS *` asks whether the server is there (RFC 9110 §9.3.7). Only OPTIONS may use `*`."""
    return HttpResponse(200 if request.method == "OPTIONS" else 400, ())
