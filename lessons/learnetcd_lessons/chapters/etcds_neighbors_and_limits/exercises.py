"""The exercises of chapter 21: etcd's neighbors and limits."""

from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Hints,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.checks.goals import describe_last_read
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

FIRST_WRITE = "elect S1; v3 put S1 x=1; settle"
SECOND_WRITE = "v3 put S1 x=2; settle"
WAIT = "run until answered c3"
READ_OUTCOMES = (
    Option("It returns 2", "c3 done x=2"),
    Option("It returns 1", "c3 done x=1"),
    Option("It times out", "c3 unknown"),
)

WHO_RESPONDS = Predict(
    name="who_responds",
    number=1,
    title="Consistent, available or both?",
    task="""
At first, S1 leads three members, and x is 1. A client writes x=2 and gets an acknowledgment.
Another client then reads x. What happens to the read?
""",
    hints=Hints(
        question="Whom must the member reach before it responds, and can it?",
        rule="Thesis §6.4: a linearizable read needs a leader that a majority confirms. A "
        "serializable read needs only the member's own store.",
        near_solution="A serializable read returns whatever that member has applied, even if it "
        "is the only one left. A linearizable read returns 2 or nothing.",
    ),
    question="What happens to the read?",
    rounds=(
        Round(
            "S3 has been cut off since before the write. The read is linearizable, at S2.",
            READ_OUTCOMES,
            start=f"{FIRST_WRITE}; cut 12|3; {SECOND_WRITE}",
            then=f"v3 get S2 x; {WAIT}",
            why="the majority's side of a partition is both consistent and available",
        ),
        Round(
            "After the write, S1 and S2 crash. The read is linearizable, at S3.",
            READ_OUTCOMES,
            start=f"{FIRST_WRITE}; {SECOND_WRITE}; crash S1; crash S2",
            then=f"v3 get S3 x; {WAIT}",
            why="S3 has the latest value, but cannot tell a crash from a partition",
        ),
        Round(
            "After the write, S1 and S2 crash. The read is serializable, at S3.",
            READ_OUTCOMES,
            start=f"{FIRST_WRITE}; {SECOND_WRITE}; crash S1; crash S2",
            then="v3 get S3 x serializable",
            why="S3 responds from its own store, which happens to be current",
        ),
        Round(
            "S1 was cut off, so the write went to a new leader. The read is serializable, at S1, "
            "which still believes that it leads.",
            READ_OUTCOMES,
            start=f"{FIRST_WRITE}; cut 1|23; elect S2; v3 put S2 x=2; settle",
            then="v3 get S1 x serializable",
            why="even a leader serves a serializable read from its own store, without asking "
            "anyone",
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------

REPEAT_741 = BreakIt(
    name="repeat_741",
    number=2,
    title="Make a read return old data",
    task="""
The bug is switched on: a leader serves linearizable reads without confirming that it still leads.
S1 is the leader, and x is `foo`. Using at most 5 commands, make a linearizable read return a stale
result. Waiting is free. You may use these commands:

    partition 1|23                # split the network
    heal                          # repair it
    etcdctl put x bar             # send a write to the newest leader
    etcdctl --endpoints=S2 get x  # send a linearizable read to S2
    sleep 3                       # let time pass, enough for an election
""",
    hints=Hints(
        question="Which member can believe that it leads while another one commits writes?",
        rule="Raft §8: before it serves a read, a leader must check that it has not been deposed.",
        near_solution="Keep S1 from learning of the next election, and write at the new leader.",
    ),
    disabled_rule="read-quorum",
    invariant="linearizable reads",
    max_commands=5,
    progress=describe_last_read,
)

# --- quizzes --------------------------------------------------------------------------------------

DATABASE_FULL = Quiz(
    name="database_full",
    optional=True,
    question="Three members hold 7 GiB of keys, and the data keeps growing. Which change makes "
    "room for more?",
    options=(
        Right(
            "Move one application's keys to a second cluster.",
            why="only a separate cluster has a separate log and a separate store",
        ),
        Wrong(
            "Grow the cluster to seven members.",
            belief="M9",
            refuted_by="five-copies",
            because="Each of the seven would hold all 7 GiB. In a similar case with five members, "
            "every member stores every write.",
            correction="Every member stores all of the keys.",
        ),
        Wrong(
            "Give each application its own member to write to.",
            belief="",
            refuted_by="five-copies",
            because="In a similar case with five members, S4 and S5 each take a write, and both "
            "writes end up on all five.",
            correction="A write reaches every member, wherever it was sent.",
        ),
    ),
)

GUARANTEED_FAILOVER = Quiz(
    name="guaranteed_failover",
    question="The leader of three members crashes while the network is congested. No message is "
    "lost, but each takes three seconds. Election timeouts are random, between one and two "
    "seconds. What do the other two members do?",
    options=(
        Right(
            "They hold one election after another, and neither wins.",
            why="every candidate has moved on to a later term before a vote can come back",
        ),
        Wrong(
            "They elect a leader as soon as their timeouts differ enough.",
            belief="M35",
            refuted_by="unlucky-forever",
            because="A vote takes six seconds to come back, and no timeout is that long. In a "
            "similar case, all members keep timing out together, and three elections in a row "
            "fail.",
            correction="A vote's round trip takes six seconds, longer than any timeout.",
        ),
        Wrong(
            "They both win the same term, because the votes arrive late.",
            belief="M7",
            refuted_by="unlucky-forever",
            because="Each member still votes only once in a term. In a similar case, all members "
            "keep timing out together, which only leaves them without a leader.",
            correction="A member votes once per term, however late the votes arrive.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Place etcd among Paxos, ZooKeeper and Consul, and tell when it is the wrong tool.",
    exercises=(WHO_RESPONDS, REPEAT_741),
    quizzes=(GUARANTEED_FAILOVER, DATABASE_FULL),
    statements=(
        Statement(
            "During a partition, the minority can respond or be linearizable, but not both.",
            "consistent-or-available",
        ),
        Statement("More members add copies, not capacity.", "five-copies"),
        Statement("A correct algorithm does not make a correct implementation.", "bug-18089"),
    ),
)
