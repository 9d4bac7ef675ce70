"""The exercises of chapter 24: the Ready loop, and what a slow applier delays."""

from learnetcd_lessons.chapters.who_waits_for_whom.checks import check_handle_ready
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

HANDLE_READY = Code(
    name="handle_ready",
    number=1,
    title="Handle a Ready",
    task="""
Write `handle_ready(ready, is_leader, host)`, the body of the Ready loop. It must never break a
promise, and must make nothing wait for the disk or the store without need. The stub has the tiny
edition's order. `host` offers these methods, and you may call each at most once:

    host.save(ready.entries)       write to the WAL, and wait for the fsync
    host.send(ready.messages)      hand them to the transport; returns at once
    host.apply(ready.committed)    apply them, and wait until that is done
    host.queue(ready.committed)    or hand them to the applier; returns at once
    host.advance()                 tell Raft that this Ready has been handled

A leader's messages carry the new entries, and a follower's acknowledge them. The committed entries
are older, and a majority has already synced them.
""",
    hints=Hints(
        question="Which calls block, and which of the others really depend on them?",
        rule="Thesis §10.2.1: a leader can write to its disk in parallel with replicating. A "
        "follower must sync before it acknowledges (chapter 6).",
        near_solution="Begin by queuing the committed entries, and advance at the end. In between, "
        "a leader sends and then saves, and any other member does the opposite.",
    ),
    check=check_handle_ready,
)

SLOW_APPLY = "profile etcd-3.5; apply 3000 3000"
FIRST_WRITE = "elect S1; v3 put S1 x=1; settle"

SLOW_APPLIER = Predict(
    name="slow_applier",
    number=2,
    title="What waits for the applier?",
    task="""
Every member of this cluster has a separate applier, which takes three seconds to apply anything.
The disks and the network are fast, and the election timeout is between one and two seconds. S1
leads, and x is 1.
""",
    hints=Hints(
        question="Does it need only the log, or a result from the store?",
        rule="etcd's raftNode.start: committed entries are queued, and the Ready loop continues. "
        "Responses and watch events are produced when an entry is applied.",
        near_solution="Heartbeats, replication and commits run at full speed. Whatever a client "
        "sees of a write comes three seconds later.",
    ),
    rounds=(
        Round(
            "How far has a put of x=2 got after one second?",
            (
                Option("It is not committed yet.", "not S1 committed 3"),
                Option("It is committed, but the client waits.", "S1 committed 3 and c2 pending"),
                Option("The client has its response.", "c2 done"),
            ),
            setup=SLOW_APPLY,
            start=FIRST_WRITE,
            then="v3 put S1 x=2; run 1 s",
            picture="member S1",
            outcome="After a second, x=2 is committed, but its client waits for the applier.",
            why="a commit needs only the WALs, but the response is the result of applying the put",
        ),
        Round(
            "The put of x=2 is committed, and S1 begins to apply it. Who leads 2.5 seconds later?",
            (
                Option("Still S1.", "S1 leads"),
                Option("S2 or S3.", "not S1 leads and leader"),
                Option("Nobody.", "not leader"),
            ),
            setup=SLOW_APPLY,
            start=f"{FIRST_WRITE}; v3 put S1 x=2; run until S1 committed 3",
            then="run 2500 ms",
            picture="member S1",
            outcome="After 2.5 seconds, S1 has not applied x=2, but it is still the leader.",
            why="the Ready loop has only queued the entry, and keeps sending heartbeats",
        ),
        Round(
            "One client watches x at S2, and another puts x=2. "
            "What has happened at S2 after one second?",
            (
                Option("S2 does not know of the commit.", "not S2 committed 3"),
                Option(
                    "S2 knows of the commit, but the watcher does not.",
                    "S2 committed 3 and not notified c2",
                ),
                Option("The watcher has its event.", "notified c2"),
            ),
            setup=SLOW_APPLY,
            start=f"{FIRST_WRITE}; v3 watch S2 x",
            then="v3 put S1 x=2; run 1 s",
            picture="member S2",
            outcome="x=2 is still in S2's apply queue, so the watcher has no event.",
            why="events come from the store, so a watcher is notified only when its member applies",
        ),
        Round(
            "The put of x=2 is committed, but no member has applied it when S1 crashes. "
            "What becomes of it?",
            (
                Option("It is lost with S1's apply queue.", "not S2 applied x=2"),
                Option(
                    "It takes effect, and the client gets its OK.", "S2 applied x=2 and c2 done"
                ),
                Option(
                    "It takes effect, but the client is never told.",
                    "S2 applied x=2 and not c2 done",
                ),
            ),
            setup=SLOW_APPLY,
            start=f"{FIRST_WRITE}; v3 put S1 x=2; run until S1 committed 3",
            then="crash S1; run 10 s",
            outcome="S2 and S3 apply x=2 from their own logs, but the client gets no response.",
            why="the others apply it from their own logs, but only S1 had a handler waiting for it",
        ),
    ),
)

SLOW_FSYNC = Quiz(
    name="slow_fsync",
    question="The leader's WAL takes three seconds for an fsync. Its followers have fast disks, "
    "and an election timeout of one second. What happens when a client writes?",
    background=(
        "etcd's Ready loop saves Raft's entries to the WAL, and sends Raft's messages.",
        "Another loop applies the committed entries.",
    ),
    options=(
        Right(
            "The followers get no heartbeats, and elect another leader.",
            why="the Ready loop waits for the fsync, and sends no heartbeats meanwhile",
        ),
        Wrong(
            "The write is slow, but the leader stays, as after a slow apply.",
            belief="",
            refuted_by="slow-wal",
            because="Only applies have a queue. The loop that sends heartbeats waits for the WAL.",
            correction="Applies have a loop of their own, but the WAL's fsync does not.",
        ),
        Wrong(
            "Nothing, because the two followers are a majority.",
            belief="",
            refuted_by="slow-wal",
            because="The entry commits, but the waiting Ready loop cannot tell anyone.",
            correction="The followers have the entry, but they also need heartbeats.",
        ),
    ),
    optional=True,
)

CHAPTER = read_chapter(
    __name__,
    summary="Trace a slow request to the loop or the lock that it waits for, by etcd's metrics.",
    exercises=(HANDLE_READY, SLOW_APPLIER),
    quizzes=(SLOW_FSYNC,),
    statements=(
        Statement(
            "etcd applies entries in a separate loop, so a slow apply delays responses and "
            "linearizable reads, but not Raft.",
            "apply-queue",
        ),
        Statement(
            "The Ready loop does wait for the WAL, so a slow fsync on the leader can cause an "
            "election.",
            "slow-wal",
        ),
        Statement(
            "A backend commit holds the store's locks, so a slow one delays even a serializable "
            "read.",
            "slow-backend",
        ),
    ),
)
