"""The exercises of chapter 6: what a crash leaves."""

from __future__ import annotations

from learnetcd.core.tracing import member_name
from learnetcd.simulator import world_queries
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Hints,
    MakeIt,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------


def there_or_gone(condition: str) -> tuple[Option, Option]:
    """Two answers: a restarted member still has it, or does not."""
    return Option("still there", condition), Option("gone", f"not {condition}")


SURVIVES = Predict(
    name="survives",
    title="What survives?",
    task="""
Eight things that a member knows. Its power fails, and it starts again at once. Which of them are
there right after the start, before another member has told it anything? (The members are those of
the paper.)
""",
    hints=Hints(
        question="What would break if the member forgot it? And from which other member could it "
        "learn it again?",
        rule="Raft Figure 2: currentTerm, votedFor and log[] are persistent state. commitIndex and "
        "lastApplied are volatile, and so is all that only a leader knows.",
        near="Three of the eight are on the disk for sure. An entry is one of them only if its "
        "sync was done. The keys are made anew from the log, but only up to the commit index. All "
        "that clients and other members were connected to is gone.",
    ),
    rounds=(
        Round(
            "The term. S2 has seen term 2.",
            there_or_gone("S2 term 2"),
            start="elect S1; elect S3",
            then="crash S2; restart S2",
        ),
        Round(
            "The vote. S2 has given its vote of term 1 to S1. After the start S3 asks for it, in "
            "term 1. (If the vote is gone, S3 wins.)",
            (Option("still there", "not S3 leads"), Option("gone", "S3 leads")),
            start="cut 1>3 3>1; time out S1; run until S1 leads",
            then="crash S2; restart S2; time out S3; run 30 ms",
        ),
        Round(
            "An entry. S2 has acknowledged x=1.",
            there_or_gone("S2 stored 1"),
            start="elect S1; put S1 x=1; settle",
            then="crash S2; restart S2",
        ),
        Round(
            "A new entry. y=2 has arrived at S2 five milliseconds ago. Its disk takes 50 ms for a "
            "sync.",
            there_or_gone("S2 stored 2"),
            setup="disk 50 50",
            start="elect S1; put S1 x=1; settle; put S1 y=2; run until S2 stored 2; run 5 ms",
            then="crash S2; restart S2",
        ),
        Round(
            "The commit index. S2 knows that entry 1 is committed.",
            there_or_gone("S2 committed 1"),
            start="elect S1; put S1 x=1; settle",
            then="crash S2; restart S2",
        ),
        Round(
            "The keys. S2 has applied x=1, and clients read it there. Can they read it right "
            "after the start?",
            there_or_gone("S2 applied x=1"),
            start="elect S1; put S1 x=1; settle",
            then="crash S2; restart S2",
        ),
        Round(
            "The office. S1 leads, and is back before another member has noticed.",
            there_or_gone("S1 leads"),
            start="elect S1; put S1 x=1; settle",
            then="crash S1; restart S1",
        ),
        Round(
            "A watch. A client waits at S2 for the next change of x. S2 starts again, and then x "
            "changes. (If the watch is still there, the client hears of it.)",
            there_or_gone("told c2"),
            start="elect S1; put S1 x=1; settle; watch S2 x",
            then="crash S2; restart S2; put S1 x=2; run 1 s",
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------

LOST_WRITE = BreakIt(
    name="lost_write",
    title="Lose a committed write",
    task="""
Here members answer before their disks are done (`broken sync-before-reply` in the head), and a sync
takes 50 ms. All else is as it should be, and there are three copies of each write.

Lose a write that is committed: a member must become leader that lacks it. You have 8 acts.
""",
    hints=Hints(
        question="For how long is the write only in the memory of the members? And how many of "
        "them must forget it?",
        rule="Raft Figure 2: persistent state is updated on stable storage before responding to "
        "RPCs. Without that, an answer says only what is in memory, and a crash empties it.",
        near="Stop as soon as the client has its answer: `run until answered c1`. No disk of a "
        "follower is done yet. Let the power of the whole room fail, and start two members again.",
    ),
    twin="sync-before-reply",
    breaks="leader completeness",
    most_acts=8,
)

# --- make it happen -------------------------------------------------------------------------------


def x_is_still_there(run: Run) -> str:
    """A majority works, and every member that runs has x=1."""
    world = run.world
    alive = [member.id for member in world_queries.living(world)]
    if not world_queries.can_commit(world):
        names = ", ".join(map(member_name, alive)) or "no member"
        if world_queries.can_elect(world):
            return f"Running: {names}. They have no leader yet: give them time (`run 5 s`)."
        return f"Running: {names}. No leader reaches a majority yet."
    for member in alive:
        if world_queries.value_at(world, member, "x") != "1":
            name = member_name(member)
            if run.violated():
                return f"The cluster works, and {name} has no x=1: a committed write is lost."
            return f"{name} has no x=1 yet. Give it some time: `run 2 s`."
    return ""


WORST_DISK = MakeIt(
    name="worst_disk",
    title="After a bad night",
    task="""
x=1 was committed by S1 and S2. S3 was cut off and never heard of it. Then the power failed, and now
all three are down:

- S1: a byte in its log has changed.
- S2: its log ends in the middle of a record. It was just writing y=2.
- S3: its disk is sound.

Bring the cluster back to work, with x=1. `restart S2` starts a member from its disk, `start S2`
with an empty one.
""",
    hints=Hints(
        question="Which disks have x=1? Which of them can still be read?",
        rule="etcd cuts off a record that a crash has torn: no promise rested on it. A log whose "
        "checksum is wrong is refused, because behind the damage there may be promises.",
        near="The log that looks broken is the one that you need: S2 has x=1, and the torn record "
        "behind it was never acknowledged. Then S2 needs one more vote, of a member that votes "
        "for it because its own log is shorter.",
    ),
    goal=x_is_still_there,
)

# --- code -----------------------------------------------------------------------------------------

WAL = Code(
    name="wal",
    title="Write the log, and read it after a crash",
    task="""
Write the three functions by which a member keeps its log, in etcd's own format. This is
`Record(2, b"entry 1")`, after the checksum 0:

    11 00 00 00 00 00 00 87    the length of the body, and on top how many zeros follow it
    08 02 10 f8 be c2 e1 0a 1a 07 65 6e 74 72 79 20 31       the body
    00 00 00 00 00 00 00       zeros, up to a multiple of eight bytes

`write_record` gives these bytes. The length has eight bytes, the lowest first. If zeros follow, its
top byte is 0x80 + their number. The body is `walpb.Record(type, crc, data).encode()`, and
`walpb.Record.decode(body)` gives back `type`, `crc` and `data`. The checksum is
`crc32c.extend(running, data)`, and `running` is the checksum of the record before.

`must_sync` says whether the member must wait for the disk. It gets the term, the vote and the
commit index before and after, and the new entries.

`read_log` finds all whole records. The log ends with its bytes, or at a length of 0. A record is
not whole if the bytes end before it does, if `walpb.Record.decode` raises `Malformed`, or if its
checksum is wrong.

The check compares your answers with ours. Then a whole cluster keeps its logs with your functions.
""",
    hints=Hints(
        question="How many bytes are missing to a multiple of eight? Which two of the numbers in a "
        "state are promises? At which four places can a crash cut a record?",
        rule="etcd wal/encoder.go and decoder.go: the lower 56 bits of the length are the length, "
        "the top byte is 0x80 + the padding. Each checksum continues the one before. Raft Figure "
        "2: term, vote and log must be on stable storage before a member responds.",
        near="`-n % 8` is what n lacks to a multiple of eight. `int.from_bytes(..., 'little')` "
        "reads a number, and `to_bytes` writes one. In `read_log`, keep the place at which the "
        "last whole record ended. Check the end of the bytes before you decode, and the checksum "
        "after it.",
    ),
    part="wal",
    our_code=(
        "learnetcd.core.raft.send_after_sync:must_sync",
        "learnetcd.etcd.disk.record:packed",
        "learnetcd.etcd.disk.record:unpacked",
        "learnetcd.etcd.disk.record:checked",
    ),
)

# --- quizzes --------------------------------------------------------------------------------------

AFTER_THE_NIGHT = Quiz(
    name="after_the_night",
    question="The power of one member fails, and comes back. What does the member know of its log?",
    options=(
        Right(
            "All that its disk had synced, and maybe a little more.",
            "What was written and not synced may be there or not. No promise rests on it.",
        ),
        Wrong(
            "Nothing: it must get the whole log from the leader.",
            belief="M18",
            refuted_by="all-crash",
            because="Here all three crash at once. There is no leader left, and still x is there.",
        ),
        Wrong(
            "All that it had received.",
            belief="M18",
            refuted_by="fsync-line",
            because="S2 had received z, and its disk was not done. After the crash z is gone.",
        ),
    ),
)

ONE_ENTRY_LESS = Quiz(
    name="one_entry_less",
    question="A disk reported a sync, and after the crash the last entry is missing all the same. "
    "The leader has it. Is that harmless?",
    options=(
        Right(
            "No: the member has told the leader that it has the entry, and the leader counted it.",
            "If the leader dies now, perhaps no majority knows of a write that a client was "
            "promised.",
        ),
        Wrong(
            "Yes: the leader sends the entry again.",
            belief="M5",
            refuted_by="lying-disk",
            because="It would, if it lived. Here it dies, and the two others elect a leader that "
            "has never heard of x.",
        ),
        Wrong(
            "Yes, as long as two of three disks work.",
            belief="M5",
            refuted_by="lying-disk",
            because="Two disks work here, those of S1 and S3. The write was on S1's and on the "
            "lying one.",
        ),
    ),
)

NEW_DISK = Quiz(
    name="new_disk",
    question="The disk of S2 is beyond repair, and gets replaced. How does S2 come back?",
    options=(
        Right(
            "As a new member: remove the old one, add the new one.",
            "The new one has a new id, and no promises that it could have forgotten.",
        ),
        Wrong(
            "Under its old name, with an empty disk: the leader sends it the log.",
            belief="M4",
            refuted_by="lost-disk",
            because="The log can be sent again, but not the vote. S2 votes twice here, and term 1 "
            "has two leaders.",
        ),
        Wrong(
            "With a copy of S1's data directory.",
            belief="M4",
            refuted_by="lost-disk",
            because="Then it remembers the votes of S1, and not its own. That is as bad as the "
            "empty disk in this run.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Say what a crash leaves, read the log of a real member, and tell a torn record from "
    "a damaged one.",
    exercises=(SURVIVES, LOST_WRITE, WAL, WORST_DISK),
    quizzes=(AFTER_THE_NIGHT, ONE_ENTRY_LESS, NEW_DISK),
    statements=(
        Statement("A crash takes what is not synced, and nothing else.", "fsync-line"),
        Statement("A write survives even if all members crash at once.", "all-crash"),
        Statement("One disk that loses a synced entry can cost a committed write.", "lying-disk"),
    ),
)
