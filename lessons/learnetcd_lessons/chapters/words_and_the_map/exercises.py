"""The exercises of chapter 2: the parts of a member, and the way of a request."""

from __future__ import annotations

from types import ModuleType

from learnetcd.session.figures.request_path import stations
from learnetcd.session.session import Session
from learnetcd_lessons.checks.exercise import (
    Code,
    Hints,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.content.chapter import read_chapter

# --- order the stations ---------------------------------------------------------------------------

ASKED = "the leader's HTTP server reads the request"
APPENDED = "the leader's Raft appends an entry to its log"
SYNCED = "the leader's WAL has the entry on disk"
STORED = "a follower's Raft appends the entry to its log"
COPIED = "the follower's WAL has the entry on disk"
COMMITTED = "the leader's Raft commits the entry"
APPLIED = "the leader's Store sets the key"
ANSWERED = "the leader's HTTP server answers the client"
FOLLOWED = "the follower's Store sets the key"

NEEDS = {
    ASKED: ((), ""),
    APPENDED: ((ASKED,), "there is nothing to write yet"),
    SYNCED: ((APPENDED,), "there is no entry yet"),
    STORED: ((APPENDED,), "the leader has not sent it anything"),
    COPIED: ((STORED,), "that member does not know the entry yet"),
    COMMITTED: ((SYNCED, COPIED), "fewer than two of three members have the entry on disk"),
    APPLIED: ((COMMITTED,), "a store gets only what is decided"),
    ANSWERED: ((APPLIED,), "the client would be told of something that has not happened"),
    FOLLOWED: ((COMMITTED,), "a store gets only what is decided"),
}
"""What must have happened before each station, and the reason."""


def check_order(module: ModuleType) -> str:
    """Find the first station that comes too early. More than one order is possible."""
    found = module.nine_stations()
    if not isinstance(found, list) or sorted(map(str, found)) != sorted(NEEDS):
        return "The list must have the same nine lines as in the beginning, each once."
    for place, station in enumerate(found):
        needed, reason = NEEDS[station]
        if not {*needed} <= {*found[:place]}:
            return f"Station {place + 1} comes too early, {station!r}: {reason}."
    return ""


NINE_STATIONS = Code(
    name="nine_stations",
    title="Nine stations",
    task="""
A client writes a key at the leader of three members. These are the stations of the write, in the
wrong order. Move the lines until the order is possible. (In most editors, Alt and an arrow key move
a line.)

One follower is slow today, and has no part in this. More than one order is right.
""",
    hints=Hints(
        question="The client is told that its key is set. What must be true at that moment, and "
        "what must be true before that?",
        rule="Raft §5.3: the leader appends the command to its log, and sends it to the others. "
        "When the entry has been safely replicated, the leader applies it to its state machine and "
        "returns the result to the client.",
        near="Go through the parts: HTTP, Raft, WAL at the leader; then Raft and WAL at the "
        "follower; then back at the leader Raft, Store, HTTP. Which line is left? It comes last, "
        "because the follower must first hear that the entry is committed.",
    ),
    check=check_order,
)

# --- find the path in a trace ---------------------------------------------------------------------

Row = dict[str, object]

RUNS = (
    ("put S1 x=1",),
    ("put S1 x=1", "get S3 x"),
    ("put S1 x=1", "put S1 y=2"),
    ("get S2 x", "put S2 x=1", "get S2 x", "get S3 x quorum"),
)
"""Requests that clients send at the same moment."""


def trace_of(requests: tuple[str, ...]) -> list[tuple[int, Row]]:
    """All that the parts of three members do for some requests: (the request, what is recorded)."""
    session = Session.open(members=3, seed=1)
    for act in ("elect S1", "settle", *requests, "run 300 ms"):
        session.act(act)
    found = [
        (request, one)
        for request in range(1, len(requests) + 1)
        for one in stations(session, request, session.view().step)
    ]
    return [
        (
            request,
            {
                "at_ms": one.at_ms,
                "member": f"S{one.member}",
                "part": one.part,
                "request": request if not one.entry or one.does == "appends it" else None,
                "entry": one.entry or None,
            },
        )
        for request, one in sorted(found, key=lambda pair: pair[1].at_ms)
    ]


def check_path(module: ModuleType) -> str:
    """Compare the learner's path of each request with the parts that worked for it."""
    for requests in RUNS:
        trace = trace_of(requests)
        for number, asked in enumerate(requests, 1):
            found = module.path([dict(row) for _, row in trace], number)
            if complaint := compared(found, trace, number):
                shown = [f"  {row}" for _, row in trace]
                begin = f"Request {number} was {asked!r}, and your path is {found}."
                return "\n".join([begin, complaint, "This was the trace:", *shown])
    return ""


def compared(found: object, trace: list[tuple[int, Row]], request: int) -> str:
    """What is wrong with a path, or ""."""
    expected = [(row["member"], row["part"]) for owner, row in trace if owner == request]
    if found == expected:
        return ""
    if not isinstance(found, list) or not all(isinstance(one, tuple) for one in found):
        return 'A path is a list of pairs, such as ("S1", "HTTP").'
    for one in expected:
        if one not in found:
            return f"The {one[1]} of {one[0]} worked for it, too."
    for one in expected:
        if found.count(one) < expected.count(one):
            return f"The {one[1]} of {one[0]} worked for it more often."
    for one in found:
        if found.count(one) > expected.count(one):
            return f"You name {one} too often: there it worked for another request."
    return "These are the right stations, but not in their order."


PATH = Code(
    name="path",
    title="The path of a request",
    task="""
A trace has a row for each thing that a part of a member did, for all requests in one list. Write
`path(trace, request)`: the stations of one request, in order, each as a pair of member and part.
For a read at S2 that is `[("S2", "HTTP"), ("S2", "Store"), ("S2", "HTTP")]`.

A row says for which request the part worked, or on which entry of the log. What it does not know is
None. Only the leader's Raft knows both, when it appends the entry:

    {"at_ms": 42, "member": "S1", "part": "HTTP", "request": 1, "entry": None}
    {"at_ms": 42, "member": "S1", "part": "Raft", "request": 1, "entry": 7}
    {"at_ms": 44, "member": "S1", "part": "WAL", "request": None, "entry": 7}
""",
    hints=Hints(
        question="The WAL has never heard of request 1. How do you find its row?",
        rule="etcd's server gives each request an id, and the id travels inside the entry. So one "
        "record connects the two numbers; all later ones have only the index.",
        near="First look for the entry of the request, in the rows that name the request. Then "
        "take each row that has that request or that entry. A plain read has no entry: take care "
        "that None does not match None.",
    ),
    check=check_path,
)

# --- predict --------------------------------------------------------------------------------------

SIX_WORDS = Predict(
    name="six_words",
    title="Six words of the article",
    task="""
The article explains fourteen words, each in a sentence. Here are six of these sentences, each with
a run that can refute it. What happens? Three of them will not survive.
""",
    hints=Hints(
        question="If the sentence is true, how must the run end? And do you know a rule that says "
        "something else?",
        rule="Raft §5.1, §5.2: servers start up as followers. Each term begins with an election; "
        "in some situations it results in a split vote, and the term ends with no leader. §5.3: "
        "each log entry has an index.",
        near="A follower needs no defeat, a term needs no leader, and an index counts entries. The "
        "sentences about the candidate, the WAL and the leader are right.",
    ),
    rounds=(
        Round(
            '"A follower is a node that lost an election." S3 was down, and has never stood for '
            "election. Now it starts. What is it?",
            (
                Option("a follower", "S3 is follower"),
                Option("nothing, until it has lost an election", "not S3 is follower"),
            ),
            start="crash S3; elect S1; settle",
            then="restart S3; run 200 ms",
        ),
        Round(
            '"A candidate is a follower that has heard no heartbeat for some time." S1 led, and '
            "has died. What do the others do?",
            (
                Option("they wait for S1", "not term 2"),
                Option("one of them stands for election", "term 2"),
            ),
            start="elect S1; settle; crash S1",
            then="run 2500 ms",
        ),
        Round(
            '"A term lasts from the moment in which a node becomes leader to the next election." '
            "All three stand at the same moment, and each votes for itself. Which term is it?",
            (
                Option("none: a term needs a leader", "not term 1"),
                Option("term 1, without a leader", "term 1 and not leader"),
            ),
            setup="timer S1 12; timer S2 12; timer S3 12",
            then="run 1250 ms",
        ),
        Round(
            '"The leader handles all commits." S1 leads, and is cut off from S2 and S3. These two '
            "are a majority. A client writes at S2. Is the write committed 300 ms later?",
            (
                Option("yes: two of three are enough", "committed 1"),
                Option("no: S2 and S3 have no leader yet", "not committed 1"),
            ),
            start="elect S1; settle; cut 1|23",
            then="put S2 x=1; run 300 ms",
        ),
        Round(
            '"An index is the number of a data item." A client has written x, the only key. Now '
            "another one reads it through the log (`quorum=true`). Up to which index does the log "
            "go?",
            (
                Option("1: there is one data item", "not stored 2"),
                Option("2: there are two entries", "stored 2"),
            ),
            start="elect S1; put S1 x=1; settle",
            then="get S1 x quorum; settle",
        ),
        Round(
            '"All data is recorded in the WAL before it is committed." A client was just told that '
            "x=1 is written. All three machines lose their power, and start again. Is x there?",
            (
                Option("yes", "S2 applied x=1"),
                Option("no: it was in memory", "not S2 applied x=1"),
            ),
            setup="profile etcd-3.3",
            start="elect S1; put S1 x=1; run until answered c1",
            then="crash S1; crash S2; crash S3; restart S1; restart S2; restart S3; run 5 s",
        ),
    ),
)

# --- quizzes --------------------------------------------------------------------------------------

RED_OR_BLUE = Quiz(
    name="red_or_blue",
    question="x is red. S1 leads, and its cables fail. A client writes x=blue at S1 and gets no "
    "answer. Another client reads x at S1. What does it get?",
    options=(
        Right(
            "red",
            "Blue is in the log of S1, but not decided. So it is in no store, and no client can "
            "read it.",
        ),
        Wrong(
            "blue",
            belief="M24",
            refuted_by="store-last",
            because="S1 has blue in its log, and still answers red. Later blue is removed.",
        ),
        Wrong(
            "no answer, because S1 can't ask the others",
            belief="M27",
            refuted_by="store-last",
            because="A plain read asks no other member: S1 answers from its own store.",
        ),
    ),
)

SLOW_DISK = Quiz(
    name="slow_disk",
    question="The disks of all members have become slow: each sync takes a second. Which requests "
    "are as quick as before?",
    options=(
        Right(
            "plain reads",
            "They need the HTTP server and the store, and the store is in memory.",
        ),
        Wrong(
            "none",
            belief="M27",
            refuted_by="slow-disks",
            because="The read is answered at once, while a write waits.",
        ),
        Wrong(
            "all: the keys are in memory, and the disks follow later",
            belief="M25",
            refuted_by="slow-disks",
            because="The write is not answered before two disks have it.",
        ),
    ),
)

WHICH_NUMBERS = Quiz(
    name="which_numbers",
    question="An answer has `X-Etcd-Index: 7`, `X-Raft-Index: 12` and `X-Raft-Term: 3`. Then the "
    "leader dies, and another member is elected. No client writes. Which numbers grow?",
    options=(
        Right(
            "the term and the Raft index",
            "Each try to lead raises the term, and the new leader begins with an empty entry. No "
            "key has changed.",
        ),
        Wrong(
            "only the term",
            belief="M17",
            refuted_by="three-counters",
            because="The log has one entry more afterwards: the new leader's own.",
        ),
        Wrong(
            "all three: they count the same thing",
            belief="M17",
            refuted_by="three-counters",
            because="The key x still says that change 1 was the last one.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Follow a write and a read through the parts of a member, and say which part is ill.",
    exercises=(NINE_STATIONS, PATH, SIX_WORDS),
    quizzes=(RED_OR_BLUE, SLOW_DISK, WHICH_NUMBERS),
    statements=(
        Statement("What is not decided is in no store, and no client can read it.", "store-last"),
        Statement("A plain read needs no disk and no other member.", "slow-disks"),
        Statement("A log can grow though no key changes.", "three-counters"),
    ),
)
