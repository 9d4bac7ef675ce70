"""Large responses in pieces: the same bytes, and no piece is large."""

from random import Random

import pytest

from learnetcd.etcd.api_v3 import pieces
from learnetcd.etcd.api_v3.message_json import to_json
from learnetcd.etcd.wire.rpcpb.kv import RangeResponse, ResponseOp, TxnResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue, ResponseHeader
from tests.support.v3_messages import OUR_CLASSES, random_message


def both_encodings(message):
    encoded = []
    pauses = len(list(pieces.encode_into(encoded, message)))
    texts = list(pieces.iter_json_chunks(message))
    assert b"".join(encoded) == message.encode()
    assert b"".join(texts) == to_json(message).encode()
    return pauses, encoded, texts


@pytest.mark.parametrize("piece", [1, 600, 2000])
def test_the_pieces_of_any_message_join_to_its_encoding(monkeypatch, piece):
    monkeypatch.setattr(pieces, "PIECE_WEIGHT", piece)
    for name, kind in OUR_CLASSES.items():
        rng = Random(name)
        for _ in range(5):
            both_encodings(random_message(kind, rng))


@pytest.mark.parametrize("value", [b"", b"x" * 1024])
def test_a_large_range_in_a_nested_transaction_is_split(value):
    range_response = RangeResponse(
        ResponseHeader(), (KeyValue(b"a", 2, 2, 1, value),) * 3000, count=3000
    )
    inner = TxnResponse(responses=(ResponseOp(response_range=range_response),) * 2)
    response = TxnResponse(succeeded=True, responses=(ResponseOp(response_txn=inner),))
    pauses, encoded, texts = both_encodings(response)
    assert pieces.is_large(response)
    assert pauses > 20
    assert max(map(len, encoded + texts)) < 2 * pieces.PIECE_WEIGHT


def test_an_ordinary_response_is_not_large():
    assert not pieces.is_large(RangeResponse(kvs=(KeyValue(b"a", value=b"x" * 1024),) * 10))


def test_the_deepest_response_does_not_exhaust_the_stack():
    response = TxnResponse(
        responses=(ResponseOp(response_range=RangeResponse(kvs=(KeyValue(b"a"),) * 500)),)
    )
    for _ in range(128):
        response = TxnResponse(responses=(ResponseOp(response_txn=response),))
    both_encodings(response)
