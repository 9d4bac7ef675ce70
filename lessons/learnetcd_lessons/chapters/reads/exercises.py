"""The exercises of chapter 9: reads."""

from __future__ import annotations

from itertools import pairwise

from learnetcd.core.member.request import KeyRequest, Method
from learnetcd.simulator.clients import ClientRecord
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    ClientProgram,
    Code,
    Hints,
    MakeIt,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Weather,
    Wrong,
)
from learnetcd_lessons.checks.goals import carried_out
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------


def done(run: Run, method: Method) -> list[tuple[ClientRecord, str]]:
    """The requests about keys that were carried out, each with the value written or read."""
    return [
        (record, event.node.value or "")
        for record, event in carried_out(run)
        if isinstance(record.request, KeyRequest) and record.request.method is method
    ]


def foo_after_bar(run: Run) -> str:
    """A client reads foo, though another client had its answer for bar before."""
    writes = {value: record for record, value in done(run, Method.PUT)}  # the last one of each
    if "foo" not in writes:
        return "No client has been told yet that x=foo is done."
    if "bar" not in writes:
        return "No client has been told yet that x=bar is done."
    foo, bar = writes["foo"], writes["bar"]
    if bar.asked_in < foo.answered_in:
        return "x=bar must be written after the client of x=foo has its answer."
    reads = [(read, value) for read, value in done(run, Method.GET) if read.asked_in > bar.asked_in]
    if not reads:
        return "No client has read x after that."
    if any(value == "foo" and read.asked_in > bar.answered_in for read, value in reads):
        return ""
    if any(value == "foo" for _, value in reads):
        return "A client read foo, but the client of x=bar had no answer yet: that is no mistake."
    return "Each client that read x after that got bar."


FOO_BAR_FOO = MakeIt(
    name="foo_bar_foo",
    title="Write foo, write bar, read foo",
    task="""
A client writes `x=foo` and has its answer. Another client writes `x=bar` and has its answer. Then a
third client reads x, and gets `foo`. Make that happen. All rules are on.

Fewer acts are better. Is a broken cable needed?
""",
    hints=Hints(
        question="Which member knows last that x=bar is committed?",
        rule="etcd's v2 API: a member answers a plain GET from its own store. Raft §5.3: a "
        "follower learns of a commit from the next message of its leader.",
        near="Write both values at the leader. As soon as the client of x=bar has its answer, the "
        "news is on its way to the followers. Ask one of them before it arrives.",
    ),
    goal=foo_after_bar,
)

# --- predict --------------------------------------------------------------------------------------

ANSWERS = (
    Option("2: a fresh answer", "c3 done x=2"),
    Option("1: an old answer", "c3 done x=1"),
    Option("no answer", "c3 unknown"),
)
ONE = "elect S1; put S1 x=1; settle; "
"""S1 leads, and all members have x=1."""

FRESH_OR_OLD = Predict(
    name="fresh_or_old",
    title="Fresh, old, or no answer?",
    task="""
In each cluster a client wrote `x=1`, another one wrote `x=2`, and both were told "done". Now a
third client reads x. `get S3 x` is a plain read at S3; with `quorum` the read goes through the log.
What does the client get? The run is played after your answer.
""",
    hints=Hints(
        question="Which member answers: the one that is asked alone, or a majority? And what does "
        "it know to be committed?",
        rule="etcd's v2 API: a plain GET is answered from the member's own store. With quorum=true "
        "it becomes an entry of the log, and is answered when that entry is applied.",
        near="For a plain read look only at the member that is asked: is its commit index (`c2`) "
        "at the entry x=2? For a read with quorum ask whether a write at this member would get an "
        "answer.",
    ),
    rounds=(
        Round(
            "Nothing is broken, but messages from S1 to S3 take 80 ms. The client of x=2 has just "
            "got its answer.",
            ANSWERS,
            setup="link S1 S3 80 80",
            start=ONE + "run 100 ms; put S1 x=2; run until answered c2",
            then="get S3 x; run 6 s",
        ),
        Round(
            "S1 was cut off. The others have elected S2, and x=2 was written there. The client "
            "reads at S1, with quorum.",
            ANSWERS,
            start=ONE + "cut 1|23; elect S2; put S2 x=2; settle",
            then="get S1 x quorum; run 6 s",
        ),
        Round(
            "S1 and S3 are dead. S2 is alone.",
            ANSWERS,
            start=ONE + "put S1 x=2; settle; crash S1; crash S3",
            then="get S2 x; run 6 s",
        ),
        Round(
            "The same, but the client wants a quorum.",
            ANSWERS,
            start=ONE + "put S1 x=2; settle; crash S1; crash S3",
            then="get S2 x quorum; run 6 s",
        ),
        Round(
            "S3 was cut off while x=2 was written. Its cable has just been repaired. The client "
            "reads at S3, with quorum.",
            ANSWERS,
            start=ONE + "cut 12|3; put S1 x=2; settle; heal",
            then="get S3 x quorum; run 6 s",
        ),
        Round(
            "S1 wrote x=2, answered its client, and died. S2 has just been elected. It has all "
            "entries. The client reads at this new leader.",
            ANSWERS,
            start=ONE + "put S1 x=2; run until answered c2; crash S1; time out S2; "
            "run until S2 leads",
            then="get S2 x; run 6 s",
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------

TOO_EARLY = BreakIt(
    name="too_early",
    title="A leader that answers too early",
    task="""
Here a new leader does not wait for an entry of its own term (`broken own-entry-before-read` in the
head). It still asks a majority whether it leads.

Make a fresh read miss a write that was answered before, in at most 6 acts. `get S2 x index` is a
fresh read at S2. (`settle` does not wait for heartbeats; `run 100 ms` does.)
""",
    hints=Hints(
        question="An entry is committed, and its client has been told. Which members know that at "
        "this moment?",
        rule="Raft §8: the Leader Completeness Property guarantees that a leader has all committed "
        "entries, but at the start of its term, it may not know which those are.",
        near="Write at the leader, and wait only until the client has its answer. The followers "
        "have the entry, but the news of the commit has not arrived. Let one of them win an "
        "election at this moment. Then read there.",
    ),
    twin="own-entry-before-read",
    breaks="fresh reads",
    most_acts=6,
)

# --- code -----------------------------------------------------------------------------------------

SERVE_READ = Code(
    name="serve_read",
    title="May the leader answer?",
    task="""
Write `serve_read(leader)`: True if the leader may answer a fresh read now, False if the read must
wait. The leader has noted its commit index and sent a heartbeat to all members. It calls your
function each time one of them has answered.

The check runs a whole cluster with your function, and compares each answer with ours. The first
difference ends the run.
""",
    hints=Hints(
        question="Two things can hide a write from a leader. One of them was the subject of the "
        "exercise before. Which is the other one?",
        rule="Thesis §6.4: 1. if the leader has not yet marked an entry from its current term "
        "committed, it waits until it has done so; 3. it sends a new round of heartbeats, and "
        "waits for acknowledgments from a majority of the cluster.",
        near="Compare two terms. Then count the voters that have answered; the leader is in the "
        "list already. They must be more than half of all voters. A member that has answered need "
        "not be a voter.",
    ),
    part="serve_read",
    our_code=("learnetcd.core.raft.rules:SERVE_READ",),
)

# --- a client program -----------------------------------------------------------------------------

READS = 6


def never_goes_back(run: Run, shown: object) -> str:
    """Six values, none older than the one before it, and the last one the newest that was read."""
    written = [value for _, value in done(run, Method.PUT)]
    read = [value for _, value in done(run, Method.GET)]
    if not isinstance(shown, list) or len(shown) != READS or not {*shown} <= {*read}:
        return f"your program returned {shown!r}, and not {READS} values that it has read."
    for before, after in pairwise(shown):
        if written.index(after) < written.index(before):
            return f"your program shows {before}, and then {after}, which is older."
    if len(read) < READS:
        return f"your program has read the key only {len(read)} times."
    newest = max(read, key=written.index)
    if shown[-1] != newest:
        return f"your program has read {newest}, but still shows {shown[-1]} at the end."
    return ""


BEHIND = "elect S1; put S1 primary=rome; settle; cut 12|3; put S1 primary=oslo; settle"
"""S1 and S2 have oslo, S3 still has rome."""

READ_FORWARD = ClientProgram(
    name="read_forward",
    title="A client that never goes back",
    task="""
A screen shows which database is the primary: the value of the key `primary`. It must show something
even if etcd has no majority. So it uses plain reads, and may be a little late. But it must never go
back to an older value.

Write `read_forward(client, me)`. It reads the key at least six times and returns a list of the six
values that the screen shows, one after the other. Each read goes to another member, because a load
balancer stands before the cluster.

    found = client.get("primary", quorum=False)     a plain read
    found.value                                    such as "rome"
    found.etcd_index                               the header X-Etcd-Index of this answer

The check runs your program in a simulated cluster, under several faults.
""",
    hints=Hints(
        question="Two answers have different values. How do you know which one is older?",
        rule="etcd's v2 API: X-Etcd-Index is the current etcd index of the store that answered. It "
        "grows with each change, and is the same at all members for the same store.",
        near="Remember the highest etcd index of the answers so far. If an answer has a lower one, "
        "it comes from a member that is behind: do not show it, and ask again.",
    ),
    weathers=(
        Weather("No fault", "elect S1; put S1 primary=rome; settle", balanced=True),
        Weather("S3 is behind", BEHIND, (("request 7", "heal; settle"),), balanced=True),
        Weather("S3 is behind, and there is no majority", f"{BEHIND}; crash S2", balanced=True),
        Weather(
            "Only the member that is behind stays alive for a while",
            BEHIND,
            (
                ("request 2", "crash S1; crash S2"),
                ("request 9", "restart S1; restart S2; heal; run 5 s"),
            ),
            setup="profile etcd-3.3",
            balanced=True,
        ),
        Weather(
            "Another client writes meanwhile",
            BEHIND,
            (("request 2", "put S1 primary=bern; settle"), ("request 6", "heal; run 3 s")),
            balanced=True,
        ),
    ),
    judge=never_goes_back,
)

# --- quizzes --------------------------------------------------------------------------------------

ANY_MEMBER = Quiz(
    name="any_member",
    question='A client wrote x=2 and was told "done". Another client now reads x at S3, with a '
    "plain GET. What does it get?",
    options=(
        Right(
            "2, or what was there before.",
            "S3 looks into its own store. It may not have heard yet that x=2 is committed.",
        ),
        Wrong(
            "2: what is done is done at all members.",
            belief="M1",
            refuted_by="back-in-time",
            because="The client of the write has its answer when a majority has the entry. S3 "
            "hears of it later.",
        ),
        Wrong(
            "2: S3 asks its leader before it answers.",
            belief="M27",
            refuted_by="back-in-time",
            because="S3 answers at once, and sends no message.",
        ),
    ),
)

AT_THE_LEADER = Quiz(
    name="at_the_leader",
    question="A client sends its plain reads only to the member that says that it leads. Can an "
    "answer be old?",
    options=(
        Right(
            "Yes: another member may lead by now, and S1 has not heard of it.",
            "S1 leads term 1, and S2 leads term 2. Only S2 can commit.",
        ),
        Wrong(
            "No: there is only one leader, and all writes go through it.",
            belief="M3",
            refuted_by="stale-read",
            because="There is one leader in each term. Here S1 and S2 lead at the same time.",
        ),
        Wrong(
            "No: a leader that is cut off notices it before the others elect a new one.",
            belief="M7",
            refuted_by="paused-leader",
            because="A leader can't notice anything while its process stands still. When it goes "
            "on, it still believes that it leads.",
        ),
    ),
)

NOT_THERE = Quiz(
    name="not_there",
    question="Your write of x=2 has timed out. You read x with quorum and get 1. What do you know?",
    options=(
        Right(
            "x=2 had not been done when the read took effect. It may still come.",
            "The read is fresh, but it says nothing about the future.",
        ),
        Wrong(
            "The write has failed, and will not be done any more.",
            belief="M8",
            refuted_by="late-write",
            because="In this run the write is still on its way to the leader. It arrives after the "
            "read.",
        ),
        Wrong(
            "The write was done, and this member is behind.",
            belief="M8",
            refuted_by="late-write",
            because="A read with quorum shows all that was done before it. Here x=2 is in no log "
            "yet.",
        ),
    ),
)

AFTER_THE_QUESTION = Quiz(
    name="after_the_question",
    question="S1 leads. A majority answered its last heartbeat 50 ms ago. Now a client wants a "
    "fresh read. Why does S1 send another heartbeat?",
    options=(
        Right(
            "Another member may have been elected since, and may have answered a write.",
            "Only an answer that comes after the question shows that S1 led at the question.",
        ),
        Wrong(
            "It need not: no election can end within 50 ms.",
            belief="M7",
            refuted_by="lease-pause",
            because="Here S1 trusts its clock like that. But its process stood still for a while, "
            "and it did not notice.",
        ),
        Wrong(
            "All members must have the newest value before the client gets it.",
            belief="M19",
            refuted_by="read-index",
            because="One answer is enough here, and it says only that S2 or S3 still follows S1.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Say which answers may be old, and what a fresh one costs.",
    exercises=(FOO_BAR_FOO, FRESH_OR_OLD, TOO_EARLY, SERVE_READ, READ_FORWARD),
    quizzes=(ANY_MEMBER, AT_THE_LEADER, NOT_THERE, AFTER_THE_QUESTION),
    statements=(
        Statement("A plain read may be old, even at the leader.", "stale-read"),
        Statement("A fresh read needs a majority, but no entry in the log.", "read-index"),
        Statement(
            "A new leader has all committed entries, and does not know it.", "read-new-leader"
        ),
    ),
)
