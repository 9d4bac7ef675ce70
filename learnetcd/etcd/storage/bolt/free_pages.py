"""The free list: runs of pages that no tree uses, and that the next commit may reuse.

    page   2  3  4  5  6  7  8  9
           #  .  .  #  .  #  .  .        runs: 3 (2 pages), 6 (1 page), 8 (2 pages)

A large value needs several contiguous pages, so adjacent runs are merged when they are freed.
Allocating or freeing a run costs the same whether there are ten free pages or a million.

bbolt can store the free list in the file, but every commit then has to rewrite it. Like etcd on
Linux, we don't store it. Instead, we rebuild it on opening the file, from the pages that no tree
reaches.

Source: bbolt's freelist.go, freelist_hmap.go.
"""

import re

from learnetcd.etcd.storage.bolt.meta import NOT_STORED
from learnetcd.etcd.storage.bolt.page import LEAF, Child, Page
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction, decode_bucket_root


class FreePages:
    """Runs of free pages, each identified by its first page."""

    def __init__(self) -> None:
        self.count = 0
        """The total number of free pages."""
        self._length_by_first: dict[int, int] = {}
        self._first_by_end: dict[int, int] = {}
        """The first page of each run, keyed by the page just after the run."""
        self._by_length: dict[int, dict[int, None]] = {}
        """The first pages of the runs of each length, in a dict because sets are unordered."""

    def allocate(self, length: int) -> int | None:
        """Allocate `length` contiguous pages. Return the first, or None if no run fits."""
        fitting = [run_length for run_length in self._by_length if run_length >= length]
        if not fitting:
            return None
        best_fit = min(fitting)
        first = next(iter(self._by_length[best_fit]))
        self._remove(first)
        if best_fit > length:
            self._add(first + length, best_fit - length)
        return first

    def free(self, first: int, length: int) -> None:
        """Free a run of pages, merging it with any adjacent runs."""
        if first + length in self._length_by_first:
            length += self._remove(first + length)
        if first in self._first_by_end:
            first = self._first_by_end[first]
            length += self._remove(first)
        self._add(first, length)

    def _add(self, first: int, length: int) -> None:
        self.count += length
        self._length_by_first[first] = length
        self._first_by_end[first + length] = first
        self._by_length.setdefault(length, {})[first] = None

    def _remove(self, first: int) -> int:
        """Remove a run, and return its length."""
        length = self._length_by_first.pop(first)
        self.count -= length
        del self._first_by_end[first + length]
        del self._by_length[length][first]
        if not self._by_length[length]:
            del self._by_length[length]
        return length


# --- finding the free pages ---------------------------------------------------------------------


def find_free_pages(tx: ReadTransaction) -> FreePages:
    """Walk all trees, and return the pages that none of them reaches."""
    is_used = bytearray(tx.meta.high_water)  # one byte per page: 1 if it is used, 0 if it is free
    is_used[:2] = b"\1\1"  # the meta pages
    _mark_subtree(tx, tx.root_page, is_used)
    if tx.meta.free_list != NOT_STORED:
        _mark_free_list(tx.read_page(tx.meta.free_list), is_used)
    free = FreePages()
    for run in re.finditer(rb"\0+", is_used):
        free.free(run.start(), run.end() - run.start())
    return free


def _mark_subtree(tx: ReadTransaction, page: Page, is_used: bytearray) -> None:
    """Mark a page as used, along with its descendants and the pages of any buckets in it."""
    _mark_page_used(page, is_used)
    if page.kind == LEAF:
        for bucket in page.buckets():
            _, root = decode_bucket_root(tx, bucket.value, page)
            _mark_subtree(tx, root, is_used)
    else:
        for child in page.elements():
            assert isinstance(child, Child), "a branch has nothing else"
            _mark_subtree(tx, tx.page(child.page), is_used)


def _mark_free_list(page: Page, is_used: bytearray) -> None:
    """Mark the stored free list's own pages, and check that it lists no page that is in use."""
    for number in page.free_list():
        if 0 < number < len(is_used) and is_used[number]:  # page 0 is never part of a tree
            raise page.error(f"page {number} is on the freelist, but is still in use")
    _mark_page_used(page, is_used)


def _mark_page_used(page: Page, is_used: bytearray) -> None:
    if page.number == 0:
        return  # an inline bucket has no page of its own
    run = slice(page.number, page.number + 1 + page.overflow)
    if any(is_used[run]):
        raise page.error(f"page {page.number} is referenced twice")
    is_used[run] = b"\1" * (1 + page.overflow)
