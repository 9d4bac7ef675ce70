"""The frames that we write are those that h2 would write, and leave h2 in the same state."""

import pytest
from h2.connection import H2Connection
from h2.exceptions import ProtocolError
from h2.settings import SettingCodes
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.core.wire.rpcpb.errors import DONE, KEY_NOT_PROVIDED, Code, Status
from learnetcd.etcd.v3.headers import BEGIN, trailers
from learnetcd.server.v3.http2 import Http2

REQUEST = [(":method", "POST"), (":scheme", "http"), (":path", "/"), (":authority", "x")]
LONG = Status(Code.INTERNAL, "why " * 10_000)
"""Its trailers need more than one frame."""

CALLS = st.tuples(
    st.booleans(),
    st.lists(st.integers(1, 20_000), max_size=3),
    st.sampled_from([DONE, DONE, KEY_NOT_PROVIDED, LONG]),
    st.sampled_from([None, None, 0, 4096]),
)
"""Whether the client has finished; the pieces; the status; a new size for the table of headers."""


def state(server: Http2, number: int) -> tuple[object, ...]:
    stream = server.streams[number]
    windows = server.outbound_flow_control_window, stream.outbound_flow_control_window
    return windows, stream.state_machine.state, stream.closed_by, server.data_to_send()


@given(st.lists(CALLS, max_size=6))
def test_an_answer_is_as_by_h2(calls):
    client, ours, theirs = H2Connection(), Http2(), Http2()
    client.initiate_connection()
    for is_whole, sizes, status, table_size in calls:
        if table_size is not None:
            client.update_settings({SettingCodes.HEADER_TABLE_SIZE: table_size})
        number = client.get_next_available_stream_id()
        client.send_headers(number, REQUEST, end_stream=is_whole)
        data = client.data_to_send()
        for server in (ours, theirs):
            server.receive_data(data)

        ours.begin_answer(number)
        theirs.send_headers(number, BEGIN)
        for size in sizes:
            if piece := bytes(min(size, ours.room(number))):
                ours.send_piece(number, piece)
                theirs.send_data(number, piece)
        ours.end_answer(number, status, has_begun=True)
        theirs.send_headers(number, trailers(status), end_stream=True)
        assert state(ours, number) == state(theirs, number)


def called() -> tuple[H2Connection, Http2]:
    """Both sides of a connection, with call 1 under way."""
    client, server = H2Connection(), Http2()
    client.initiate_connection()
    client.send_headers(1, REQUEST)
    server.receive_data(client.data_to_send())
    server.data_to_send()
    return client, server


def test_a_call_that_the_client_has_left_gets_no_trailers():
    client, server = called()
    client.reset_stream(1)
    server.receive_data(client.data_to_send())
    with pytest.raises(ProtocolError):
        server.end_answer(1, DONE, has_begun=True)
    assert server.data_to_send() == b""


def test_a_long_status_is_not_put_into_huffmans_code():
    """That would take seconds."""
    _, server = called()
    server.end_answer(1, LONG, has_begun=False)
    assert b"why " * 1000 in server.data_to_send()


def test_going_away_is_said_as_by_h2():
    (_, ours), (_, theirs) = called(), called()
    ours.go_away()
    theirs.close_connection()
    assert ours.data_to_send() == theirs.data_to_send()
