"""Search in the menu, by a word or a whole sentence: `kill`, `make the leader send a snapshot`.

Unlike `learnetcd.util.search`, it matches only the beginnings of words, because Enter acts on the
first result: `start` must not find `restart`, and `lie` must not find `client`.
"""

import re
from collections.abc import Sequence
from functools import lru_cache

from learnetcd.views.controller.menu.item import MenuItem

FILLER = re.compile(
    r"an?|the|to|of|in|on|at|as|from|for|with|and|it|its|is|i|do|how|make|let|force|cause"
    r"|one|other|another|current|now|again|cluster|member|node|server"
)
"""Words that a matching item need not have."""

SPELLINGS = {
    "'s": "",
    "pre-vote": "prevote",
    "pre vote": "prevote",
    "packet": "message",
    "overwritten": "overwrite",
    "overwriting": "overwrite",
}

KEYWORD_SCORE = 3

MAX_SUGGESTIONS = 8
COMMAND_WORDS = 3
"""This many words of a command are searched. The rest are only examples of arguments."""

NO_MATCH = "No action matches. For the course, try `learnetcd lesson search`."

OBSTACLES = {
    "restart recover revive": "No member is down. Crash one first.",
    "resume unpause wake": "No member is paused. Pause one first.",
    "release": "No message is delayed. Delay one first.",
    "snapshot transfer remove": "That needs a leader that reaches a majority.",
    "promote learner": "That needs a leader that reaches a majority, and room for a learner.",
}
"""Why the menu may have no item at all for one of these words."""


def find_items(query: str, items: Sequence[MenuItem]) -> list[MenuItem]:
    """The items that have every word of the query, best first. Equal ones keep their order."""
    words = _words(query)
    required = [word for word in words if not FILLER.fullmatch(word)] or words
    exact = [item for item in items if item.command == query.strip()]
    matches = [item for item in items if words and all(_scores(required, item))]
    matches.sort(key=lambda item: -sum(_scores(required, item)))
    # A user who types `wal` and Enter wants to see the WAL, not to corrupt it.
    views = [
        item
        for item in matches
        if item.only_shows and min(_scores(required, item)) >= KEYWORD_SCORE
    ]
    return list(dict.fromkeys([*exact, *views, *matches]))


def is_about(query: str, item: MenuItem) -> bool:
    """Whether a word of the query is an item's verb or keyword, and not merely in its text."""
    return any(score >= KEYWORD_SCORE for score in _scores(_words(query), item))


def similar_items(query: str, items: Sequence[MenuItem]) -> list[MenuItem]:
    """The items that have the most words of the query."""
    words = [word for word in _words(query) if not FILLER.fullmatch(word)]
    similar = [item for item in items if any(_scores(words, item))]
    similar.sort(key=lambda item: -sum(_scores(words, item)))
    return similar[:MAX_SUGGESTIONS]


def explain_no_match(query: str, items: Sequence[MenuItem]) -> str:
    """Say why a search has found nothing."""
    return find_obstacle(query, items) or NO_MATCH


def find_unknown_member(query: str, names: Sequence[str]) -> str:
    """Say that a search names a member that the cluster lacks, or return ""."""
    for name in re.findall(r"\bS\d+\b", query.upper()):
        if name not in map(str.upper, names):
            return f"There is no member {name}. The members are {', '.join(names)}."
    return ""


def find_obstacle(query: str, items: Sequence[MenuItem]) -> str:
    """Say why the action that a search names is impossible now, if it names one."""
    for word in _words(query):
        if word in ("deliver", "order", "reorder", "duplicate"):
            return "No such message is in flight. Step forward or back until it is."
        for verbs, obstacle in OBSTACLES.items():
            if word in verbs.split() and not find_items(word, items):
                return obstacle
    return ""


def _scores(query: Sequence[str], item: MenuItem) -> list[int]:
    """How well each word matches: as the verb, a keyword, another word, a prefix, or not at all."""
    verb, *others = _words(item.text) + _words(item.command)[:COMMAND_WORDS]
    keywords = _words(item.keywords)

    def score(word: str) -> int:
        if word == verb:
            return 4
        if word in keywords:
            return KEYWORD_SCORE
        if word in others or (word.isdigit() and f"s{word}" in others):
            return 2
        # `crash the leader` must not restart the one that has `crashed`.
        candidates = {verb, *others, *(known for known in keywords if known != f"{word}ed")}
        is_prefix = any(known.startswith(word) for known in candidates)
        return 1 if is_prefix and not word.isdigit() else 0

    return [score(word) for word in query]


@lru_cache(maxsize=2048)
def _words(text: str) -> tuple[str, ...]:
    """Split text into lowercase words without a plural s."""
    text = text.lower()
    for spelling, standard in SPELLINGS.items():
        text = text.replace(spelling, standard)
    words = re.findall(r"\w+", text)
    return tuple(word.removesuffix("s") if len(word) > 3 else word for word in words)
