"""Files that the real etcd wrote, read whole; and damaged ones, refused with a sentence."""

import struct
from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.disk.bolt.free_pages import free_pages
from learnetcd.etcd.disk.bolt.meta import PAGE_BYTES, Meta
from learnetcd.etcd.disk.bolt.page import FREE_LIST, HEADER, Leaf, Pair
from learnetcd.etcd.disk.errors import DataRefused
from tests.etcd.disk.bolt.files import THEIRS, contents, one_leaf, opened, theirs


@pytest.mark.parametrize("name", THEIRS)
def test_what_etcd_wrote_has_the_hash_and_the_free_pages_that_etcd_says(name):
    said = THEIRS[name]["snapshot_status"]
    with opened(theirs(name)).read() as reading:
        assert (reading.hash(), reading.size) == (said["hash"], said["totalSize"])
        assert sum(map(len, contents(reading).values())) == said["totalKey"]
        assert free_pages(reading).count == THEIRS[name]["free_pages"]


def test_one_key_and_a_range_are_found_through_branches():
    with opened(theirs("many")).read() as reading:
        keys = reading.bucket(b"key")
        everything = list(keys.items())
        assert len(everything) == 5000
        for place in (0, 1, 77, 2500, 4999):
            assert keys.get(everything[place][0]) == everything[place][1]
        assert list(keys.items(everything[70][0], everything[300][0])) == everything[70:300]
        # between two keys, before the first and behind the last
        assert list(keys.items(everything[70][0] + b"\0")) == everything[71:]
        assert keys.get(everything[70][0] + b"\0") is None
        assert (keys.get(b"\0"), keys.get(b"\xff"), list(keys.items(b"\xff"))) == (None, None, [])


def test_a_bucket_that_is_not_there_is_empty():
    with opened(theirs("few")).read() as reading:
        assert reading.bucket(b"meta").get(b"consistent_index") == (9).to_bytes(8, "big")
        assert list(reading.bucket(b"none").items()) == []
    with opened(b"").read() as reading:
        assert contents(reading) == {}


def test_a_bucket_in_a_bucket_is_no_key():
    inner = bytes(16) + Leaf([Pair(b"x", b"1")]).packed()
    outer = bytes(16) + Leaf([Pair(b"in", inner, True), Pair(b"key", b"2")]).packed()
    with opened(one_leaf(Leaf([Pair(b"out", outer, True)]))).read() as reading:
        out = reading.bucket(b"out")
        assert (out.get(b"in"), list(out.items())) == (None, [(b"key", b"2")])
        assert [name for name, _ in out.buckets()] == [b"in"]
        assert out.bucket(b"in").get(b"x") == b"1"


def test_the_meta_page_with_the_higher_number_counts_unless_it_is_spoilt():
    data = bytearray(theirs("few"))
    newest = opened(data).read().meta
    data[newest.offset + 40] ^= 1
    assert opened(data).read().meta.txid == newest.txid - 1
    data[PAGE_BYTES - newest.offset + 40] ^= 1
    with pytest.raises(DataRefused, match="neither of its two meta pages is valid"):
        opened(data)


def test_the_second_meta_page_is_found_when_the_first_is_spoilt_in_large_pages():
    size = 4 * PAGE_BYTES
    meta = Meta(size, 0, 2**64 - 1, 3, 5)
    data = bytearray(3 * size)
    data[size : size + 80] = meta.packed()
    assert opened(data).read().meta == meta


# --- damage -------------------------------------------------------------------------------------


def bucket(page):
    return Leaf([Pair(b"b", struct.pack("<QQ", page, 0), True)])


@pytest.mark.parametrize(
    ("data", "place", "reason"),
    [
        (theirs("few")[:-1], 20479, "expected 5 pages of 4096 bytes, but the file ends here"),
        (one_leaf(bucket(2)), 8192, "page 2 is referenced twice"),
        (one_leaf(bucket(9)), None, "a tree refers to page 9, but the file has only 3 pages"),
        (one_leaf(bucket(3), pages=4), 12288, "the header of page 3 has the page number 0"),
        (one_leaf(Leaf([Pair(b"b", b"", True)])), 8192, "a bucket in this page has no root"),
        (one_leaf(Leaf(()), free_list=2), 8192, "expected the freelist"),
    ],
)
def test_a_refusal_says_what_is_broken_and_where(data, place, reason):
    with pytest.raises(DataRefused, match=reason) as refused:
        free_pages(opened(data).read())
    assert refused.value.offset == place


def test_a_stored_list_of_free_pages_is_compared_with_the_tree_and_then_given_up():
    data = one_leaf(Leaf(()), free_list=3, pages=6)
    listed = HEADER.pack(3, FREE_LIST, 2, 0) + struct.pack("<QQ", 4, 5)
    data[3 * PAGE_BYTES : 3 * PAGE_BYTES + len(listed)] = listed
    bolt = opened(data)
    assert free_pages(bolt.read()).count == 2
    bolt.commit([], [b"new"])
    assert free_pages(bolt.read()).count == 3
    data[3 * PAGE_BYTES + HEADER.size] = 2
    with pytest.raises(DataRefused, match="page 2 is on the freelist, but is still in use"):
        free_pages(opened(data).read())


SMALL = theirs("few")


@given(st.lists(st.tuples(st.integers(8192, len(SMALL) - 1), st.integers(0, 255)), min_size=1))
def test_a_damaged_file_is_read_or_refused(damage):
    data = bytearray(SMALL)
    for place, byte in damage:
        data[place] = byte
    with suppress(DataRefused), opened(data).read() as reading:
        free_pages(reading)
        contents(reading)
