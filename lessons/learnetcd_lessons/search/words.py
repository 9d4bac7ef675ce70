"""Reduce a text to the stems by which it is found.

    stems("Losing the quorum")      ["los", "quorum"]
    stems("quorum loss")            ["quorum", "los"]

A stem need not be a word. It only has to be the same for all forms of a word. The site's search
receives these tables as data, so the patterns must also be valid in JavaScript.
"""

import re
from functools import cache

from learnetcd_lessons.search import chinese

WORD = r"[a-z0-9\u00df-\u024f]+|[\u0370-\u1fff\u3040-\ud7ff]+"
"""Other scripts count as words too, so that the search can say that it does not know them."""

NEGATION = r"\b(?:[a-z]{2,6}n['\u2019]t|cannot|(?:ca|wo|does)nt)\b"
"""All of these are read as `not`."""

LOG_NOISE = (
    r"\b[a-z]{3} +\d+ [\d:.]{8,} \S+ \S+:",  # syslog's date, host and program
    # All JSON fields except the message and the error, and then the names of those.
    r'"(?!(?:msg|error|[a-z-]*message)")[\w-]+": ?(?:"(?:\\.|[^"\\])*"?|\[[^\]]*\]|[\w.]+)',
    r'"[\w-]+\\?":',
    r'\b(?:time|level|pkg|component)=(?:"[^"]*"|\S*)',
    r"\b[a-z] \| [\w/]+:",  # the level and the package in etcd's old format
    r"\brpc error: code = \w+|retrying of unary invoker failed",
    r'(?<![^\s"(\[=])(?:[a-z-]+://|[\w.-]*/[^\s"/]*/)[^\s"]*',  # paths and URLs
    r"\b[\w-]+\.go:\d+",
    r"\b(?:\d[\w\u00b5.:+-]*|[a-f]\d{4}|[0-9a-f]{12,})",  # times, numbers, addresses and IDs
)
"""The parts of a log line that differ from one occurrence of a message to the next."""

LOG_LINE_LENGTHS = (40, 4000)
"""A shorter query is taken as typed, and the rest of a longer one is ignored."""

STOP_WORDS = frozenset(
    """
    a an and are as at be been by can could did do does for from get has have how i if in into is it
    its me my of on or our s should so t that the their them then there these they this to was we
    were what when where which who why will with would you your
    about actually also always am any anyone anything being but due had hello hi just please
    question really seem seems some someone something sometimes thanks trying us very via want way
    between explain mean meaning means versus vs
    caller code desc etcdserver go level msg ts warn
    """.split()  # noqa: SIM905
)
"""Words that say nothing about the subject. The last line has those of etcd's log format."""

ENDINGS = (
    ("^(.{2,})ie[sd]$", r"\1y"),  # entries: entry
    ("^(.{2,}[^su])s$", r"\1"),  # logs: log
    ("^(.{4,})at(?:e|ed|ing|ion)$", r"\1"),  # replication: replic
    ("^(.{3,}?)(?:ing|ed|ion|e)$", r"\1"),  # logged: logg
    (r"^(.+([b-df-hj-np-tv-z]))\2$", r"\1"),  # logg: log
)
"""Patterns and their replacements, all applied in this order."""


def query_words(query: str) -> list[str]:
    """Return the words of a query. Of a pasted log line, only the message counts."""
    shortest, longest = LOG_LINE_LENGTHS
    query = chinese.translate(query[:longest].lower())
    message = query
    if len(query) >= shortest:
        for pattern in LOG_NOISE:
            message = re.sub(pattern, " ", message, flags=re.ASCII)
    return words(message) or words(query)


def words(text: str) -> list[str]:
    """Return a text's words in lowercase, without the stop words."""
    text = re.sub(NEGATION, "not", text.lower(), flags=re.ASCII)
    return [word for word in re.findall(WORD, text) if word not in STOP_WORDS]


def stems(text: str) -> list[str]:
    """Return the stems of a text's words."""
    return [stem(word) for word in words(text)]


@cache
def stem(word: str) -> str:
    """Remove a word's ending."""
    for pattern, replacement in _ENDINGS:
        word = pattern.sub(replacement, word)
    return word


_ENDINGS = [(re.compile(pattern), replacement) for pattern, replacement in ENDINGS]
