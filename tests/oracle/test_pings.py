"""Clients that ping too often: real etcd and ours answer the same, and end after the same ping."""

import socket
from collections import deque
from contextlib import suppress

import pytest
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.errors import ErrorCodes
from h2.events import ConnectionTerminated, DataReceived, Event, PingAckReceived, StreamEnded

from learnetcd.etcd.api_v3.frames import frame_message
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest
from tests.support.processes import OURS, REAL, Process
from tests.support.waiting import TIMEOUT_S

MAX_PINGS = 12
CALLS = {
    "range": ("/etcdserverpb.KV/Range", RangeRequest(b"x"), StreamEnded),
    "watch": ("/etcdserverpb.Watch/Watch", WatchRequest(WatchCreateRequest(b"x")), DataReceived),
}


EXPECTED_ACKS = {
    "": (4, 0),
    "range": (4, 1),
    "watch ping ping": (4, 1),
    "ping ping range": (6, 1),
    "ping ping ping range": (7, 1),
    "range ping ping range ping ping": (6, 3),
}
"""What a client does before it only pings; how many pings are answered, and its last call."""


class Pinger:
    """A client that does one thing after the other, and waits for each answer."""

    def __init__(self, server: Process) -> None:
        self.socket = socket.create_connection(("127.0.0.1", server.port), TIMEOUT_S)
        self.h2 = H2Connection(H2Configuration(header_encoding="utf-8"))
        self.h2.initiate_connection()
        self.events: deque[Event] = deque()

    def next(self, *kinds: type[Event]) -> Event | None:
        """Wait for an event of these kinds; None if the server has closed the connection."""
        with suppress(ConnectionError):  # it may have said something before
            self.socket.sendall(self.h2.data_to_send())
        while True:
            while self.events:
                event = self.events.popleft()
                if isinstance(event, kinds):
                    return event
            try:
                data = self.socket.recv(1 << 16)
            except ConnectionError:
                return None
            if not data:
                return None
            self.events += self.h2.receive_data(data)

    def send_request(self, name: str) -> None:
        """Read a key, or begin a watch."""
        path, request, expected_event = CALLS[name]
        number = self.h2.get_next_available_stream_id()
        headers = [(":method", "POST"), (":scheme", "http"), (":authority", "x"), (":path", path)]
        headers += [("te", "trailers"), ("content-type", "application/grpc")]
        self.h2.send_headers(number, headers)
        self.h2.send_data(
            number, frame_message(request.encode()), end_stream=expected_event is StreamEnded
        )
        assert self.next(expected_event)


def ping_until_closed(server: Process, actions: str) -> list[object]:
    """Do these acts, and then only ping: how many pings are answered, and the last words."""
    pinger, acknowledged = Pinger(server), 0
    with pinger.socket:
        for action in [*actions.split(), *["ping"] * MAX_PINGS]:
            if action != "ping":
                pinger.send_request(action)
                continue
            if not any(isinstance(event, ConnectionTerminated) for event in pinger.events):
                pinger.h2.ping(bytes(8))
            end = pinger.next(PingAckReceived, ConnectionTerminated)
            if isinstance(end, ConnectionTerminated):
                goaway = end.error_code, end.additional_data, end.last_stream_id
                return [acknowledged, *goaway, pinger.next()]
            acknowledged += 1
    return [acknowledged]


@pytest.mark.parametrize("command", [REAL, OURS], ids=["etcd", "learnetcd"])
def test_client_that_pings_too_often_gets_goaway(folder, command):
    server = Process(command, folder / "data")
    try:
        server.wait_until_serving()
        assert {actions: ping_until_closed(server, actions) for actions in EXPECTED_ACKS} == {
            actions: [count, ErrorCodes.ENHANCE_YOUR_CALM, b"too_many_pings", last, None]
            for actions, (count, last) in EXPECTED_ACKS.items()
        }
    finally:
        server.kill()
