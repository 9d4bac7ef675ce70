"""Pairs of realistic writes that differ in one character, and runs that make them."""

from typing import NamedTuple

from hypothesis import strategies as st

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage

MARKS = "ÞÐ"
"""The characters in which two writes differ. None of our own texts has them."""

PICTURES = ("raft", "logs", "store", "history", "disk", "member", "database")

WORDS = st.sampled_from(
    [
        "services",
        "web",
        "node1",
        "prod",
        "config",
        "db",
        "7d4b9c-x7k2p",
        "名字",
        "сервер",
        "नमस्ते",
        "café",
        "🔑",
    ]
)
OUR_PHRASES = st.sampled_from(
    ["to Bob", "is not", "(lease 7)", "at revision 3", "as root", "if a", "not found", "→ S1", "OK"]
)
PATHS = st.lists(WORDS, min_size=1, max_size=6).map(lambda words: "/" + "/".join(words))
KEYS = WORDS | PATHS
VALUES = st.one_of(
    PATHS.map("https://10.0.0.1:8080{}?a=1".format),
    st.builds('{{"{}": ["{}", 8080]}}'.format, WORDS, PATHS),
    st.lists(WORDS | OUR_PHRASES, min_size=1, max_size=8).map(" ".join),
)


class Write(NamedTuple):
    key: str
    value: str


def siblings(key: str, value: str) -> list[Write]:
    """Two writes, with each of the marks in place of the `*`."""
    return [Write(key.replace("*", mark), value.replace("*", mark)) for mark in MARKS]


@st.composite
def sibling_writes(draw) -> list[Write]:
    texts = [draw(KEYS), draw(VALUES)]
    part = draw(st.integers(0, 1))
    text = texts[part]
    ends = [at for at in range(1, len(text)) if text[at].isascii() or text[at].isalpha()]
    at = draw(st.sampled_from([*ends, len(text)]))
    texts[part] = f"{text[:at]}*{text[at:]}"
    return siblings(*texts)


SAMPLES = (
    siblings("/services/web/node*", "10.0.0.1:8080"),
    siblings("/prod*/services/web/port", "80"),
    siblings("/config/db/url", "postgres://admin@db-*.internal.example.com:5432/app?sslmode=on"),
    siblings("/用户/名字*/地址", '{"城市": "北京市海淀区中关村大街", "WWWWMMMM": 1}'),
    siblings("door", "is not open to Bob (lease 7) at revision * as root"),
)


def stage_with(writes: list[Write]) -> Stage:
    """A run that makes the writes, and then reads the first key."""
    session = Session.open(members=3, seed=1)
    session.act("elect S1")
    session.act("settle")
    for key, value in writes:
        session.full().put(1, key, value, api="v3")
        session.act("settle")
    session.full().get(1, writes[0].key, api="v3")
    session.act("settle")
    return Stage(session)
