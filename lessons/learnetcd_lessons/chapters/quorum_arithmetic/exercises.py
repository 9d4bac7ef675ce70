"""The exercises of chapter 4: how many members must agree."""

from __future__ import annotations

from learnetcd.core.tracing import member_name
from learnetcd.simulator import world_queries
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
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------


def it_stands_still(run: Run) -> str:
    """No leader can commit, and no member can be elected."""
    world = run.world
    if not (world_queries.can_commit(world) or world_queries.can_elect(world)):
        return ""
    groups = [world_queries.reached(world, member.id) for member in world_queries.living(world)]
    largest = max(groups, key=len)
    *others, last = map(member_name, largest)
    size = len(world.member_ids)
    return (
        f"{', '.join(others)} and {last} reach each other: {len(largest)} of {size}. "
        "That is a majority, and it goes on."
    )


STANDSTILL_HINT = (
    "Raft §5.2, §5.3: a leader needs the votes of a majority, and an entry needs to be stored by "
    "a majority. A member that is dead, paused or cut off still counts as one of the cluster."
)

STOP_FOUR = MakeIt(
    name="stop_four",
    title="Stop four",
    task="""
Bring a cluster of four to a standstill: no leader can commit a write, and no member can be elected.

Kill as few members as possible. (When you have done it: is there a way without killing any?)
""",
    hints=Hints(
        question="How many of four are a majority? How many may be missing, and how many may not?",
        rule=STANDSTILL_HINT,
        near="Three of four are a majority. So the cluster survives the death of one member, "
        "whichever it is. To stop it without a death, leave no three members that hear each other.",
    ),
    goal=it_stands_still,
)

STOP_FIVE = MakeIt(
    name="stop_five",
    title="Stop five",
    task="""
The same with a cluster of five: no leader can commit a write, and no member can be elected.

Is one cut into two groups enough here, as it was with four?
""",
    hints=Hints(
        question="Cut five members into two groups, in any way you like. How many are in the "
        "larger one?",
        rule=STANDSTILL_HINT,
        near="Three of five are a majority, so a third death is one too many. If all stay alive, "
        "it takes three groups.",
    ),
    goal=it_stands_still,
)

# --- predict --------------------------------------------------------------------------------------

WHICH_PART = Predict(
    name="which_part",
    title="Which part goes on?",
    task="""
Cables fail, machines die. Which members can still decide a write? The run is played after your
answer.
""",
    hints=Hints(
        question="How many members does the whole cluster have, with the dead ones? How many are "
        "in the largest part?",
        rule="A majority is more than half of *all* voting members. Neither the leader nor the "
        "largest group has a right of its own.",
        near="Count for each part: is it at least 3 of 5, or 3 of 4? A part that is large "
        "enough and has no leader elects one. A write that waits in a log is still there when a "
        "majority returns.",
    ),
    rounds=(
        Round(
            "Five members are cut into a group of two and three single ones. S1 leads, and is in "
            "the group of two. Which group can go on?",
            (
                Option("the group of S1: it is the largest, and has the leader", "committed 2"),
                Option("no group", "not can commit and not committed 2"),
                Option("another group, with a new leader", "can commit and not committed 2"),
            ),
            setup="members S1 S2 S3 S4 S5",
            start="elect S1; put S1 x=1; settle",
            then="cut 12|3|4|5; put S1 x=2; run 5 s",
        ),
        Round(
            "Five members are cut into groups of two and three. S1 leads, and is in the group of "
            "two. Which group can go on?",
            (
                Option("the group of S1: it has the leader", "committed 2"),
                Option("no group", "not can commit and not committed 2"),
                Option("another group, with a new leader", "can commit and not committed 2"),
            ),
            setup="members S1 S2 S3 S4 S5",
            start="elect S1; put S1 x=1; settle",
            then="cut 12|345; put S1 x=2; run 5 s",
        ),
        Round(
            "Four members in two rooms, two in each. The cable between the rooms fails. S1 leads.",
            (
                Option("the room of S1 goes on: it has the leader", "committed 2"),
                Option("both rooms wait for the cable", "not can commit and not committed 2"),
                Option("the other room elects a leader", "can commit and not committed 2"),
            ),
            setup="members S1 S2 S3 S4",
            start="elect S1; put S1 x=1; settle",
            then="cut 12|34; put S1 x=2; run 5 s",
        ),
        Round(
            "Three of five members are dead. A client wrote x=2 at S1, which leads, and gave up "
            "after five seconds. Now one of the dead starts again. What becomes of x=2?",
            (
                Option("nothing: the client gave up", "not S3 applied x=2"),
                Option("it is written, seconds after the client gave up", "S3 applied x=2"),
            ),
            setup="members S1 S2 S3 S4 S5",
            start="elect S1; put S1 x=1; settle; crash S3; crash S4; crash S5; put S1 x=2; run 6 s",
            then="restart S3; run 3 s",
        ),
    ),
)

IN_TIME = (
    Option("yes", "committed 1"),
    Option("no", "not committed 1"),
)

FAR_MEMBERS = Predict(
    name="far_members",
    title="How long does a write take?",
    task="""
S1 leads. To a member in the same city a message takes 10 ms, to another continent 100 ms. (All
answers take 10 ms here, to keep the sums simple.) A client writes at S1. Is the write committed
50 ms later?
""",
    hints=Hints(
        question="S1 has a copy itself. How many more does it need, and which followers will "
        "answer first?",
        rule="Raft §5.3: an entry is committed once the leader has replicated it on a majority of "
        "the servers. It sends the entry to all of them at once, and waits for the fastest.",
        near="Three members: one follower must answer. Four or five members: two. Count the "
        "followers in the city.",
    ),
    rounds=(
        Round(
            "Three members: S2 is in the city, S3 is far away.",
            IN_TIME,
            setup="members S1 S2 S3; link S1 S3 100 100",
            start="elect S1; settle",
            then="put S1 x=1; run 50 ms",
        ),
        Round(
            "To be safer, the team adds a fourth one. S2 is in the city, S3 and S4 are far away.",
            IN_TIME,
            setup="members S1 S2 S3 S4; link S1 S3 100 100; link S1 S4 100 100",
            start="elect S1; settle",
            then="put S1 x=1; run 50 ms",
        ),
        Round(
            "Five members: S2 and S3 are in the city, S4 and S5 are far away.",
            IN_TIME,
            setup="members S1 S2 S3 S4 S5; link S1 S4 100 100; link S1 S5 100 100",
            start="elect S1; settle",
            then="put S1 x=1; run 50 ms",
        ),
        Round(
            "The same five, but S3 has just died.",
            IN_TIME,
            setup="members S1 S2 S3 S4 S5; link S1 S4 100 100; link S1 S5 100 100",
            start="elect S1; settle; crash S3",
            then="put S1 x=1; run 50 ms",
        ),
    ),
)

# --- code -----------------------------------------------------------------------------------------

QUORUM = Code(
    name="quorum",
    title="Count for a cluster",
    task="""
Write the three functions by which a cluster counts:

- `quorum(size)`: how many of `size` members must agree
- `tolerance(size)`: how many of them may fail while the others go on
- `commit_index(match_index)`: up to which index a quorum has the log. With `{1: 9, 2: 4, 3: 7}` it
  is 7: S1 and S3 have the log up to there, and two of three are a quorum.

The check runs a whole cluster with your functions: its elections and its writes. The first
difference from ours ends the run.
""",
    hints=Hints(
        question="What is half of 5, and what is half of 4? Which whole number comes next?",
        rule="Raft §5.2: a candidate wins with the votes of a majority of the servers in the full "
        "cluster. Figure 2, rules for leaders: an index N may be committed if a majority of "
        "matchIndex[i] is N or higher. (It has a second condition, for chapter 8.)",
        near="`//` divides and rounds down; the next number is one more, for odd and even sizes. "
        "For the last function, sort the numbers, the largest first. If three members are a "
        "quorum, the third number is the one that all three reach. Python counts places from 0.",
    ),
    part="quorum",
    our_code=(
        "learnetcd.core.raft.quorum:majority",
        "learnetcd.core.raft.quorum:tolerance",
        "learnetcd.core.raft.quorum:committed_index",
    ),
)

# --- quizzes --------------------------------------------------------------------------------------

SURVIVOR = Quiz(
    name="survivor",
    question="Of two members, S2 is dead. S1 leads and has all data. Why does it not go on alone?",
    options=(
        Right(
            "It can't know that S2 is dead.",
            "S2 may be alive behind a broken cable, and think the same of S1.",
        ),
        Wrong(
            "It does: a leader with all data needs no other member.",
            belief="M24",
            refuted_by="spare",
            because="S1 leads and has all data, and its client waits until S2 is back.",
        ),
        Wrong(
            "It waits only until an operator confirms that S2 is dead.",
            belief="M23",
            refuted_by="spare",
            because="No operator is asked. S1 goes on as soon as S2 answers again.",
        ),
    ),
)

FOURTH_MEMBER = Quiz(
    name="fourth_member",
    question="A cluster has three members, and a fourth machine is free. What does the cluster "
    "gain if the machine joins?",
    options=(
        Right(
            "Nothing: still only one member may die.",
            "Three of four are a majority. And there is one more machine that can fail.",
        ),
        Wrong(
            "Two members may die instead of one.",
            belief="M9",
            refuted_by="one-more-failure",
            because="Here two of four die. The other two are no majority, and the write waits.",
        ),
        Wrong(
            "Writes get faster, because four members share the work.",
            belief="M9",
            refuted_by="nearest-two",
            because="They share nothing: each member stores each write. The more members there "
            "are, the more copies the leader waits for.",
        ),
    ),
)

TWO_ROOMS = Quiz(
    name="two_rooms",
    question="You have two rooms, and either may burn down. How do you place the members, so that "
    "the others go on without an operator?",
    options=(
        Right(
            "It is not possible with two rooms; a third one with a single member is enough.",
            "With 2, 2 and 1 members, each fire leaves three of five, or more.",
        ),
        Wrong(
            "Three in one room, two in the other.",
            belief="M26",
            refuted_by="two-rooms",
            because="That survives a fire in the smaller room. Here the larger one burns.",
        ),
        Wrong(
            "The same number in both, so that each room can stand in for the other.",
            belief="M9",
            refuted_by="no-majority",
            because="Each room has half of the members, and half is no majority. Here it does not "
            "even take a fire: a cable fails, and neither room can elect a leader.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Say how many members may fail, which part of a cut cluster goes on, and what one more "
    "member costs.",
    exercises=(STOP_FOUR, STOP_FIVE, WHICH_PART, FAR_MEMBERS, QUORUM),
    quizzes=(SURVIVOR, FOURTH_MEMBER, TWO_ROOMS),
    statements=(
        Statement("Five members go on without any two of them.", "kill-them"),
        Statement("Four members bear no more failures than three.", "one-more-failure"),
        Statement("The largest part of a cut cluster may still be too small.", "largest-group"),
    ),
)
