"""The exercises of chapter 5: the way of a write."""

from __future__ import annotations

from learnetcd.core.member.request import KeyRequest, Outcome
from learnetcd.core.tracing.replication import EntriesRemoved, LeaderAppended
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.world_queries import value_at
from learnetcd_lessons.checks.clients import ME
from learnetcd_lessons.checks.exercise import (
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
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

ANSWERED_OR_NOT = (
    Option("the client has been told", "answered c1"),
    Option("the client still waits", "not answered c1"),
)

WHEN_ANSWERED = Predict(
    name="when_answered",
    title="When is the client told?",
    task="""
S1 leads a cluster of three. A client writes `x=1`. Each question says what has happened since. Has
the client been told that it is done? The run is played after your answer.
""",
    hints=Hints(
        question="Which member answers the client: the leader, or the one that was asked? And what "
        "must that member have done before?",
        rule="Raft §5.3: the leader applies an entry to its state machine once it is committed, "
        "and returns the result. In etcd the member that was asked answers its own client, when it "
        "applies the entry itself.",
        near="Count disks: the entry is committed when the leader knows of two that have it. If "
        "the leader was asked, it answers at once. A follower learns of the commit only from the "
        "leader's next message.",
    ),
    rounds=(
        Round(
            "S1 was asked. It has stored x=1, synced its disk, and sent it to both others.",
            ANSWERED_OR_NOT,
            start="elect S1; settle; put S1 x=1",
            then="run 5 ms",
        ),
        Round(
            "... Both others have stored it and synced their disks; their answers are on the way.",
            ANSWERED_OR_NOT,
            start="elect S1; settle; put S1 x=1; run 5 ms",
            then="run 10 ms",
        ),
        Round(
            "... The answer of S2 has arrived at S1. The one of S3 is held up.",
            ANSWERED_OR_NOT,
            setup="link S3 S1 60 60",
            start="elect S1; settle; put S1 x=1; run 15 ms",
            then="run 10 ms",
        ),
        Round(
            "Now S3 was asked, a follower. S1 has the answers of both, and has committed x=1.",
            ANSWERED_OR_NOT,
            start="elect S1; settle; put S3 x=1",
            then="run until S1 committed 1",
        ),
        Round(
            "... The news of that has arrived at S3.",
            ANSWERED_OR_NOT,
            start="elect S1; settle; put S3 x=1; run until S1 committed 1",
            then="run 20 ms",
        ),
    ),
)

COMMIT_INDEXES = (
    Option("0", "not S3 committed 1"),
    Option("1", "S3 committed 1 and not S3 committed 2"),
    Option("2", "S3 committed 2 and not S3 committed 3"),
    Option("3", "S3 committed 3"),
)

WHAT_A_FOLLOWER_KNOWS = Predict(
    name="what_a_follower_knows",
    title="What does S3 know?",
    task="""
S1 leads. What is the commit index of S3, after these messages and no others?
""",
    hints=Hints(
        question="What does a follower learn from an append besides the entries in it?",
        rule="Raft Figure 2, AppendEntries step 5: if leaderCommit > commitIndex, set commitIndex "
        "= min(leaderCommit, index of last new entry). The leader's commit index travels in every "
        "append and every heartbeat, as it was when the message left.",
        near="The append with a new entry leaves before any follower has acknowledged that entry. "
        "So it can't say that the entry is committed; the next message can. And S3 never counts "
        "entries as committed that it does not have.",
    ),
    rounds=(
        Round(
            "x=1 was written, and its append has arrived at S3.",
            COMMIT_INDEXES,
            start="elect S1; settle; put S1 x=1",
            then="deliver S1>S3 append; run 3 ms",
        ),
        Round(
            "... S2 has acknowledged x=1, and S1's next heartbeat has arrived at S3.",
            COMMIT_INDEXES,
            start="elect S1; settle; put S1 x=1; run until S1 committed 1",
            then="run 200 ms",
        ),
        Round(
            "x=1 is committed everywhere. y=2 and z=3 were written at once; the append that "
            "brings both has arrived at S3.",
            COMMIT_INDEXES,
            start="elect S1; put S1 x=1; settle; run 200 ms; put S1 y=2; put S1 z=3",
            then="run 13 ms",
        ),
        Round(
            "S3 was cut off while x=1, y=2 and z=3 were committed. The cable is whole again, and "
            "two seconds have passed.",
            COMMIT_INDEXES,
            start="elect S1; settle; cut 12|3; put S1 x=1; put S1 y=2; put S1 z=3; run 50 ms; heal",
            then="run 2 s",
        ),
    ),
)

# --- make it happen -------------------------------------------------------------------------------


def unknown_writes(run: Run) -> list[ClientRecord]:
    """The writes whose clients got no answer, and will not get one."""
    return [
        record
        for record in run.world.clients.values()
        if isinstance(record.request, KeyRequest)
        and record.request.value
        and record.answer is not None
        and record.answer.outcome is Outcome.UNKNOWN
    ]


def done_without_an_answer(run: Run) -> str:
    """A write whose client got no answer, and that a living member has applied."""
    unknown = unknown_writes(run)
    if not unknown:
        return "Every client that wrote has its answer, or still waits for it."
    for record in unknown:
        request = record.request
        assert isinstance(request, KeyRequest)
        if any(
            value_at(run.world, member, request.path) == request.value
            for member in run.world.alive_ids
        ):
            return ""
    request_id = unknown[0].request_id
    return f"The client of request {request_id} got no answer, but its write is in no store."


DONE_UNANSWERED = MakeIt(
    name="done_unanswered",
    title="Done, without an answer",
    task="""
Make a write succeed whose client never gets an answer: its connection breaks, or its time runs out.
In the end a living member must have the write in its store.

Acts that help are `put S1 x=1`, `crash S1`, `run 6 s`. Fewer acts are better.
""",
    hints=Hints(
        question="The client has asked a member, which then crashes. Between which two moments "
        "must that be?",
        rule="Raft §8: if the leader crashes after committing the entry but before responding, "
        "the client does not know. The leader need not even have committed it: a later one can.",
        near="Let the entry reach one other disk, and crash the member that was asked. The member "
        "with the entry must win the election. A new leader commits old entries only together with "
        "one of its own.",
    ),
    goal=done_without_an_answer,
)


def accepted_and_lost(run: Run) -> str:
    """A client's write that a leader took into its log, and that was removed from there."""
    removed = run.events(EntriesRemoved)
    if not removed:
        return "No entry has been removed from any log yet."
    taken = [one for one in run.events(LeaderAppended) if not one.event.empty]
    for write in taken:
        for gone in removed:
            is_same_log = gone.member == write.member and gone.step > write.step
            if is_same_log and gone.event.first <= write.event.first <= gone.event.last:
                return ""
    return "An entry was removed, but none that a leader had taken from a client."


ACCEPTED_LOST = MakeIt(
    name="accepted_lost",
    title="Accepted, then lost",
    task="""
Make a leader take a write into its log, and have it removed from there. (The client never gets an
answer, so no promise is broken.)
""",
    hints=Hints(
        question="When can a leader take a write, but not send it to another member?",
        rule="Raft §5.3: a follower deletes entries that conflict with the leader's. So the leader "
        "that took the write must become a follower, of a leader with another entry at that index.",
        near="Cut the leader off, then write at it. The others elect a new leader, which takes a "
        "write, too. Then the old leader must hear of it.",
    ),
    goal=accepted_and_lost,
)

# --- code -----------------------------------------------------------------------------------------

APPEND_ENTRIES = Code(
    name="append_entries",
    title="Take entries from the leader",
    task="""
Write `append_entries(follower, request)`: what a follower does with the leader's entries. Here the
logs never conflict: entries with the same index are equal. But messages may come late, come twice,
or leave a gap.

The check runs a whole cluster with your function, and compares each answer with ours. The first
difference ends the run.
""",
    hints=Hints(
        question="What can the follower's log look like when the message arrives: shorter than "
        "where the new entries begin? longer?",
        rule="Raft Figure 2, AppendEntries: 1. refuse an older term; 2. refuse if there is no "
        "entry at prevLogIndex; 4. append any new entries not already in the log; 5. commitIndex "
        "= min(leaderCommit, index of last new entry).",
        near="Keep the whole log, and add those new entries whose index is behind its end. Both "
        "logs are known to agree up to the end of the message, not up to the end of the log. The "
        "commit index may go that far, too.",
    ),
    part="append_entries",
    our_code=("learnetcd.core.raft.replication:accept_entries",),
    without=("conflicts",),
)

# --- a client program -----------------------------------------------------------------------------


def owner_is_known(run: Run, result: object) -> str:
    """The program must say whether it owns the key, and must not leave the key free."""
    owner = next(value_at(run.world, member, "owner") for member in run.world.alive_ids)
    if overwritten(run):
        return "your program has overwritten the name of another owner."
    if owner is None:
        return "in the end /owner is free, though your program could have taken it."
    if result is not (owner == ME):
        return f"your program returned {result!r}, but in the end the value of /owner is {owner!r}."
    return ""


def overwritten(run: Run) -> bool:
    """Whether a write replaced the value of the key."""
    answers = (record.answer for record in run.world.clients.values())
    events = (answer.event for answer in answers if answer is not None)
    writes = (event for event in events if event is not None and event.action != "get")
    return any(write.node.key == "/owner" and write.prev_node is not None for write in writes)


ELECTED = "elect S1; settle"

CLAIM = ClientProgram(
    name="claim",
    title="Take a key, once",
    task="""
Several programs want to be the owner of something. The first one that writes its name to the key
`owner` has it. Write `claim(client, me)` for one of them: True if `me` is the owner in the end,
else False. If the key is free, take it.

An answer may get lost. Then the write may have been done, or not.

    client.put("owner", me, prev_exist=False)     sets the key only if it does not exist
    client.get("owner")                           the key, with its `value`; None if there is none

Both may raise `NoAnswer`; then the client asks another member next time. `put` raises `Refused` if
the key exists. The check runs your program in a simulated cluster, under several faults.
""",
    hints=Hints(
        question="Your write got no answer. Which two things may have happened, and how can you "
        "tell them apart?",
        rule="etcd's v2 API: `prevExist=false` creates a key or fails with error 105. A read with "
        "quorum comes after all writes that were answered before it.",
        near="After any failure, read the key. If there is one, its value is the answer. If there "
        "is none, begin again.",
    ),
    weathers=(
        Weather("No fault", ELECTED),
        Weather("Another client was first", "elect S1; put S1 owner=other; settle"),
        Weather(
            "The write was done, but its answer got lost",
            ELECTED,
            (
                (
                    "write 1",
                    "deliver S1>S2 append; run 3 ms; crash S1; elect S2; put S2 z=1; settle",
                ),
            ),
        ),
        Weather(
            "The write got lost",
            ELECTED,
            (("write 1", "cut 1|23; crash S1; elect S2; settle"),),
        ),
        Weather(
            "The write got lost, and another client came next",
            ELECTED,
            (("write 1", "cut 1|23; crash S1; elect S2; put S2 owner=other; settle"),),
        ),
    ),
    judge=owner_is_known,
)

# --- quizzes --------------------------------------------------------------------------------------

AT_A_FOLLOWER = Quiz(
    name="at_a_follower",
    question="A client sends its write to S3, which follows S1. What happens?",
    options=(
        Right(
            "S3 passes it to S1 inside the cluster, and answers its client when S3 itself applies "
            "it.",
            "The client need not know the leader.",
        ),
        Wrong(
            "S3 writes it into its own log and passes it on to the others.",
            belief="M20",
            refuted_by="forwarding",
            because="S3's log stays empty until the entry comes back from the leader.",
        ),
        Wrong(
            "S3 refuses: only the leader takes writes.",
            belief="M20",
            refuted_by="forwarding",
            because="In this run the client of S3 gets its answer. (Versions before 2.0 sent "
            "clients to the leader with an HTTP redirect.)",
        ),
    ),
)

TIMED_OUT = Quiz(
    name="timed_out",
    question="A write ran into a timeout. What do you know about it?",
    options=(
        Right(
            "Nothing: it may have happened, may still happen, or never will.",
            "Read the key with quorum, or write only what may be written twice.",
        ),
        Wrong(
            "It did not happen, so it can be sent again.",
            belief="M8",
            refuted_by="retry-twice",
            because="In this run the write is done twice.",
        ),
        Wrong(
            "It happened: only the answer got lost.",
            belief="M8",
            refuted_by="unknown-lost",
            because="In this run the write is removed, and never comes back.",
        ),
    ),
)

SECOND_ROUND = Quiz(
    name="second_round",
    question="The leader has committed. How do the followers learn it?",
    options=(
        Right(
            "From the commit index, which every append and every heartbeat carries.",
            "etcd's leader sends an append at once, if need be without entries. It does not wait "
            "for an answer.",
        ),
        Wrong(
            "By a second round: the leader sends the entry again, as committed, and waits.",
            belief="M21",
            refuted_by="one-write",
            because="The leader answers its client before any follower knows of the commit.",
        ),
        Wrong(
            "They count the copies themselves.",
            belief="M22",
            refuted_by="one-write",
            because="A follower hears only from its leader. It does not know what the others have.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Follow a write to all stores, and say what each member and the client know meanwhile.",
    exercises=(
        WHEN_ANSWERED,
        WHAT_A_FOLLOWER_KNOWS,
        APPEND_ENTRIES,
        DONE_UNANSWERED,
        ACCEPTED_LOST,
        CLAIM,
    ),
    quizzes=(SECOND_ROUND, AT_A_FOLLOWER, TIMED_OUT),
    statements=(
        Statement("A write is answered when a majority has it, and not before.", "one-write"),
        Statement("A client may write at any member.", "forwarding"),
        Statement("A write without an answer may have been done.", "unknown-committed"),
    ),
)
