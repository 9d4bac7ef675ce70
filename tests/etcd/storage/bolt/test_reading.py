"""Files that the real etcd wrote, read whole; and damaged ones, refused with a sentence."""

import struct
from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.storage.bolt.free_pages import find_free_pages
from learnetcd.etcd.storage.bolt.meta import PAGE_BYTES, Meta
from learnetcd.etcd.storage.bolt.page import FREE_LIST, HEADER, Leaf, Pair
from learnetcd.etcd.storage.errors import CorruptDataError
from tests.etcd.storage.bolt.files import (
    ETCD_FILES,
    contents,
    etcd_file_bytes,
    open_bolt,
    single_leaf_file,
)


@pytest.mark.parametrize("name", ETCD_FILES)
def test_etcd_file_has_the_hash_and_free_pages_that_etcd_reports(name):
    status = ETCD_FILES[name]["snapshot_status"]
    with open_bolt(etcd_file_bytes(name)).read() as reader:
        assert (reader.hash(), reader.size) == (status["hash"], status["totalSize"])
        assert sum(map(len, contents(reader).values())) == status["totalKey"]
        assert find_free_pages(reader).count == ETCD_FILES[name]["free_pages"]


def test_one_key_and_a_range_are_found_through_branches():
    with open_bolt(etcd_file_bytes("many")).read() as reader:
        keys = reader.bucket(b"key")
        everything = list(keys.items())
        assert len(everything) == 5000
        for index in (0, 1, 77, 2500, 4999):
            assert keys.get(everything[index][0]) == everything[index][1]
        assert list(keys.items(everything[70][0], everything[300][0])) == everything[70:300]
        # between two keys, before the first and behind the last
        assert list(keys.items(everything[70][0] + b"\0")) == everything[71:]
        assert keys.get(everything[70][0] + b"\0") is None
        assert (keys.get(b"\0"), keys.get(b"\xff"), list(keys.items(b"\xff"))) == (None, None, [])


def test_a_bucket_that_is_not_there_is_empty():
    with open_bolt(etcd_file_bytes("few")).read() as reader:
        assert reader.bucket(b"meta").get(b"consistent_index") == (9).to_bytes(8, "big")
        assert list(reader.bucket(b"none").items()) == []
    with open_bolt(b"").read() as reader:
        assert contents(reader) == {}


def test_nested_bucket_is_not_listed_as_a_key():
    inner = bytes(16) + Leaf([Pair(b"x", b"1")]).pack()
    outer = bytes(16) + Leaf([Pair(b"in", inner, True), Pair(b"key", b"2")]).pack()
    with open_bolt(single_leaf_file(Leaf([Pair(b"out", outer, True)]))).read() as reader:
        out = reader.bucket(b"out")
        assert (out.get(b"in"), list(out.items())) == (None, [(b"key", b"2")])
        assert [name for name, _ in out.buckets()] == [b"in"]
        assert out.bucket(b"in").get(b"x") == b"1"


def test_newest_valid_meta_page_is_used():
    data = bytearray(etcd_file_bytes("few"))
    newest = open_bolt(data).read().meta
    data[newest.offset + 40] ^= 1
    assert open_bolt(data).read().meta.txid == newest.txid - 1
    data[PAGE_BYTES - newest.offset + 40] ^= 1
    with pytest.raises(CorruptDataError, match="neither of its two meta pages is valid"):
        open_bolt(data)


def test_second_meta_page_is_found_with_large_pages_if_the_first_is_corrupt():
    size = 4 * PAGE_BYTES
    meta = Meta(size, 0, 2**64 - 1, 3, 5)
    data = bytearray(3 * size)
    data[size : size + 80] = meta.pack()
    assert open_bolt(data).read().meta == meta


# --- damage -------------------------------------------------------------------------------------


def bucket(page):
    return Leaf([Pair(b"b", struct.pack("<QQ", page, 0), True)])


@pytest.mark.parametrize(
    ("data", "offset", "reason"),
    [
        (
            etcd_file_bytes("few")[:-1],
            20479,
            "expected 5 pages of 4096 bytes, but the file ends here",
        ),
        (single_leaf_file(bucket(2)), 8192, "page 2 is referenced twice"),
        (
            single_leaf_file(bucket(9)),
            None,
            "a tree refers to page 9, but the file has only 3 pages",
        ),
        (single_leaf_file(bucket(3), pages=4), 12288, "the header of page 3 has the page number 0"),
        (
            single_leaf_file(Leaf([Pair(b"b", b"", True)])),
            8192,
            "a bucket in this page has no root",
        ),
        (single_leaf_file(Leaf(()), free_list=2), 8192, "expected the freelist"),
    ],
)
def test_corruption_error_reports_reason_and_offset(data, offset, reason):
    with pytest.raises(CorruptDataError, match=reason) as raised:
        find_free_pages(open_bolt(data).read())
    assert raised.value.offset == offset


def test_stored_freelist_is_validated_and_dropped_on_commit():
    data = single_leaf_file(Leaf(()), free_list=3, pages=6)
    listed = HEADER.pack(3, FREE_LIST, 2, 0) + struct.pack("<QQ", 4, 5)
    data[3 * PAGE_BYTES : 3 * PAGE_BYTES + len(listed)] = listed
    bolt = open_bolt(data)
    assert find_free_pages(bolt.read()).count == 2
    bolt.commit([], [b"new"])
    assert find_free_pages(bolt.read()).count == 3
    struct.pack_into("<QQ", data, 3 * PAGE_BYTES + HEADER.size, 0, 2)
    with pytest.raises(CorruptDataError, match="page 2 is on the freelist, but is still in use"):
        find_free_pages(open_bolt(data).read())


SMALL = etcd_file_bytes("few")


@given(st.lists(st.tuples(st.integers(8192, len(SMALL) - 1), st.integers(0, 255)), min_size=1))
def test_a_corrupt_file_is_read_or_rejected(damage):
    data = bytearray(SMALL)
    for offset, byte in damage:
        data[offset] = byte
    with suppress(CorruptDataError), open_bolt(data).read() as reader:
        find_free_pages(reader)
        contents(reader)
