"""The exercises of chapter 4: quorums and fault tolerance."""

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.util.text import join_with_and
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
from learnetcd_lessons.checks.goals import forbid_wipe, with_guards
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------


def check_cluster_unavailable(run: Run) -> str:
    """No leader can commit, and no member can be elected."""
    world = run.world
    if not (world_queries.can_commit(world) or world_queries.can_elect(world)):
        return ""
    groups = [
        world_queries.reachable_voters(world, member.id)
        for member in world_queries.running_members(world)
    ]
    largest = max(groups, key=len)
    names = join_with_and(map(member_name, largest))
    size = len(world_queries.raft_of(world, largest[0]).configuration.voters)
    return f"{names} are still connected, and {len(largest)} of {size} is a majority."


QUORUM_RULE = (
    "Electing a leader and committing an entry both require a majority (Raft §5.2, §5.3). Members "
    "that are down or unreachable still count toward the total."
)

STOP_FOUR = MakeIt(
    name="stop_four",
    optional=True,
    required_on="operator",
    title="Stop a cluster of four",
    task="""
Make this four-member cluster unavailable, so that it can neither commit a write nor elect a leader.
Use commands such as `crash S1` or `partition 1|234`. On screen, you can also click members to crash
them and links to cut them.

Once you've done it, try again without crashing anything.
""",
    hints=Hints(
        question="What is the quorum of a four-member cluster?",
        rule=QUORUM_RULE,
        near_solution="The quorum is three, so leave no three running members connected to each "
        "other.",
    ),
    goal=with_guards(check_cluster_unavailable, forbid_wipe()),
)

STOP_FIVE = MakeIt(
    name="stop_five",
    optional=True,
    title="Stop a cluster of five",
    task="""
Make a five-member cluster unavailable. Is a partition into two groups enough, as it was for four
members? A partition can have more than two, as in `partition 1|2|345`.
""",
    hints=Hints(
        question="If you split five members into two groups, how small can the larger one be?",
        rule=QUORUM_RULE,
        near_solution="The quorum is three, so you need either three crashes or at least three "
        "groups.",
    ),
    goal=with_guards(check_cluster_unavailable, forbid_wipe()),
)

# --- predict --------------------------------------------------------------------------------------

WHICH_PART = Predict(
    name="which_part",
    title="Which side stays available?",
    task="""
In each of these clusters, S1 is the leader when the failure strikes. Predict which members, if any,
can commit writes afterward.
""",
    hints=Hints(
        question="How many members does the whole cluster have, and how large is each group?",
        rule=QUORUM_RULE,
        near_solution="A group needs three members, whether the cluster has four or five. A large "
        "enough group elects a leader if it has none. An uncommitted entry stays in the leader's "
        "log.",
    ),
    rounds=(
        Round(
            "Five members are partitioned into one pair and three isolated members. S1 is in the "
            "pair. Which group can commit writes?",
            (
                Option("the pair, which is the largest group and has the leader", "committed 2"),
                Option("no group", "not can commit and not committed 2"),
                Option("another group, with a new leader", "can commit and not committed 2"),
            ),
            setup="members S1 S2 S3 S4 S5",
            start="elect S1; put S1 x=1; settle; cut 12|3|4|5",
            then="put S1 x=2; run 5 s",
            why="the quorum is three, and no group has three members",
            decided_by="answered c2",
        ),
        Round(
            "Five members are partitioned into a pair and a group of three. S1 is in the pair. "
            "Which group can commit writes?",
            (
                Option("the pair, which has the leader", "committed 2"),
                Option("no group", "not can commit and not committed 2"),
                Option("the other three, with a new leader", "can commit and not committed 2"),
            ),
            setup="members S1 S2 S3 S4 S5",
            start="elect S1; put S1 x=1; settle; cut 12|345",
            then="put S1 x=2; run 5 s",
            why="three of five is a quorum, whereas S1 can reach only one follower",
        ),
        Round(
            "Four members are split evenly between two data centers, and the link between the "
            "data centers fails. Which one can commit writes?",
            (
                Option("the one with the leader", "committed 2"),
                Option("neither", "not can commit and not committed 2"),
                Option("the other one, with a new leader", "can commit and not committed 2"),
            ),
            setup="members S1 S2 S3 S4",
            start="elect S1; put S1 x=1; settle; cut 12|34",
            then="put S1 x=2; run 5 s",
            why="two of four is only half, and a quorum is more than half",
            decided_by="answered c2",
        ),
        Round(
            "Three of five members are down. A client sent x=2 to S1, which is still the leader, "
            "and gave up waiting for a response. Now one member restarts. What happens to x=2?",
            (
                Option("nothing, because the client gave up", "not S3 applied x=2"),
                Option("it is committed after all", "S3 applied x=2"),
            ),
            setup="members S1 S2 S3 S4 S5",
            start="elect S1; put S1 x=1; settle; crash S3; crash S4; crash S5; put S1 x=2; run 6 s",
            then="restart S3; run 3 s",
            why="the entry is still in the leader's log when the quorum returns",
        ),
    ),
)

IN_TIME = (
    Option("yes", "committed 1"),
    Option("no", "not committed 1"),
)

FAR_MEMBERS = Predict(
    name="far_members",
    optional=True,
    title="Predict the write latency",
    task="""
S1 is the leader. A round trip takes 20 ms to a nearby follower, and 110 ms to a distant one. A
client writes to S1. Is the write committed within 50 ms?
""",
    hints=Hints(
        question="S1 has one replica itself. How many followers must respond?",
        rule="The leader sends an entry to all followers in parallel, and commits it once a "
        "majority of the cluster has stored it (Raft §5.3).",
        near_solution="One follower must respond with three members, two with four or five, and "
        "three with six. "
        "Count the nearby followers that are running.",
    ),
    question="Is S1's write committed within 50 ms?",
    rounds=(
        Round(
            "There are three members. S2 is nearby, and S3 is distant.",
            IN_TIME,
            setup="members S1 S2 S3; link S1 S3 100 100",
            start="elect S1; settle",
            then="put S1 x=1; run 50 ms",
            why="S1 and the nearby S2 are a quorum",
        ),
        Round(
            "To be safer, the team adds a fourth member. S2 is nearby, and S3 and S4 are distant.",
            IN_TIME,
            setup="members S1 S2 S3 S4; link S1 S3 100 100; link S1 S4 100 100",
            start="elect S1; settle",
            then="put S1 x=1; run 50 ms",
            why="the quorum is now three, so every write waits for a distant follower",
        ),
        Round(
            "There are five members. S2 and S3 are nearby, and S4 and S5 are distant.",
            IN_TIME,
            setup="members S1 S2 S3 S4 S5; link S1 S4 100 100; link S1 S5 100 100",
            start="elect S1; settle",
            then="put S1 x=1; run 50 ms",
            why="S1 and the two nearby followers are a quorum",
        ),
        Round(
            "In the same five-member cluster, S3 has just crashed.",
            IN_TIME,
            setup="members S1 S2 S3 S4 S5; link S1 S4 100 100; link S1 S5 100 100",
            start="elect S1; settle; crash S3",
            then="put S1 x=1; run 50 ms",
            why="the quorum is still three, and the third replica is now a distant one",
        ),
        Round(
            "There are six members. S2 and S3 are nearby, and the other three are distant.",
            IN_TIME,
            setup="members S1 S2 S3 S4 S5 S6; link S1 S4 100 100; link S1 S5 100 100; "
            "link S1 S6 100 100",
            start="elect S1; settle",
            then="put S1 x=1; run 50 ms",
            why="three of six are not a majority, so the write waits for a distant follower",
        ),
        Round(
            "There are five members again, but both distant ones have crashed.",
            IN_TIME,
            setup="members S1 S2 S3 S4 S5; link S1 S4 100 100; link S1 S5 100 100",
            start="elect S1; settle; crash S4; crash S5",
            then="put S1 x=1; run 50 ms",
            why="the leader never waited for those two anyway",
        ),
    ),
)

# --- code -----------------------------------------------------------------------------------------

QUORUM = Code(
    name="quorum",
    optional=True,
    shown_in="full",
    title="Implement the quorum rules",
    task="""
Write three functions:

- `quorum(size)` returns the number of members that must agree in a cluster of `size`.
- `tolerance(size)` returns the number of members that may fail.
- `commit_index(match_index)` returns the highest log index that a quorum has stored. Its argument
  maps each member to the last index that it has. For `{1: 9, 2: 4, 3: 7}` the result is 7, because
  S1 and S3 both have every entry up to 7.

The check runs elections and writes with your functions, and stops at the first result that differs
from the reference implementation's.
""",
    hints=Hints(
        question="What is the smallest whole number above half of 4? And above half of 5?",
        rule="A candidate needs votes from a majority of the full cluster (Raft §5.2). An index N "
        "can be committed once a majority of the members have reached N (Figure 2).",
        near_solution="`//` rounds down. For `commit_index`, sort the indexes in descending order: "
        "if the quorum is three, then three members have reached the third value.",
    ),
    part="quorum",
    reference_symbols=(
        "learnetcd.etcd.raft.quorum:majority",
        "learnetcd.etcd.raft.quorum:tolerance",
        "learnetcd.etcd.raft.quorum:committed_index",
    ),
)

# --- quizzes --------------------------------------------------------------------------------------

SURVIVOR = Quiz(
    name="survivor",
    question="One of four members died last week, and the other three have been serving writes "
    "ever since. You now reboot a follower for a kernel update, which takes five minutes. For how "
    "long do writes fail?",
    options=(
        Right(
            "For about five minutes.",
            why="half of the members are not a majority, and those that are down still count",
        ),
        Wrong(
            "Not at all, because the leader stays up and has all the data.",
            belief="",
            refuted_by="spare",
            because="The leader needs three of the four members. In a similar case, one of two "
            "members is down, and a write waits until it returns.",
            correction="The leader needs three of the four members to commit a write.",
        ),
        Wrong(
            "Until an operator enables them again.",
            belief="",
            refuted_by="spare",
            because="Writes resume when the follower is back. In a similar case with two members, "
            "S1 commits again as soon as S2 responds.",
            correction="Writes resume by themselves when a majority is back.",
        ),
    ),
)

FOURTH_MEMBER = Quiz(
    name="fourth_member",
    optional=True,
    question="A leader and two followers are in Europe, and two more followers are in Australia. "
    "To even things out, their owner adds a sixth member in Australia. What changes?",
    options=(
        Right(
            "Every write gets slower, and the fault tolerance stays the same.",
            why="the quorum grows from three to four, so each write waits for one more member, "
            "and still only two may fail",
        ),
        Wrong(
            "Writes are as fast as before, and one more member may fail.",
            belief="M9",
            refuted_by="spare",
            because="Three of six members are not a majority. In a similar case, one of two fails, "
            "and the other can't commit.",
            correction="Europe's three members are no longer a majority.",
        ),
        Wrong(
            "Writes from Australia get faster, because three members there can commit them.",
            belief="M9",
            refuted_by="nearest-two",
            because="Every write goes through the leader in Europe. In a similar case with five "
            "members, the leader waits for two followers; with six, it would wait for three.",
            correction="Three of six can't commit, and every write goes through the leader.",
        ),
    ),
)

TWO_ROOMS = Quiz(
    name="two_rooms",
    question="You have two data centers. How should you place the members so that the cluster "
    "stays available if either one goes offline?",
    options=(
        Right(
            "No placement achieves that.",
            why="two sites can't both hold a majority, so you need a third, even if it has only "
            "one member",
        ),
        Wrong(
            "Put three members in one and two in the other.",
            belief="M26",
            refuted_by="two-rooms",
            because="That survives the loss of the smaller site, but here the larger one fails.",
            correction="If the larger site fails, two of five members are left.",
        ),
        Wrong(
            "Put the same number in each, so that either can take over.",
            belief="M9",
            refuted_by="spare",
            because="Half is not a majority. In a similar case, each site has one member.",
            correction="Half of the members are not a majority, so neither site can take over.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Work out how many members can fail, which side of a partition stays available, and "
    "what another member costs.",
    exercises=(STOP_FOUR, STOP_FIVE, WHICH_PART, FAR_MEMBERS, QUORUM),
    quizzes=(SURVIVOR, FOURTH_MEMBER, TWO_ROOMS),
    statements=(
        Statement("A five-member cluster tolerates any two failures.", "kill-them"),
        Statement("Half of the members are not a quorum, so an even size adds nothing.", "spare"),
        Statement("A write waits only for the fastest majority.", "nearest-two"),
    ),
)
