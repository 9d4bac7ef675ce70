"""The exercises of chapter 7: how logs are repaired."""

from __future__ import annotations

from learnetcd.core.tracing import member_name
from learnetcd.core.tracing.replication import EntriesAccepted, EntriesRemoved
from learnetcd.simulator.world import World
from learnetcd.simulator.world_queries import leader_of_latest_term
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

BEGIN = "; run until time 5 s; run 50 ms"
"""S3 is down until now. The questions are about what follows from this moment on."""
FIRST_ANSWER_MS = 5082
"""S2 stands 5050 ms after the start. At this time S3 has its first append, and answers it."""
ROUND_TRIP_MS = 20


def refusals(count: int) -> str:
    """The condition that S3 took an append after so many refusals. Each costs a round trip."""
    since = FIRST_ANSWER_MS + count * ROUND_TRIP_MS
    return f"time {since} ms and not time {since + ROUND_TRIP_MS} ms"


COUNTS = (
    Option("none: it takes the first one", refusals(0)),
    Option("one", refusals(1)),
    Option("two", refusals(2)),
    Option("three", refusals(3)),
)
THEN = "restart S3; time out S2; run until S3 committed 1"

HOW_MANY_PROBES = Predict(
    name="how_many_probes",
    title="How many refusals?",
    task="""
S3 was away and comes back. At the same time S2 is elected. It knows nothing of S3's log, and begins
with the guess that it is like its own. How many appends does S3 refuse before it takes one? Look at
the two logs. The run is played after your answer.
""",
    hints=Hints(
        question="What is the last entry that both logs have, with the same index and term? At "
        "which entry does S2 begin to ask?",
        rule="Raft §5.3: after a rejection the leader decrements nextIndex and retries. It can "
        "also bypass all conflicting entries of a term at once. etcd has done that since 3.5.",
        near="Entry by entry: count the entries of S2 behind the last common one. By terms: S3 "
        "names its last entry whose term is not newer than that of S2's guess. S2 goes on from its "
        "own last entry that is not newer than the one named.",
    ),
    rounds=(
        Round(
            "S2 goes back entry by entry. S3 has the first of four entries.",
            COUNTS,
            setup="knob skip_terms off",
            start="elect S1; put S1 a; settle; crash S3; put S1 b; put S1 c; put S1 d; settle"
            + BEGIN,
            then=THEN,
        ),
        Round(
            "The same logs, but from now on S2 goes back by terms, as etcd does.",
            COUNTS,
            start="elect S1; put S1 a; settle; crash S3; put S1 b; put S1 c; put S1 d; settle"
            + BEGIN,
            then=THEN,
        ),
        Round(
            "S3 led term 1 and wrote b, c and d alone. The others have x, y and z of term 2 there.",
            COUNTS,
            start="elect S3; put S3 a; settle; cut 12|3; put S3 b; put S3 c; put S3 d; run 20 ms; "
            "crash S3; heal; elect S1; put S1 x; put S1 y; put S1 z; settle" + BEGIN,
            then=THEN,
        ),
        Round(
            "S3 has a, like the others, and behind it b and c, which no other member has.",
            COUNTS,
            start="elect S3; put S3 a; settle; cut 12|3; put S3 b; put S3 c; run 20 ms; crash S3; "
            "heal; elect S1; settle" + BEGIN,
            then=THEN,
        ),
        Round(
            "Behind a, S2 has entries of the terms 1 and 3. S3 has three of term 2.",
            COUNTS,
            start="elect S1; put S1 a; settle; cut 1|23; put S1 b; elect S3; cut 1|2|3; put S3 c; "
            "put S3 d; put S3 e; run 20 ms; crash S3; heal; run 300 ms; elect S1; put S1 f; "
            "put S1 g; settle" + BEGIN,
            then=THEN,
        ),
    ),
)

# --- code -----------------------------------------------------------------------------------------

REPAIR = Code(
    name="repair",
    title="Repair a log",
    task="""
Write `append_entries(follower, request)` again, as in chapter 5. But now the follower's log may
have entries that the leader's log does not have. Remove those that are in the way, and no others:
the message may be a late copy.

The check runs a whole cluster with your function, and compares each answer with ours. The first
difference ends the run.
""",
    hints=Hints(
        question="The follower has an entry at the index of a new one. When are the two the same "
        "entry? And what do you know then about the entries behind it?",
        rule="Raft Figure 2, AppendEntries: 1. refuse an older term, as in chapter 5; 2. refuse if "
        "there is no entry at prevLogIndex with "
        "prevLogTerm; 3. if an existing entry conflicts with a new one (same index but different "
        "terms), delete it and all that follow it; 4. append any new entries not already in the "
        "log.",
        near="Go through the new entries in order. If the log has an entry of the same index and "
        "term, go on. At the first one that is missing or of another term, keep the log up to "
        "there, add the rest of the new entries, and stop. If there is no such entry, the log "
        "stays as it is.",
    ),
    part="append_entries",
    our_code=(
        "learnetcd.core.raft.replication:append_entries",
        "learnetcd.core.raft.replication:first_to_write",
    ),
)

# --- make it happen -------------------------------------------------------------------------------


def a_longer_log_was_repaired(run: Run) -> str:
    """A follower had more entries than its leader, and has the leader's log now."""
    removed = run.events(EntriesRemoved)
    if not removed:
        return longer_than_the_leader(run.world) or "No member has removed an entry yet."
    for gone in removed:
        for taken in run.events(EntriesAccepted):
            is_answer = (taken.member, taken.step) == (gone.member, gone.step)
            if is_answer and taken.event.last < gone.event.last:
                return ""
    last = removed[-1]
    return f"{last} But its log was not longer than the leader's."


def longer_than_the_leader(world: World) -> str:
    """Why a member still keeps entries that the leader does not have, or ""."""
    leader = leader_of_latest_term(world)
    rafts = {member: world.member(member).raft for member in world.alive_ids}
    for member, raft in rafts.items():
        if leader and raft.log.last_index > rafts[leader].log.last_index:
            return (
                f"{member_name(member)} has more entries than the leader, {member_name(leader)}. "
                f"It keeps them until {member_name(leader)} writes something in their place."
            )
    return ""


LONGER_LOG = MakeIt(
    name="longer_log",
    title="The longer log gives way",
    task="""
Give a follower a longer log than its leader has, and have it repaired: in the end it is shorter
than before.

Fewer acts are better.
""",
    hints=Hints(
        question="Which member can add entries to its own log that no other member gets?",
        rule="Raft §5.4.1: if the last entries of two logs have different terms, the log with the "
        "later term is more up to date, however short it is. §5.3: the leader's log replaces "
        "conflicting entries of a follower.",
        near="Cut a leader off, and write twice at it. The others elect a new leader, and that "
        "takes one write. Then repair the cable.",
    ),
    goal=a_longer_log_was_repaired,
)

# --- break it -------------------------------------------------------------------------------------

NO_CHECK = BreakIt(
    name="no_check",
    title="Without a look at the entry before",
    task="""
Here a follower does not compare the previous entry: the rule `previous-entry` is off. It stores the
new entries behind whatever it has.

Make two logs that have the same entry at one index, and different entries before it. 9 acts are
enough.
""",
    hints=Hints(
        question="A leader must send an entry without the one before it. When does it believe that "
        "the follower has that one already?",
        rule="Raft §5.3: when a leader comes to power, it sets nextIndex for all followers to the "
        "index just after the last entry of its own log. It is a guess.",
        near="S1 is cut off and writes b. S2 leads and writes c. Now S3 is elected: it guesses "
        "that S1 has c, too. Repair the cable, and write d at S3.",
    ),
    twin="previous-entry",
    breaks="log matching",
    most_acts=9,
)

# --- quizzes --------------------------------------------------------------------------------------

TWO_LEADERS = Quiz(
    name="two_leaders",
    question="S1 is cut off, and S2 has won term 2. What is S1 now?",
    options=(
        Right(
            "Still the leader of term 1, and it can't decide anything.",
            "It has heard nothing of term 2. (etcd's leaders give up after an election timeout "
            "without a majority.)",
        ),
        Wrong(
            "A follower: there can't be two leaders.",
            belief="M3",
            refuted_by="two-truths",
            because="S1 could only step down if it heard of term 2, and its cable is broken. There "
            "are two leaders, of two terms.",
        ),
        Wrong(
            "The leader, and x=2 is decided, because it is in the leader's log.",
            belief="M24",
            refuted_by="cut-leader",
            because="No other member has the write of S1. It is removed when S1 comes back.",
        ),
    ),
)

OLD_APPEND = Quiz(
    name="old_append",
    question="A follower has the entries 1 to 9. An append brings 4 and 5, the same as in its log. "
    "What does it do?",
    options=(
        Right(
            "It changes nothing, and says that the logs agree up to 5.",
            "No entry conflicts. And 6 to 9 may be committed: this may be an old message.",
        ),
        Wrong(
            "It removes 6 to 9: the leader's log ends with 5.",
            belief="M12",
            refuted_by="late-append",
            because="A message ends where the leader's log ended when it was sent. Here that was "
            "long ago, and the follower keeps its last entry.",
        ),
        Wrong(
            "It refuses: it has these entries already.",
            belief="M12",
            refuted_by="late-append",
            because="Its first answer may have been lost. So it confirms the entries once more.",
        ),
    ),
)

FIRST_GUESS = Quiz(
    name="first_guess",
    question="By a bug, a new leader begins with the next index 1 for every follower. What is in "
    "danger?",
    options=(
        Right(
            "Nothing but time: it sends entries that the followers have already.",
            "A follower passes over entries that it has. Safety is in its check, not in the "
            "leader's guess.",
        ),
        Wrong(
            "The followers write their logs anew, and a crash in between loses entries.",
            belief="M6",
            refuted_by="late-append",
            because="This append begins at 1, too. The follower finds its entries there, and "
            "writes nothing.",
        ),
        Wrong(
            "The leader can't commit, because it believes that no follower has anything.",
            belief="M6",
            refuted_by="probe-back",
            because="What it knows is the match index. That comes from answers, whatever the first "
            "guess was.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Say which entries a member loses when it comes back, and how its leader finds them.",
    exercises=(HOW_MANY_PROBES, REPAIR, LONGER_LOG, NO_CHECK),
    quizzes=(TWO_LEADERS, OLD_APPEND, FIRST_GUESS),
    statements=(
        Statement("Only entries that were never committed are removed.", "cut-leader"),
        Statement("A late copy of an append removes nothing.", "late-append"),
        Statement("A leader's wrong guess costs messages, and no entries.", "probe-back"),
    ),
)
