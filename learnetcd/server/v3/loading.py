"""Loading: a server imports its v3 API when the first client calls it.

    start                  PUT /v2/keys/x         POST /v3/kv/put, or a call of gRPC
    nothing is loaded      still nothing          handlers and gateway are loaded

So a server whose clients all speak v2 spends neither time nor memory on the services of v3. The v3
store does not wait: each member must apply what other members write into the log.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

import trio

from learnetcd.etcd.api import responses

if TYPE_CHECKING:
    from learnetcd.etcd.api.http import HttpRequest, HttpResponse
    from learnetcd.etcd.api.server_info import Facts
    from learnetcd.server.http.connection import Stream
    from learnetcd.server.http.explain_header import Explaining
    from learnetcd.server.http.server import HttpServer
    from learnetcd.server.transport.peers import Peers
    from learnetcd.server.v3.call import Handler
    from learnetcd.server.v3.handlers import V3Api


class LateV3Api:
    """Stands for the v3 API of one member."""

    def __init__(
        self, server: HttpServer, peers: Peers, facts: Facts, explaining: Explaining
    ) -> None:
        """Answer the clients of this server."""
        self._server = server
        self._peers = peers
        self._facts = facts
        self._explaining = explaining
        self._loaded = trio.Event()
        self._api: V3Api
        self._gateway: Callable[[HttpRequest, str], HttpResponse | Stream]

    def load(self) -> None:
        """Give the server its handlers, unless it has them."""
        if self._loaded.is_set():
            return
        from learnetcd.server.v3.gateway import Gateway
        from learnetcd.server.v3.handlers import V3Api

        server = self._server
        assert server.driver is not None, "only a member has a v3 API"
        self._api = V3Api(server.driver, self._peers, self._facts, server.slow_workers)
        self._gateway = Gateway(server, self._facts.origins, self._explaining).handle
        server.handlers = self._api.handlers
        self._loaded.set()

    @property
    def handlers(self) -> dict[str, Handler]:
        """The handlers by path, for a caller that needs them before any client does."""
        self.load()
        return self._api.handlers

    def handle(self, request: HttpRequest, path: str) -> HttpResponse | Stream:
        """Answer a path that the v2 API does not have."""
        if not path.startswith("/v3"):
            return responses.not_found()
        self.load()
        return self._gateway(request, path)

    async def end_streams_without_leader(self) -> None:
        """Watch over the leaders, from the first call on."""
        await self._loaded.wait()
        await self._api.end_streams_without_leader()
