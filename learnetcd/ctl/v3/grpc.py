"""A minimal gRPC client for the calls that the gateway does not expose.

    POST /etcdserverpb.Maintenance/HashKV        HTTP/2, with a binary protobuf message

The `h2` library implements HTTP/2. Each connection makes a single unary call.

Source: gRPC over HTTP2.
"""

from __future__ import annotations

import time
from contextlib import closing
from dataclasses import replace
from socket import socket
from typing import TypeVar
from urllib.parse import unquote

from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.events import (
    ConnectionTerminated,
    DataReceived,
    ResponseReceived,
    StreamEnded,
    StreamReset,
    TrailersReceived,
)
from h2.exceptions import ProtocolError

from learnetcd.core.wire.proto3 import Message
from learnetcd.ctl.client import EndpointClient
from learnetcd.ctl.endpoints import Endpoint
from learnetcd.ctl.exchange import connect, describe_failure, earliest, left
from learnetcd.ctl.failures import DeadlineExceeded, NotAnEtcd, RequestError
from learnetcd.etcd.v3.frames import FrameReader, framed
from learnetcd.etcd.v3.services import path_of

Some = TypeVar("Some", bound=Message)


def send_request(client: EndpointClient, name: str, request: Message, response: type[Some]) -> Some:
    """Call the first endpoint and return its response; raise `RequestError` if the call fails."""
    endpoint, chosen = client.endpoints[0], client.settings
    deadline = time.monotonic() + chosen.total_timeout
    try:
        with closing(connected(client, endpoint, deadline)) as sock:
            headers = [
                (":method", "POST"),
                (":scheme", endpoint.scheme),
                (":authority", endpoint.host),
                (":path", path_of(name)),
                ("content-type", "application/grpc"),
                ("te", "trailers"),
            ]
            if token := client.headers.get("Authorization"):
                headers.append(("token", token))
            message, body = exchange(sock, headers, framed(request.encode()), deadline)
    except TimeoutError:
        raise DeadlineExceeded from None
    except OSError as broken:
        raise describe_failure(endpoint, broken) from None
    except ProtocolError:
        raise NotAnEtcd from None
    if message.get("grpc-status") != "0":
        raise RequestError(unquote(message.get("grpc-message", "")) or "EOF")
    reader = FrameReader()
    reader.feed(body)
    return response.decode(reader.next() or b"")


def connected(client: EndpointClient, endpoint: Endpoint, deadline: float) -> socket:
    """Open a connection, negotiating HTTP/2 if it uses TLS."""
    sock = connect(endpoint, earliest(client.settings.connect_timeout, deadline))
    if endpoint.scheme == "https":
        certificates = replace(client.settings.certificates)  # other requests speak HTTP/1.1
        certificates.context.set_alpn_protocols(["h2"])
        sock = certificates.secured(sock, endpoint.host)
    return sock


def exchange(
    sock: socket, headers: list[tuple[str, str]], request: bytes, deadline: float
) -> tuple[dict[str, str], bytes]:
    """Make one call, and return the response headers and body."""
    http = H2Connection(H2Configuration(header_encoding="utf-8"))
    http.initiate_connection()
    http.send_headers(1, headers)
    http.send_data(1, request, end_stream=True)
    message: dict[str, str] = {}
    body = b""
    while True:
        sock.settimeout(left(deadline))
        sock.sendall(http.data_to_send())
        data = sock.recv(65536)
        if not data:
            return message, body
        for event in http.receive_data(data):
            match event:
                case ResponseReceived(headers=found) | TrailersReceived(headers=found):
                    message.update((str(name), str(value)) for name, value in found)
                case DataReceived(data=piece, flow_controlled_length=length):
                    body += piece
                    http.acknowledge_received_data(length, 1)
                case StreamEnded() | StreamReset() | ConnectionTerminated():
                    return message, body
