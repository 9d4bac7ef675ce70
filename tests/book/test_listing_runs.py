"""From a listing to beats in which it runs."""

import base64
import json
import re
import zlib

import pytest

from learnetcd_book.chapter_page import part_text
from learnetcd_book.listing_runs import PACKAGES
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.lesson import Source


def codes_below(chapter, symbol):
    [packed] = re.findall('data-script="(.*?)"', part_text(chapter, Source(symbol)))
    return [beat["code"] for beat in json.loads(zlib.decompress(base64.b64decode(packed)))["beats"]]


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_each_listing_of_raft_or_a_store_has_a_beat_that_runs_it(chapter):
    symbols = [part.symbol for part in chapter.body() if isinstance(part, Source)]
    for symbol in filter(lambda symbol: symbol.startswith(PACKAGES), symbols):
        name = re.split("[:.]", symbol)[-1]
        for code in codes_below(chapter, symbol):
            is_rule = name.isupper() and any(line["clauses"] for line in code["lines"])
            assert is_rule or code["function"] == name


def test_a_rule_is_shown_once_when_it_holds_and_once_when_it_fails():
    codes = codes_below(chapter_by_number(3), "learnetcd.etcd.raft.rules:GRANT_VOTE")
    clauses = [[holds for line in code["lines"] for holds, _ in line["clauses"]] for code in codes]
    assert clauses == [[True, True], [False]]
