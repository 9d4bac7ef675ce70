"""The exercises of chapter 2: a member's components, and the path of a request."""

from types import ModuleType

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.reader_text import reader_text
from learnetcd.views.figures.exported.request_path import request_stages
from learnetcd_lessons.checks.exercise import (
    Code,
    Hints,
    Quiz,
    Right,
    Statement,
    Wrong,
)
from learnetcd_lessons.content.chapter import read_chapter

# --- order the steps of a write -------------------------------------------------------------------

RECEIVED = "the leader's HTTP server receives the request"
APPENDED = "the leader appends an entry to its log"
SYNCED = "the leader's WAL syncs the entry to disk"
FOLLOWER_APPENDED = "the follower appends the entry to its log"
FOLLOWER_SYNCED = "the follower's WAL syncs the entry to disk"
COMMITTED = "the leader commits the entry"
APPLIED = "the leader applies the entry to its store"
RESPONDED = "the leader's HTTP server responds to the client"
FOLLOWER_APPLIED = "the follower applies the entry to its store"

FIRST_EDITION = {
    "the leader's HTTP server reads the request": RECEIVED,
    "the leader's Raft appends an entry to its log": APPENDED,
    "the leader's WAL has the entry on disk": SYNCED,
    "a follower's Raft appends the entry to its log": FOLLOWER_APPENDED,
    "the follower's WAL has the entry on disk": FOLLOWER_SYNCED,
    "the leader's Raft commits the entry": COMMITTED,
    "the leader's Store sets the key": APPLIED,
    "the leader's HTTP server answers the client": RESPONDED,
    "the follower's Store sets the key": FOLLOWER_APPLIED,
}
"""The earlier wording, which learners' saved solutions still use."""

PREREQUISITES = {
    RECEIVED: ((), ""),
    APPENDED: ((RECEIVED,), "the request has not arrived yet"),
    SYNCED: ((APPENDED,), "the entry does not exist yet"),
    FOLLOWER_APPENDED: ((APPENDED,), "the leader has no entry to send yet"),
    FOLLOWER_SYNCED: ((FOLLOWER_APPENDED,), "the follower has not received the entry yet"),
    COMMITTED: (
        (SYNCED, FOLLOWER_SYNCED),
        "fewer than two of the three members have the entry on disk",
    ),
    APPLIED: ((COMMITTED,), "only committed entries are applied"),
    RESPONDED: ((APPLIED,), "the response contains the result of applying the entry"),
    FOLLOWER_APPLIED: ((COMMITTED,), "only committed entries are applied"),
}
"""The steps that must precede each step, and the reason."""


def check_write_step_order(module: ModuleType) -> str:
    """Find the first step that comes too early. Several orders are correct."""
    result = module.nine_stations()
    if not isinstance(result, list | tuple):
        return f"Expected a list of the nine steps, got {result!r}."
    steps = [FIRST_EDITION.get(str(step), str(step)) for step in result]
    # The learner's list reveals unknown and repeated steps, and ours reveals missing ones.
    for step in (*steps, *PREREQUISITES):
        if step not in PREREQUISITES:
            return f"{step!r} is not one of the nine steps. Reorder the lines without editing them."
        if steps.count(step) != 1:
            return f"Expected each step once, but {step!r} appears {steps.count(step)} times."
    for position, step in enumerate(steps):
        needed, reason = PREREQUISITES[step]
        if not set(needed).issubset(steps[:position]):
            return f"Step {position + 1}, {result[position]!r}, comes too early: {reason}."
    return ""


NINE_STATIONS = Code(
    name="nine_stations",
    optional=True,
    required_on="operator",
    title="Order the write path",
    task="""
A client sends a write to the leader of a three-member cluster. One follower is down, so only the
leader and the other follower take part.

The list contains the nine steps of the write, shuffled. Move the lines into an order that can
really occur. Because the two members work in parallel, more than one order is correct.
""",
    hints=Hints(
        question="Work backward from the response. What must have happened just before it?",
        rule="The leader appends the command to its log and replicates it. Once the entry is "
        "safely replicated, the leader applies it and returns the result (Raft §5.3).",
        near_solution="Each member appends before it syncs. The commit needs both syncs, and "
        "neither member applies the entry before the commit.",
    ),
    check=check_write_step_order,
)

# --- optional: find a request in a trace ----------------------------------------------------------

Row = dict[str, object]

RUNS = (
    ("put S1 x=1",),
    ("put S1 x=1", "get S3 x"),
    ("put S1 x=1", "put S1 y=2"),
    ("get S2 x", "put S2 x=1", "get S2 x", "get S3 x quorum"),
)
"""Groups of concurrent requests."""


def trace_requests(requests: tuple[str, ...]) -> list[tuple[int, Row]]:
    """Run the requests, and return each row of the trace with the request that it belongs to."""
    session = Session.open(members=3, seed=1)
    for command in ("elect S1", "settle", *requests, "run 300 ms"):
        session.act(command)
    rows = []
    for request in range(1, len(requests) + 1):
        path = request_stages(session, request, session.view().step)
        appended = next((hop for hop in path if hop.entry), None)
        for hop in path:
            # Only the hop that appends the entry knows both the entry and the request.
            knows_request = not hop.entry or hop is appended
            row: Row = {
                "at_ms": hop.at_ms,
                "member": f"S{hop.member}",
                "part": hop.part,
                "request": request if knows_request else None,
                "entry": hop.entry or None,
            }
            rows.append((hop.at_ms, request, row))
    return [(request, row) for _, request, row in sorted(rows, key=lambda item: item[0])]


def check_request_paths(module: ModuleType) -> str:
    """Compare the learner's path for each request with the components that handled it."""
    for requests in RUNS:
        trace = trace_requests(requests)
        for number, request in enumerate(requests, 1):
            result = module.path([dict(row) for _, row in trace], number)
            if mistake := compare_path(result, trace, number):
                rows = [f"  {row}" for _, row in trace]
                call = f"path(trace, {number}) returned {result} for `{reader_text(request)}`."
                return "\n".join([call, mistake, "The trace was:", *rows])
    return ""


def compare_path(result: object, trace: list[tuple[int, Row]], request: int) -> str:
    """Describe the first mistake in a path, or return ""."""
    expected = [(row["member"], row["part"]) for owner, row in trace if owner == request]
    if result == expected:
        return ""
    if not isinstance(result, list) or not all(isinstance(item, tuple) for item in result):
        return 'Expected a list of tuples such as ("S1", "HTTP").'
    for pair in expected:
        if result.count(pair) < expected.count(pair):
            return f"A row for {pair} belongs to this request, but is missing."
    for pair in result:
        if result.count(pair) > expected.count(pair):
            return f"You included a row for {pair} that belongs to another request."
    return "These are the right rows, but they must stay in the order of the trace."


PATH = Code(
    name="path",
    optional=True,
    title="Trace a request",
    task="""
On a busy cluster, the work for many requests is interleaved in one trace. Write `path(trace,
request)`, which returns the rows that belong to one request, in order, as `(member, part)` tuples.
For a local read at S2, that is `[("S2", "HTTP"), ("S2", "Store"), ("S2", "HTTP")]`.

Most components know only the request number or only the log entry, and the other field is None.
The row in which the leader appends the entry is the only one that has both:

    {"at_ms": 42, "member": "S1", "part": "HTTP", "request": 1, "entry": None}
    {"at_ms": 42, "member": "S1", "part": "Raft", "request": 1, "entry": 7}
    {"at_ms": 44, "member": "S1", "part": "WAL", "request": None, "entry": 7}
""",
    hints=Hints(
        question="The WAL's row doesn't mention request 1. How can you connect the two?",
        rule="etcd gives each request an ID and stores that ID inside the log entry. Raft and the "
        "WAL refer to the entry only by its index.",
        near_solution="First find the request's entry, then select every row with that request or "
        "that entry. A local read has no entry, so make sure that None doesn't match None.",
    ),
    check=check_request_paths,
)


# --- quizzes --------------------------------------------------------------------------------------

RED_OR_BLUE = Quiz(
    name="red_or_blue",
    optional=True,
    question="x is red, and the leader, S1, is partitioned from the "
    "others. One client writes x=blue to S1. Another then sends S1 a local read of x. "
    "What does it get?",
    background=("A member serves a local read without consulting the others.",),
    options=(
        Right("red", why="blue is in S1's log but not committed, so it was never applied"),
        Wrong(
            "blue",
            belief="M24",
            refuted_by="store-last",
            because="S1 has blue in its log but still returns red, and blue is later overwritten.",
            correction="A read looks at the store, never at the log.",
        ),
        Wrong(
            "a timeout, because S1 can't reach the others",
            belief="M27",
            refuted_by="store-last",
            because="S1 serves the local read from its own store, without contacting anyone.",
            correction="A local read needs no other member.",
        ),
    ),
)

SLOW_DISK = Quiz(
    name="slow_disk",
    question="A dashboard measures etcd's speed by timing a local read at each member. One day, "
    "the separate disks that hold the WALs start to take a second to sync. What does the "
    "dashboard show?",
    options=(
        Right(
            "No change, although writes have become very slow.",
            why="a local read uses only the HTTP server and the store, whereas a write waits for "
            "the WAL. On real etcd, a slow disk under the store's own file does delay some reads",
        ),
        Wrong(
            "A delay of about a second, the same as for a write.",
            belief="M27",
            refuted_by="slow-disks",
            because="The local read returns at once, and only the write waits.",
            correction="A local read does not touch the WAL.",
        ),
        Wrong(
            "No change, and writes are as fast as before too.",
            belief="M25",
            refuted_by="slow-disks",
            because="The write isn't acknowledged until two members have synced it.",
            correction="A write gets its OK only after a majority has synced it.",
        ),
    ),
)

WHICH_NUMBERS = Quiz(
    name="which_numbers",
    optional=True,
    question="The leader crashes and another member is elected, while no client is writing. Which "
    "counters increase?",
    options=(
        Right(
            "The term and the Raft index.",
            why="the election begins a new term, and the winner appends a no-op entry that changes "
            "no key",
        ),
        Wrong(
            "Only the term.",
            belief="M17",
            refuted_by="three-counters",
            because="The log grows as well, by the new leader's no-op entry.",
            correction="A new leader appends a no-op, which takes an index.",
        ),
        Wrong(
            "The term, the Raft index and the revision.",
            belief="M17",
            refuted_by="three-counters",
            because="The no-op entry leaves the store, and therefore the revision, unchanged.",
            correction="Only a change to a key creates a revision.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Follow a write and a read through a member's components, and diagnose a slow one.",
    exercises=(NINE_STATIONS, PATH),
    quizzes=(RED_OR_BLUE, SLOW_DISK, WHICH_NUMBERS),
    statements=(
        Statement("Clients never see an uncommitted write.", "store-last"),
        Statement("A local read needs neither the WAL nor another member.", "slow-disks"),
        Statement("A local read can miss an acknowledged write.", "two-reads"),
    ),
)
