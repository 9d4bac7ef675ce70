"""A server in the process of the test, on a port of its own, and the clients of the test."""

from collections.abc import Awaitable, Callable

import trio

from learnetcd.etcd.server.http.server import HttpServer, listen


class InProcessServer:
    """A server that listens until the test is over."""

    def __init__(self, nursery: trio.Nursery, http: HttpServer) -> None:
        self.http = http
        self.listener = listen("127.0.0.1", 0)
        self.address = self.listener.getsockname()
        self.streams: list[trio.SocketStream] = []
        nursery.start_soon(http.run, [self.listener])

    async def open(self) -> trio.SocketStream:
        """Connect a client, which says nothing yet."""
        self.streams.append(await trio.open_tcp_stream(*self.address))
        return self.streams[-1]

    def close(self) -> None:
        self.listener.close()
        for stream in self.streams:
            stream.socket.close()


def server_test_decorator[Server: InProcessServer](
    start: Callable[[trio.Nursery], Server],
) -> Callable[[Callable[[Server], Awaitable[None]]], Callable[[], None]]:
    """A decorator that makes a test of a coroutine: it is given a server of this kind."""

    def run(test: Callable[[Server], Awaitable[None]]) -> Callable[[], None]:
        async def with_server() -> None:
            async with trio.open_nursery() as nursery:
                server = start(nursery)
                try:
                    await test(server)
                finally:
                    nursery.cancel_scope.cancel()
                    server.close()

        def in_trio() -> None:
            trio.run(with_server)

        in_trio.__name__ = test.__name__
        in_trio.__doc__ = test.__doc__
        return in_trio

    return run
