"""A minimal gRPC client for the calls that the gateway does not expose.

    POST /etcdserverpb.Maintenance/HashKV        HTTP/2, with a binary protobuf message

The `h2` library implements HTTP/2. Each connection makes a single unary call.

Source: gRPC over HTTP2.
"""

import time
from contextlib import closing
from dataclasses import replace
from socket import socket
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

from learnetcd.etcd.api_v3.frames import FrameReader, frame_message
from learnetcd.etcd.api_v3.services import path_of
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.etcdctl.exchange import connect, describe_failure, earliest_deadline, time_left
from learnetcd.etcd.etcdctl.failures import DeadlineExceededError, NotEtcdServerError, RequestError
from learnetcd.etcd.wire.proto3 import Message

STATUS_OK = "0"
STREAM_ID = 1
"""The first stream that a client opens."""


def send_request[MessageT: Message](
    client: EndpointClient, name: str, request: Message, response: type[MessageT]
) -> MessageT:
    """Call the first endpoint and return its response; raise `RequestError` if the call fails."""
    endpoint = client.endpoints[0]
    settings = client.settings
    deadline = time.monotonic() + settings.total_timeout
    headers = _request_headers(client, endpoint, name)
    frame = frame_message(request.encode())
    try:
        with closing(open_connection(client, endpoint, deadline)) as sock:
            response_headers, body = exchange(sock, headers, frame, deadline)
    except TimeoutError:
        raise DeadlineExceededError from None
    except OSError as failure:
        raise describe_failure(endpoint, failure) from None
    except ProtocolError:
        raise NotEtcdServerError from None
    if response_headers.get("grpc-status") != STATUS_OK:
        raise RequestError(unquote(response_headers.get("grpc-message", "")) or "EOF")
    reader = FrameReader()
    reader.feed(body)
    return response.decode(reader.next() or b"")


def _request_headers(
    client: EndpointClient, endpoint: Endpoint, method: str
) -> list[tuple[str, str]]:
    headers = [
        (":method", "POST"),
        (":scheme", endpoint.scheme),
        (":authority", endpoint.host),
        (":path", path_of(method)),
        ("content-type", "application/grpc"),
        ("te", "trailers"),
    ]
    if token := client.headers.get("Authorization"):
        headers.append(("token", token))
    return headers


def open_connection(client: EndpointClient, endpoint: Endpoint, deadline: float) -> socket:
    """Open a connection, negotiating HTTP/2 if it uses TLS."""
    sock = connect(endpoint, earliest_deadline(client.settings.connect_timeout, deadline))
    if endpoint.scheme == "https":
        # A copy gets its own TLS context, so that other requests keep using HTTP/1.1.
        certificates = replace(client.settings.certificates)
        certificates.context.set_alpn_protocols(["h2"])
        sock = certificates.wrap_socket(sock, endpoint.host)
    return sock


def exchange(
    sock: socket, headers: list[tuple[str, str]], request: bytes, deadline: float
) -> tuple[dict[str, str], bytes]:
    """Make one call, and return the response headers and body."""
    http = H2Connection(H2Configuration(header_encoding="utf-8"))
    http.initiate_connection()
    http.send_headers(STREAM_ID, headers)
    http.send_data(STREAM_ID, request, end_stream=True)
    response_headers: dict[str, str] = {}
    body = b""
    while True:
        sock.settimeout(time_left(deadline))
        sock.sendall(http.data_to_send())
        data = sock.recv(65536)
        if not data:
            return response_headers, body
        for event in http.receive_data(data):
            match event:
                case ResponseReceived(headers=received) | TrailersReceived(headers=received):
                    response_headers.update((str(name), str(value)) for name, value in received)
                case DataReceived(data=chunk, flow_controlled_length=length):
                    body += chunk
                    http.acknowledge_received_data(length, STREAM_ID)
                case StreamEnded() | StreamReset() | ConnectionTerminated():
                    return response_headers, body
