"""The exercises of chapter 1: a first cluster."""

from types import ModuleType

from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.tracing.elections import BecameLeader
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Crash
from learnetcd_lessons.checks.exercise import (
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
from learnetcd_lessons.checks.goals import Setback, forbid_wipe, value_at, with_guards, writes
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.checks.verdict import mismatch
from learnetcd_lessons.content.chapter import read_chapter

# --- optional: a failover -------------------------------------------------------------------------


def leader_crashes(run: Run) -> list[tuple[int, int]]:
    """Return each crash of the most recently elected leader, as (step, member)."""
    elections = run.events(BecameLeader)
    crashes = []
    for step, decision in enumerate(run.decisions, 1):
        if isinstance(decision, Crash):
            leaders = [election.member for election in elections if election.step < step]
            if leaders and leaders[-1] == decision.member:
                crashes.append((step, decision.member))
    return crashes


def check_key_survived_failover(run: Run) -> str:
    """A write was acknowledged, then its leader crashed, and another leader has the key."""
    acknowledged = writes(run)
    crashes = leader_crashes(run)
    if run.setup.api == "v3" and {write.api for write in acknowledged} == {"v2"}:
        return "etcdctl does not read the v2 store. Write a key with `etcdctl put`."
    if not acknowledged:
        if crashes:
            return Setback(
                "The leader crashed before any write was acknowledged. Write a key, wait for the "
                "OK, and then crash whichever member leads."
            )
        return "No write has been acknowledged yet. Write a key, and wait for the OK."
    if not crashes:
        return "The write is acknowledged. Now crash the leader."
    step, crashed = crashes[-1]
    earlier = [write for write in acknowledged if write.record.answered_in < step]
    if not earlier:
        return Setback("Every write was acknowledged after the crash, so none had to survive it.")
    leader = world_queries.leader_of_latest_term(run.world)
    if not leader:
        if world_queries.can_elect(run.world):
            return "The leader is down. Read your key, or wait until the others elect a new leader."
        return "An election needs two of the three members. Restart one, or heal the network."
    name = member_name(leader)
    if leader == crashed:
        return f"{name} was reelected. Crash it again, and leave it down so that another can lead."
    if not any(value_at(run, leader, write.key) == write.value for write in earlier):
        if world_queries.is_quiet(run.world):
            return f"You deleted or changed your key. Write another, and then crash {name}."
        return f"{name} is the new leader. Let time pass until it has applied your write."
    return ""


FIRST_FAILOVER = MakeIt(
    name="first_failover",
    number=5,
    letter="a",
    optional=True,
    title="Survive a leader crash",
    task="""
S1 is the leader. Write a key, crash S1, and then see whether the key is still there.

Type commands such as `etcdctl put color red` and `crash S1`. To wait, type `sleep 1`. On screen,
you can also click a member.
""",
    hints=Hints(
        question="Has the client received its OK? And how long do the followers wait before they "
        "give up on the leader?",
        rule="A write is safe once it is acknowledged (Raft §5.3). A follower starts an election "
        "after one to two seconds without a heartbeat (§5.2).",
        near_solution="After the crash, read your key. The read waits for a new leader.",
    ),
    goal=with_guards(check_key_survived_failover, forbid_wipe()),
)

# --- predict: the limits --------------------------------------------------------------------------

ETCD = "profile etcd-3.5"
WITH_A_KEY = "elect S1; put S1 x=1; settle"
OUTCOMES = (
    Option("it succeeds", "c2 done"),
    Option("it times out", "c2 unknown"),
)

HOW_MUCH_FAILURE = Predict(
    name="how_much_failure",
    number=6,
    letter="b",
    title="Predict the outcome",
    task="""
Three members have committed `x=1`, and S1 is the leader. Predict what happens after each failure.

On screen, `x=1` is entry 2, after the no-op.
""",
    hints=Hints(
        question="How many members can still store the new entry?",
        rule="An entry is committed once a majority of all members has it on disk (Raft §5.3).",
        near_solution="Two members are a majority of three, and one is not. A disk survives a "
        "power failure.",
    ),
    rounds=(
        Round(
            "One follower has crashed. What happens to the next write?",
            OUTCOMES,
            setup=ETCD,
            start=f"{WITH_A_KEY}; crash S3",
            then="put S1 x=2; run until answered c2",
            why="S1 and S2 are still a majority, so the leader doesn't need S3",
        ),
        Round(
            "Both followers have crashed, but the leader is fine. What happens to the next write?",
            OUTCOMES,
            setup=ETCD,
            start=f"{WITH_A_KEY}; crash S2; crash S3",
            then="put S1 x=2; run until answered c2",
            why="the leader alone is not a majority, so it can't commit the entry",
        ),
        Round(
            "A power failure has stopped all three. Only S2 and S3 restart. What happens to x?",
            (
                Option("it is lost", "not S2 applied x=1"),
                Option("it is still there", "S2 applied x=1"),
            ),
            setup=ETCD,
            start=f"{WITH_A_KEY}; crash S1; crash S2; crash S3",
            then="restart S2; restart S3; run until leader; settle",
            why="a committed entry is on two disks, so any two members include one that has it",
            decided_by="S2 committed 3",
        ),
        Round(
            "S1 and S2 have crashed. A little later, S2 restarts, but S1 never does. What happens "
            "to a write that is sent to S3 after a few more seconds?",
            OUTCOMES,
            setup=ETCD,
            start=f"{WITH_A_KEY}; crash S1; crash S2",
            then="restart S2; run 4 s; put S3 x=2; run until answered c2",
            why="a cluster recovers by itself as soon as any majority is running again",
        ),
        Round(
            "All three members are running, but S1's network cable to the others is unplugged. A "
            "client can still reach S1. What happens to its write?",
            OUTCOMES,
            setup=ETCD,
            start=f"{WITH_A_KEY}; cut 1|23",
            then="put S1 x=2; run until answered c2",
            why="S1 needs a second copy, and a member that it can't reach is as good as dead",
        ),
    ),
)

# --- optional: parse a v2 response ----------------------------------------------------------------

RESPONSES = (
    (
        b'{"action":"set","node":{"key":"/msg","value":"hello",'
        b'"modifiedIndex":4,"createdIndex":4}}',
        ("set", "/msg", "hello", 4, 4),
    ),
    (
        b'{"action":"set","node":{"key":"/msg","value":"hello again","modifiedIndex":9,'
        b'"createdIndex":9},"prevNode":{"key":"/msg","value":"hello","modifiedIndex":4,'
        b'"createdIndex":4}}',
        ("set", "/msg", "hello again", 9, 9),
    ),
    (
        b'{"action":"get","node":{"key":"/a/b","value":"","modifiedIndex":12,"createdIndex":7}}',
        ("get", "/a/b", "", 7, 12),
    ),
    (
        b'{"action":"get","node":{"key":"/last","value":"errorCode 100","modifiedIndex":5,'
        b'"createdIndex":5}}',
        ("get", "/last", "errorCode 100", 5, 5),
    ),
    (
        b'{"action":"delete","node":{"key":"/msg","modifiedIndex":13,"createdIndex":9},'
        b'"prevNode":{"key":"/msg","value":"hello again","modifiedIndex":9,"createdIndex":9}}',
        ("delete", "/msg", None, 9, 13),
    ),
    (
        b'{"action":"get","node":{"key":"/a","dir":true,"nodes":[{"key":"/a/b","value":"1",'
        b'"modifiedIndex":12,"createdIndex":12}],"modifiedIndex":12,"createdIndex":12}}',
        ("get", "/a", None, 12, 12),
    ),
)
"""Response bodies, each with the expected result."""

ERROR_RESPONSE = b'{"errorCode":100,"message":"Key not found","cause":"/none","index":13}'


def check_response_parser(module: ModuleType) -> str:
    """Call the learner's parser on each response, and on an error."""
    for body, expected in RESPONSES:
        result = module.read_answer(body)
        if result != expected:
            return mismatch(f"read_answer({body!r})", result, expected)
    call = f"read_answer({ERROR_RESPONSE!r})"
    try:
        result = module.read_answer(ERROR_RESPONSE)
    except KeyError as error:
        if error.args[:1] == ("/none",):
            return ""
        return f"{call} raised {error!r}; expected KeyError('/none')."
    return f"{call} returned {result!r}; expected it to raise KeyError('/none')."


READ_ANSWER = Code(
    name="read_answer",
    letter="e",
    optional=True,
    title="Parse a v2 response",
    task="""
Write `read_answer(body)`, which takes the bytes of a v2 response and returns the tuple `(action,
key, value, created_index, modified_index)`. For a directory or a deleted key, the response has no
value, so `value` is None.

`node` is the key after the request, and `prevNode` is the key before it:

    {"action": "set",
     "node": {"key": "/msg", "value": "again", "modifiedIndex": 9, "createdIndex": 9},
     "prevNode": {"key": "/msg", "value": "hello", "modifiedIndex": 4, "createdIndex": 4}}

If the key doesn't exist, raise a `KeyError` with the key as its argument:

    {"errorCode": 100, "message": "Key not found", "cause": "/none", "index": 13}
""",
    hints=Hints(
        question="Which field tells you that a response is an error, and which one names the key?",
        rule="In etcd's v2 API, an error has the fields `errorCode`, `message`, `cause` and "
        "`index`. For a missing key, `cause` is the key.",
        near_solution='Parse the body with `json.loads`. `node.get("value")` returns None for a '
        'missing value and "" for an empty one, which is the distinction you need.',
    ),
    check=check_response_parser,
)

# --- optional: the first index --------------------------------------------------------------------

FIRST_INDEX = Predict(
    name="first_index",
    letter="c",
    optional=True,
    title="The index of the first write",
    task="""
A simulated cluster of one member starts with an empty log, whose first index is 1. The member
elects itself, and a client writes once or twice. Which Raft index does the last write get?
""",
    hints=Hints(
        question="Is the client's write the first entry in the log?",
        rule="Each leader appends a no-op entry at the start of its term (Raft §8).",
        near_solution="Count one entry for each election, and one for each write.",
    ),
    question="Which Raft index does the last write get?",
    rounds=(
        Round(
            "One election, then one write.",
            (
                Option("1", "committed 1 and not committed 2"),
                Option("2", "committed 2 and not committed 3"),
                Option("3", "committed 3"),
            ),
            setup="members S1; profile etcd-3.3",
            then="elect S1; put S1 msg=hello; settle",
            why="the new leader's no-op entry takes index 1",
        ),
        Round(
            "One election and one write. The member then restarts and elects itself again, and "
            "the client writes once more.",
            (
                Option("2", "committed 2 and not committed 3"),
                Option("3", "committed 3 and not committed 4"),
                Option("4", "committed 4 and not committed 5"),
            ),
            setup="members S1; profile etcd-3.3",
            then="elect S1; put S1 msg=hello; settle; crash S1; restart S1; elect S1; "
            "put S1 msg=again; settle",
            why="the log survives the restart, and each of the two elections adds a no-op entry",
        ),
        Round(
            "One election and one write again, but this member implements only Figure 2 of the "
            "Raft paper, without the additions of §8 such as the no-op entry.",
            (
                Option("1", "committed 1 and not committed 2"),
                Option("2", "committed 2 and not committed 3"),
                Option("3", "committed 3"),
            ),
            setup="members S1; profile paper",
            then="elect S1; put S1 msg=hello; settle",
            why="without a no-op entry, the log is still empty when the write arrives",
        ),
    ),
)


# --- quizzes --------------------------------------------------------------------------------------

AFTER_A_CRASH = Quiz(
    name="after_a_crash",
    question="A cluster of just one member acknowledges `msg=hello`, and immediately loses power. "
    "What does it have after a restart?",
    options=(
        Right(
            "`msg=hello`, every time.",
            why="a member doesn't acknowledge a write until the entry is on disk",
        ),
        Wrong(
            "Nothing, because no other member has a copy.",
            belief="M18",
            refuted_by="crash-alone",
            because="The member recovers the key from the log on its own disk.",
            correction="The member's own disk keeps the write through a power failure.",
        ),
        Wrong(
            "It depends on whether the operating system had flushed its cache.",
            belief="M25",
            refuted_by="crash-alone",
            because="The member forces the entry to disk before it responds.",
            correction="The member flushes that cache itself, before it responds.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    is_lettered=True,
    summary="Build a cluster in Python, break it at a chosen moment, and ask it why.",
    exercises=(
        FIRST_FAILOVER,
        HOW_MUCH_FAILURE,
        READ_ANSWER,
        FIRST_INDEX,
    ),
    quizzes=(AFTER_A_CRASH,),
    statements=(
        Statement("An acknowledged write survives a power failure.", "crash-alone"),
        Statement("A write that reaches no majority can be lost.", "lost-write"),
        Statement("A write that ends in an error may still take effect.", "lost-response"),
    ),
)
