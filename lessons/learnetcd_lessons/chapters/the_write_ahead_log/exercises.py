"""The exercises of chapter 6: the write-ahead log."""

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.util.text import join_with_and
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Hints,
    MakeIt,
    Method,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.checks.goals import Setback, forbid_wipe, forbid_write, value_at, with_guards
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------


def survival_options(condition: str) -> tuple[Option, Option]:
    """Return the two options for a piece of state: it survives the restart, or it doesn't."""
    return Option("still there", condition), Option("gone", f"not {condition}")


SURVIVES = Predict(
    name="survives",
    title="What survives a crash?",
    task="""
A member loses power and restarts at once. Which of these eight things does it still have, before it
hears from any other member? These members of the full edition persist only what Raft requires,
like the core of your etcd, and their disks keep only what was synced.
""",
    hints=Hints(
        question="Would forgetting it break a promise? Could the member learn it again?",
        rule="The term, the vote and the log are persistent. The commit index, the applied index "
        "and all leader state are volatile (Raft Figure 2).",
        near_solution="Only three of the eight survive, and an entry does only if its fsync has "
        "finished. The store is rebuilt from the log, but only up to the commit index.",
    ),
    question="After a power failure, is this piece of state still there?",
    rounds=(
        Round(
            "Its term. S2 is in term 2.",
            survival_options("S2 term 2"),
            start="elect S1; elect S3",
            then="crash S2; restart S2",
            why="the term is persistent, so that a member never returns to an old one",
        ),
        Round(
            "Its vote. S2 voted for S1 in term 1. After the restart, S3 requests a vote for the "
            "same term, and wins if S2 has forgotten.",
            (Option("still there", "not S3 leads"), Option("gone", "S3 leads")),
            start="cut 1>3 3>1; time out S1; run until S1 leads",
            then="crash S2; restart S2; time out S3; run 30 ms",
            why="a vote is synced to disk before it is sent",
        ),
        Round(
            "An entry that it has acknowledged. S2 has acknowledged x=1.",
            survival_options("S2 stored 1"),
            start="elect S1; put S1 x=1; settle",
            then="crash S2; restart S2",
            why="a follower syncs an entry before it acknowledges it",
        ),
        Round(
            "An entry that has just arrived. S2 received y=2 only 5 ms ago, and an fsync takes "
            "50 ms.",
            survival_options("S2 stored 2"),
            setup="disk 50 50",
            start="elect S1; put S1 x=1; settle; put S1 y=2; run until S2 stored 2; run 5 ms",
            then="crash S2; restart S2",
            why="the fsync had not finished, and S2 had not acknowledged the entry",
        ),
        Round(
            "Its commit index. S2 knows that entry 1 is committed.",
            survival_options("S2 committed 1"),
            start="elect S1; put S1 x=1; settle",
            then="crash S2; restart S2",
            why="the commit index is volatile, and the leader's next message restores it",
        ),
        Round(
            "The contents of its store. S2 has applied x=1 to its in-memory store.",
            survival_options("S2 applied x=1"),
            start="elect S1; put S1 x=1; settle",
            then="crash S2; restart S2",
            why="S2 can't reapply the entry until it learns that the entry is committed",
        ),
        Round(
            "Its role. S1 is the leader, and restarts before any follower notices.",
            survival_options("S1 leads"),
            start="elect S1; put S1 x=1; settle",
            then="crash S1; restart S1",
            why="every member starts as a follower",
        ),
        Round(
            "A watch. A client has asked S2 to notify it when x changes, and x changes just after "
            "the restart.",
            survival_options("told c2"),
            start="elect S1; put S1 x=1; settle; watch S2 x",
            then="crash S2; restart S2; put S1 x=2; run 1 s",
            why="a watch belongs to a client's connection, which the crash closed",
            decided_by="S2 applied x=2",
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------


def describe_copies(run: Run) -> str:
    """Say which disks have the last committed write now."""
    history = run.checker.history
    writes = [] if history is None else [entry for entry in history.committed if entry.payload]
    if not writes:
        return "No write has been committed yet."
    index, term = writes[-1].index, writes[-1].term
    disks = sorted(run.checker.disks.items())
    holders = [member_name(member) for member, disk in disks if disk.holds(index, term)]
    names = join_with_and(holders)
    if len(holders) > len(disks) / 2:
        return Setback(f"{names} have the write on disk by now, so it is safe.")
    if not holders:
        return "The write is committed, but no disk has it."
    return f"The write is on disk only at {names}, but no member has been elected without it."


LOST_WRITE = BreakIt(
    name="lost_write",
    optional=True,
    required_on="operator",
    title="Lose a committed write",
    task="""
In this cluster, the rule `sync-before-reply` is disabled: followers acknowledge an entry without
waiting for their fsync, which takes 50 ms. S1 is the leader.

Commit a write, and then get a member elected that doesn't have it, with at most 8 commands, not
counting waits. To crash and restart a member, type `crash S2` and `restart S2`. `sleep 3` is long
enough for an election.

Timing matters: after a line that writes, the cluster runs until it is idle. To act at the very
moment of the OK, add your next command to the same line, as in `etcdctl put x 1 && crash S2`.
""",
    hints=Hints(
        question="For how long does the write exist only in memory, and how many members must "
        "lose it?",
        rule="Persistent state is updated on stable storage before the member responds (Raft "
        "Figure 2). Without that rule, an acknowledgment describes only the member's memory.",
        near_solution="When the client gets its OK, no follower has finished its fsync. Cut the "
        "power to all three members on the same line as the write, and restart the followers.",
    ),
    disabled_rule="sync-before-reply",
    invariant="leader completeness",
    max_commands=8,
    progress=describe_copies,
)

# --- make it happen -------------------------------------------------------------------------------


def check_write_survived(run: Run) -> str:
    """The cluster has a leader with a quorum, and every running member has x=1."""
    world = run.world
    alive = [member.id for member in world_queries.running_members(world)]
    if not world_queries.can_commit(world):
        names = ", ".join(map(member_name, alive)) or "none"
        if world_queries.can_elect(world):
            return f"Running members: {names}. Give them time to elect a leader: `sleep 5`."
        return f"Running members: {names}. The cluster has no quorum yet."
    for member in alive:
        if value_at(run, member, "x") != "1":
            name = member_name(member)
            if run.violated_invariants():
                return Setback(
                    f"The cluster is running, but {name} lacks x=1: a committed write is lost."
                )
            return f"{name} has not applied x=1 yet. Give it some time: `sleep 2`."
    return ""


WORST_DISK = MakeIt(
    name="worst_disk",
    optional=True,
    required_on="operator",
    title="Recover from a power failure",
    task="""
S1 and S2 committed x=1 while S3 was partitioned. Then the power failed, and all three are down:

- S1's WAL is corrupt: one byte has changed.
- S2's WAL ends in a torn write, because S2 was in the middle of appending y=2.
- S3's WAL is intact, but it never received x=1.

Get the cluster running again with x=1, without writing x yourself. `restart S2` starts a member
from its disk, `start S2 empty` erases its disk first, and `sleep 5` lets time pass.
Afterward, `etcdctl get x` should print it.
""",
    hints=Hints(
        question="Which disks contain x=1, and which of those can a member start from?",
        rule="etcd truncates a torn last record, because nothing was promised about it. It "
        "refuses to start from a corrupt WAL.",
        near_solution="S2's WAL looks broken, but it is the one that you need. S2 also needs one "
        "more vote, from a member whose log is shorter.",
    ),
    goal=with_guards(check_write_survived, forbid_write("x"), forbid_wipe(2)),
)

# --- code -----------------------------------------------------------------------------------------

WAL = Code(
    name="wal",
    optional=True,
    shown_in="17",
    title="Implement the WAL",
    task="""
Write three functions that keep a WAL in etcd's format. You are given `walpb`, which has the WAL's
protobuf messages, and `crc32c`, which computes the checksum.

`write_record(record, running)` returns a record's bytes, where `running` is the previous record's
checksum. This is `Record(2, b"entry 1")` with `running=0`:

    11 00 00 00 00 00 00 87                              header
    08 02 10 f8 be c2 e1 0a 1a 07 65 6e 74 72 79 20 31   body
    00 00 00 00 00 00 00                                 padding, to a multiple of 8 bytes

The header's first seven bytes are the body's length, in little-endian order. Its last byte is 0x80
plus the number of padding bytes, or 0 if there are none. The body is `walpb.Record(type, crc,
data).encode()`, where `crc` is `crc32c.extend(running, data)`.

`must_sync(before, after, entries)` gets the old and new hard state and the new entries. It returns
True if any persistent state has changed.

`read_log(log, running)` returns the valid records, up to the end of the bytes or a header of zeros.
It stops early, with `broken=True`, at a record that is cut short, has the wrong checksum, or makes
`walpb.Record.decode(body)` raise `MalformedMessageError`. A decoded body has `type`, `crc` and
`data`, which is None if it is empty.

The check compares your results with the reference implementation's, and then runs a whole cluster
on your WAL.
""",
    hints=Hints(
        question="Which fields of the hard state are promises? In which parts of a record can the "
        "file end?",
        rule="In etcd's WAL, each checksum continues from the previous one. The term, the vote "
        "and the log must be on stable storage before a member responds (Raft Figure 2).",
        near_solution="`-n % 8` is the padding for n bytes, and `int.from_bytes` and "
        "`int.to_bytes` convert the length. In `read_log`, track where the last valid record "
        "ended. Check the length before you decode, and the checksum afterward.",
    ),
    part="wal",
    reference_symbols=(
        "learnetcd.etcd.raft.send_after_sync:must_sync",
        "learnetcd.etcd.storage.record:pack_record",
        "learnetcd.etcd.storage.record:unpack_record",
        "learnetcd.etcd.storage.record:verify_checksum",
    ),
)

# --- your etcd ------------------------------------------------------------------------------------

RECOVER = Method(
    name="recover",
    optional_on="operator",
    number=5,
    shown_in="wal",
    title="Write the recovery",
    task="""
This `recover` skips every line that fails its checksum. Check it, and fix one failure at a time.
A member must start after any torn write, but never without a record that it has acknowledged. If
such a record is damaged, raise `WalError`, and leave the file alone.

Otherwise, leave a file that is synced, and safe to append to. `self.replace(data)` rewrites and
syncs it. Even an intact file needs that, because a killed process may have left it in the page
cache.
""",
    hints=Hints(
        question="After splitting at the newlines, what is the last piece of an undamaged file? "
        "What is it after a torn write, and what if a bit of the last newline has flipped?",
        rule="A record whose fsync never returned was never acknowledged, so it may be dropped. "
        "Any other record may be a promise. A crash can cut a record short, but it cannot leave a "
        "whole record with another byte in place of its newline.",
        near_solution="Split the data into lines and a tail. Refuse if a line is not intact, or if "
        "the tail is intact without its last byte. The latter only looks torn: its newline is "
        "damaged. Pass the data without the tail to `replace`.",
    ),
    class_name="Wal",
    function="recover",
    succeeds="wal",
)

# --- quizzes --------------------------------------------------------------------------------------

AFTER_THE_NIGHT = Quiz(
    name="after_the_night",
    optional=True,
    question="A member has written entries 1 to 9 to a file, and last called fsync after entry 7. "
    "Then its power fails. Where does its log end just after the restart?",
    background=(
        "A write to a file goes to the operating system's cache.",
        "fsync waits until the file's data has reached the disk.",
    ),
    options=(
        Right(
            "At 7, 8 or 9.",
            why="fsync guarantees the earlier records, and later ones may have reached the disk",
        ),
        Wrong(
            "At 0, until the leader refills it.",
            belief="M18",
            refuted_by="all-crash",
            because="Entries 1 to 7 are on the member's own disk. In a similar case, all three "
            "members crash at once, and a write still survives.",
            correction="The seven synced entries survive the power failure.",
        ),
        Wrong(
            "At 9 every time.",
            belief="M18",
            refuted_by="crash-durability",
            because="Entries 8 and 9 may have been only in memory. In a similar case, S2 has "
            "received y=2 but not yet synced it, and a crash loses that entry.",
            correction="Entries 8 and 9 may have been only in the cache.",
        ),
    ),
)

ONE_ENTRY_LESS = Quiz(
    name="one_entry_less",
    question="S1 commits x=1 with S2's acknowledgment, while S3 lags behind. S2's faulty disk then "
    "loses the entry in a crash. What else must happen for the write to be lost?",
    options=(
        Right(
            "S1 must be unreachable for a few seconds.",
            why="S2 and S3 can then elect a leader that has never seen the entry",
        ),
        Wrong(
            "It can't be lost, because S1 will send it again.",
            belief="M5",
            refuted_by="lying-disk",
            because="Here the leader crashes first, and its successor has never seen the entry.",
            correction="The others may elect a new leader before S1 sends it again.",
        ),
        Wrong(
            "A second disk must lose it too.",
            belief="M5",
            refuted_by="lying-disk",
            because="Two disks do work here, but only one of them ever had the entry.",
            correction="S1's copy can be overwritten by a leader that lacks the entry.",
        ),
    ),
)


CHAPTER = read_chapter(
    __name__,
    summary="Predict what survives a crash, and explain which messages must wait for the disk.",
    exercises=(SURVIVES, LOST_WRITE, WAL, WORST_DISK, RECOVER),
    quizzes=(AFTER_THE_NIGHT, ONE_ENTRY_LESS),
    statements=(
        Statement("A crash can lose only records that were not yet synced.", "crash-durability"),
        Statement("A committed write survives even if all members crash at once.", "all-crash"),
        Statement("One disk that loses synced data can cost a committed write.", "lying-disk"),
    ),
)
