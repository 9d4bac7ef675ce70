"""With the cache, headers are the same bytes as without it."""

from random import Random

import pytest
from hpack import Decoder, Encoder

from learnetcd.etcd.v3.headers import BEGIN
from learnetcd.server.v3.header_cache import CachingDecoder, CachingEncoder


@pytest.mark.parametrize("kinds", [2, 5, 100])
def test_blocks_are_those_of_the_library_while_the_table_changes(kinds):
    chance = Random(kinds)
    plain, encoder, decoder = Encoder(), CachingEncoder(), CachingDecoder()
    for _ in range(2000):
        if chance.random() < 0.01:
            plain.header_table_size = encoder.header_table_size = chance.choice((0, 100, 4096))
        headers = tuple(("a", str(chance.randrange(kinds))) for _ in range(chance.randrange(3)))
        for _ in range(chance.randrange(4)):
            block = encoder.encode(headers)
            assert block == plain.encode(headers, huffman=False)
            assert decoder.decode(block) == headers


def test_a_block_that_repeats_needs_no_library(monkeypatch):
    encoder, decoder = CachingEncoder(), CachingDecoder()
    for size in (19, 2):
        block = encoder.encode(BEGIN)
        assert (len(block), decoder.decode(block)) == (size, BEGIN)
    monkeypatch.delattr(Encoder, "encode")
    monkeypatch.delattr(Decoder, "decode")
    assert decoder.decode(encoder.encode(BEGIN)) == BEGIN
