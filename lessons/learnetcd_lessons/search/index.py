"""The index, which ranks entries by how well they match a query.

A query's *terms* are its stems, their adjacent pairs, and its synonyms. A term counts more the
rarer it is, and more in a title than in a text. An entry need not contain every term, but it must
*cover* enough of the query. Words that occur nowhere raise that bar, so that a question about
something else does not find every section that contains `etcd` or `error`. But a query that
*quotes* a message from one of the course's tables always finds that table first.

`learnetcd_book/theme/search.js` ranks the same entries in a browser. A test compares the two.

Source: Robertson and Zaragoza, "The Probabilistic Relevance Framework: BM25 and Beyond", §3.4.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise
from math import log, sqrt
from statistics import fmean
from typing import Literal

from learnetcd_lessons.search.synonyms import SYNONYMS
from learnetcd_lessons.search.words import query_words, stem, stems

Kind = Literal["section", "tutorial", "scene", "glossary", "manual", "api"]

WEIGHTS = {
    "title": 1.5,  # at most, of a term in the title; in the text, it approaches 1 when repeated
    "whole_title": 1.0,  # added if the query has all words of the title
    "coverage": 0.4,  # entries that cover less of the query's total rarity are left out
    "unknown": 0.55,  # added to that, times the share of the words that occur nowhere
    "max_word": 4,  # the most that one word adds to that total
    "max_query": 20,  # the limit of that total, because no entry covers most of a long query
    "keywords": 0.6,
    "pair": 0.6,
    "synonym": 1.5,
    "cutoff": 0.18,  # results with less than this part of the best score are left out
    "typical_length": 100,  # in stems
    "min_quote": 3,  # in stems; a shorter message, such as `permission denied`, has many meanings
}
KIND_WEIGHTS: dict[Kind, float] = {
    "section": 1,
    "glossary": 0.9,
    "scene": 0.7,
    "tutorial": 0.7,  # the chapter on the same subject comes first
    "manual": 1,
    "api": 0.5,
}
MAX_STEMS = 60
"""The rest of a longer query is ignored."""

SYNONYM_STEMS = frozenset(stems(" ".join(SYNONYMS)))


@dataclass(frozen=True, slots=True)
class Entry:
    """Something that a search can find."""

    kind: Kind
    name: str
    """A section's heading, a scene's name, a term, or the address of a page of the manual."""
    title: str
    text: str
    keywords: str = ""
    """Words that lead here, but are not shown."""
    chapter: int = 0
    messages: tuple[tuple[str, str], ...] = ()
    """The log messages in its tables, each with its explanation."""
    page: str = ""
    """The name of its unnumbered page, which `chapter` owns, or "" if it is in that chapter."""


class Index:
    """Entries, with the stems of their titles, keywords and texts."""

    def __init__(self, entries: Iterable[Entry]) -> None:
        self.entries = tuple(entries)
        self._fields = [
            (stem_line(entry.title), stem_line(entry.keywords), stem_line(entry.text))
            for entry in self.entries
        ]
        self._vocabulary: set[str] = set()
        for fields in self._fields:
            self._vocabulary.update(" ".join(fields).split())

    def search(self, query: str) -> list[Entry]:
        """Return the matching entries, best first."""
        typed = self.typed_stems(query)
        if not typed:
            return []
        scores = self._scores(query, typed)
        best = max(scores, default=0)
        cutoff = best * WEIGHTS["cutoff"]
        for number, entry in enumerate(self.entries):
            quote_length, _ = longest_quote(entry, typed)
            if quote_length:
                scores[number] = best + quote_length
        # Without rounding, floating-point errors would decide between equal scores.
        ranked = sorted(range(len(scores)), key=lambda number: -round(scores[number] * 1e6))
        return [self.entries[number] for number in ranked if scores[number] > cutoff]

    def _scores(self, query: str, typed: list[str]) -> list[float]:
        """Return each entry's score, which is 0 if it covers too little of the query."""
        terms = self.terms(query)
        scores = [0.0] * len(self.entries)
        covered = [0.0] * len(self.entries)
        total_rarity = 0.0
        for term, weight in terms.items():
            matches = [match_strength(term, fields, terms) for fields in self._fields]
            count = sum(map(bool, matches))
            rarity = log(1 + (len(matches) - count + 0.5) / (count + 0.5))  # BM25's IDF
            capped_rarity = min(rarity, WEIGHTS["max_word"])
            if term.strip() in typed:  # an entry need not cover the pairs and synonyms
                total_rarity += capped_rarity
            for number, match in enumerate(matches):
                if match:
                    scores[number] += weight * rarity * match
                    covered[number] += weight * capped_rarity * max(1, match)
        unknown_share = len(self.unknown_words(query)) / len(typed)
        required = WEIGHTS["coverage"] + WEIGHTS["unknown"] * unknown_share
        for number, entry in enumerate(self.entries):
            coverage = min(1, covered[number] / min(total_rarity, WEIGHTS["max_query"]))
            if coverage >= required:
                scores[number] *= KIND_WEIGHTS[entry.kind] * coverage
            else:
                scores[number] = 0.0
        return scores

    def unknown_words(self, query: str) -> list[str]:
        """Return the words of a query that neither an entry nor a synonym accounts for."""
        typed = self.typed_stems(query)
        explained = stems(" ".join(synonym_phrases(typed)))
        unknown = (
            word
            for word, word_stem in zip(query_words(query)[:MAX_STEMS], typed, strict=True)
            if word_stem not in self._vocabulary and word_stem not in explained
        )
        return list(dict.fromkeys(unknown))

    def terms(self, query: str) -> dict[str, float]:
        """Return the terms to search for, with their weights."""
        typed = self.typed_stems(query)
        terms = weighted_terms(typed, 1)
        for phrase in synonym_phrases(typed):
            terms |= weighted_terms(stems(SYNONYMS[phrase]), WEIGHTS["synonym"])
        return terms

    def typed_stems(self, query: str) -> list[str]:
        """Return the stem of each word of a query. The last word may be unfinished."""
        typed = query_words(query)[:MAX_STEMS]
        return [*map(stem, typed[:-1]), *map(self.complete, typed[-1:])]

    def complete(self, word: str) -> str:
        """Return the known stem that a word most likely stands for, or else its own."""
        own = stem(word)
        if own in self._vocabulary or own in SYNONYM_STEMS or not re.fullmatch("[a-z]{3,}", word):
            return own
        # A partly typed ending leaves a letter or two after the stem, as in `compacti`.
        shortened = [prefix for prefix in (own[:-1], own[:-2]) if len(prefix) > 3]
        similar = [
            known for known in self._vocabulary if known.startswith(word) or known in shortened
        ]
        return min(similar, key=lambda known: (abs(len(known) - len(own)), known), default=own)

    def excerpt(self, entry: Entry, query: str, width: int) -> str:
        """Explain the quoted message, or return the sentence with the most words of the query."""
        terms = self.terms(query)

        def relevance(sentence: str) -> float:
            line = stem_line(sentence)
            return sum(weight for term, weight in terms.items() if term in line)

        sentences = re.split(r"(?<=[.?!]) (?=[A-Z])|\n", entry.text)
        best = max(sentences, key=relevance) if entry.chapter else entry.text
        _, explanation = longest_quote(entry, self.typed_stems(query))
        if explanation:
            best = explanation
        if len(best) <= width:
            return best
        whole_words, _, _ = best[: width - 1].rpartition(" ")
        return whole_words + "…"


def stem_line(text: str) -> str:
    """Return a text's stems with spaces around each, so that a term is a substring."""
    return f" {' '.join(stems(text))} "


def longest_quote(entry: Entry, typed: list[str]) -> tuple[int, str]:
    """Return the length and explanation of the longest message whose stems occur in order."""
    longest = 0, ""
    for message, explanation in entry.messages:
        wanted = stems(message)
        rest = iter(typed)  # `in` consumes an iterator, so the stems must occur in order
        is_long = len(wanted) >= max(WEIGHTS["min_quote"], longest[0] + 1)
        if is_long and all(word in rest for word in wanted):
            longest = len(wanted), explanation
    return longest


def synonym_phrases(typed: list[str]) -> list[str]:
    """Return the phrases of `SYNONYMS` that occur among some stems."""
    line = f" {' '.join(typed)} "
    return [phrase for phrase in SYNONYMS if stem_line(phrase) in line]


def weighted_terms(words: list[str], weight: float) -> dict[str, float]:
    """Return the terms of some stems: each stem, and each adjacent pair."""
    pairs = {f" {first} {second} ": weight * WEIGHTS["pair"] for first, second in pairwise(words)}
    return {f" {word} ": weight for word in words} | pairs


def match_strength(term: str, fields: tuple[str, str, str], terms: dict[str, float]) -> float:
    """Return how much an entry is about a term, or 0 if it does not contain the term."""
    title, keywords, text = fields
    strength = 0.0
    if count := text.count(term):
        # BM25: each repetition adds less than the one before, and a longer text needs more of them.
        strength = count / (count + 0.6 + 0.6 * text.count(" ") / WEIGHTS["typical_length"])
    if term in keywords:
        strength += WEIGHTS["keywords"]
    if term in title:
        share = fmean(f" {word} " in terms for word in title.split())
        bonus = WEIGHTS["whole_title"] if share == 1 else 0
        strength += WEIGHTS["title"] * sqrt(share) + bonus
    return strength
