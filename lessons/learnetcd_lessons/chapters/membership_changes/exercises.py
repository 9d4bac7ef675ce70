"""The exercises of chapter 14: membership changes."""

from itertools import pairwise

from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Commands,
    Hints,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.checks.goals import describe_leaders
from learnetcd_lessons.checks.server_commands import serve_command
from learnetcd_lessons.checks.server_state import configurations, find_wrong_peer_url, longest_log
from learnetcd_lessons.checks.servers import Servers
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------


def write_outcome_options(request: int) -> tuple[Option, Option]:
    """Return the two outcomes of a write. `request` is its number among the run's requests."""
    return (
        Option("it is acknowledged", f"c{request} done"),
        Option("it times out", f"not c{request} done"),
    )


FIVE = "members S1 S2 S3 S4 S5"
WRITE = "v3 put S1 x=1; run 8 s"

STILL_WRITING = Predict(
    name="still_writing",
    title="Is the cluster still available?",
    task="""
S1 is the leader, and etcd's safety check for membership changes is off. An operator requests the
changes described, one after the other. A client then sends a write to S1. What happens to it?
""",
    hints=Hints(
        question="Could each change be committed? And how many voters are running afterward?",
        rule="Thesis §4.1: a membership change is a log entry, and needs a majority like any "
        "other. Every voter counts, whether or not it is running.",
        near_solution="After each change, write down the number of voters and the number that are "
        "running. The next entry needs more than half of the voters. A learner is not a voter.",
    ),
    question="What happens to a write at S1?",
    rounds=(
        Round(
            "There are five members, and S4 and S5 are down. S6 is added, but has not been "
            "started.",
            write_outcome_options(2),
            setup=FIVE,
            start="elect S1; crash S4; crash S5",
            then=f"change S1 +S6; settle; {WRITE}",
            why="six voters have a quorum of four, and only three are running",
            decided_by="answered c2",
        ),
        Round(
            "As before, but S5 is removed before S6 is added. S4 is still a member.",
            write_outcome_options(3),
            setup=FIVE,
            start="elect S1; crash S4; crash S5",
            then=f"change S1 -S5; settle; change S1 +S6; settle; {WRITE}",
            why="three are a majority of four members, and also of five",
        ),
        Round(
            "All three members are running. S4 is added, and then S5. Neither has been started.",
            write_outcome_options(3),
            start="elect S1",
            then=f"change S1 +S4; settle; change S1 +S5; settle; {WRITE}",
            why="three are a majority of four members, and also of five",
        ),
        Round(
            "There are two members, and S2 is down. The operator tries to remove S2.",
            write_outcome_options(2),
            setup="members S1 S2",
            start="elect S1; crash S2",
            then=f"change S1 -S2; settle; {WRITE}",
            why="the removal itself needs both members, so it never commits",
            decided_by="answered c2",
        ),
        Round(
            "There are three members, and S3 is down. S4 is added as a learner, but has not been "
            "started.",
            write_outcome_options(2),
            start="elect S1; crash S3",
            then=f"change S1 +S4 learner; settle; {WRITE}",
            why="a learner does not count, so the quorum is still two of three",
        ),
        Round(
            "There are five members, and S4 and S5 are down. Both are removed. Then S3 crashes.",
            write_outcome_options(3),
            setup=FIVE,
            start="elect S1; crash S4; crash S5",
            then=f"change S1 -S4; settle; change S1 -S5; settle; crash S3; {WRITE}",
            why="removing the failed members lowered the quorum to two",
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------

TWO_LEADERS = BreakIt(
    name="two_leaders",
    known_as="two_leaders_again",
    optional_on="operator",
    title="Two leaders in one term",
    task="""
In this cluster, a leader accepts a membership change while another is in progress. S1 leads S1, S2
and S3, and the log is empty. S4 and S5 are running, and waiting to be added.

Make two members win the same term, using at most 8 commands. Waiting is free.

You have to act while a change is still in progress, and etcdctl's `member add` waits until it
is complete. So in this exercise, you write a *scene* of your own, with one command
on each line. Use these commands:

    change S1 +S4             # ask S1 to add S4
    run until S1 committed 1  # wait until S1 has committed entry 1
    run until S4 applied 1    # wait until S4 has applied it
    partition 145|23          # split the network, replacing any earlier cut
    cut 2|145 1>3             # separate S2 from 145, and drop all from S1 to S3
    time out S3               # make S3 start an election
    settle                    # wait until all messages have been handled
""",
    hints=Hints(
        question="Which majority of three and which majority of five have no member in common?",
        rule="Thesis §4.1: if several servers are added at once, the old and new configurations "
        "can have disjoint majorities. In etcd, a member uses the changes that it has applied.",
        near_solution="S1 needs S3's acknowledgments to commit the changes, but S3 must not learn "
        "that they are committed. Once S4 has applied both, split the cluster, and hold an "
        "election on each side.",
    ),
    disabled_rule="one-change",
    invariant="election safety",
    max_commands=8,
    progress=describe_leaders,
)

# --- code -----------------------------------------------------------------------------------------

START_CHANGE = Code(
    name="start_change",
    shown_in="full",
    title="Allow one change at a time",
    optional=True,
    task="""
Write `start_change(leader)`, which returns whether the leader may append a membership change now.

    leader.last_change      the index of the last entry that may be a membership change
    leader.applied_index    the index of the last entry that the leader has applied
    leader.is_joint         whether the cluster is in a joint configuration
    leader.leaves_joint     whether the requested change is to leave a joint configuration

While the cluster is in a joint configuration, the only change allowed is to leave it. At any other
time, that change is invalid.
""",
    hints=Hints(
        question="Which two numbers tell you whether the previous change is complete?",
        rule="Thesis §4.1: a leader does not start a change until the previous one is complete. In "
        "etcd, that means applied.",
        near_solution="The last change is complete if its index is at most the applied index. In "
        "addition, `is_joint` and `leaves_joint` must be both true or both false.",
    ),
    part="start_change",
    reference_symbols=(
        "learnetcd.etcd.raft.conditions:no_change_pending",
        "learnetcd.etcd.raft.conditions:respects_joint",
        "learnetcd.etcd.raft.conditions:may_leave_joint",
        "learnetcd.etcd.raft.membership:check_change",
    ),
)

# --- real servers ---------------------------------------------------------------------------------


ONE_FAILED = f"""
{serve_command(1)}
{serve_command(2)}
{serve_command(3)}
etcdctl put lesson kept
stop m3
rm -r m3.etcd
"""


def voter_counts(servers: Servers) -> list[int]:
    """The number of voters after each membership change in the longest log of m1 and m2."""
    log = longest_log([server for server in servers.running if server.name in ("m1", "m2")])
    return [len(configuration.voters) for configuration in configurations(log)]


def check_member_replaced_safely(servers: Servers) -> str:
    """m3 was removed, and a new member votes in its place."""
    if not {"m1", "m2"} <= {server.name for server in servers.running}:
        return "Keep m1 and m2 running."
    counts = voter_counts(servers)
    if not any(after < before for before, after in pairwise(counts)):
        return "m3 was never removed. A member that has lost its disk must not keep its ID."
    if mistake := find_wrong_peer_url(servers.running):
        return mistake

    def check() -> str:
        if (count := len(servers.members())) != 3:
            return f"Expected 3 members at the end, but found {count}."
        if len(servers.running) == 2:
            return "The new member was added, but never started."
        if len(servers.running) != 3:
            return f"Expected 3 running servers at the end, but found {len(servers.running)}."
        if counts[-1] != 3:
            return "The new member is still a learner. Promote it."
        for number, server in enumerate(servers.running):
            # The read raises until the member has caught up.
            if servers.v3_value(number, "lesson", serializable=False) is None:
                return f"{server.name} has started a cluster of its own, instead of joining."
        return ""

    mistake = servers.wait(check)
    state = servers.running[-1].flags.get("initial-cluster-state")
    if "different cluster" in mistake and (state is None or state.value != "existing"):
        return (
            f"Without `--initial-cluster-state existing`, {servers.running[-1].name} starts a "
            "different cluster instead of joining this one."
        )
    return mistake


REPLACE = Commands(
    name="replace",
    title="Replace a failed member",
    task="""
In a cluster of m1, m2 and m3, the machine of m3 has been destroyed. Write the commands that replace
it with a new voting member, m4. The quorum must never be larger than the number of running members.
The servers use `--strict-reconfig-check=false`, so they won't stop you from making a mistake.

    m1    peer URL http://127.0.0.1:2380
    m2    peer URL http://127.0.0.1:2382
    m4    peer URL http://127.0.0.1:2386

The stub has most of the command that starts m4. You can also use these, in the right order.
`$m3` stands for the ID of the member named m3.

    etcdctl member add m4 --peer-urls=http://127.0.0.1:2386
    etcdctl member remove $m3

If you add m4 with `--learner`, promote it with `etcdctl member promote $m4` once it is running.
""",
    hints=Hints(
        question="What is the quorum after you add a fourth member? And after you remove m3?",
        rule="etcd's runtime reconfiguration guide: remove the failed member, and then add the new "
        "one. Start it with `--initial-cluster-state existing` and the current member list.",
        near_solution="Remove m3, add m4 as a learner, start it, and promote it. Its "
        "`--initial-cluster` lists m1, m2 and m4.",
    ),
    check_servers=check_member_replaced_safely,
    before=ONE_FAILED,
    must_keep_quorum=True,
)

# --- quizzes --------------------------------------------------------------------------------------

TWO_NEW_ONES = Quiz(
    name="two_new_ones",
    question="A cluster has the members S1, S2 and S3, and a tool replaces S3 with S4 in a single "
    "change. All four machines are running. Is that safe?",
    options=(
        Right(
            "No. Two pairs of members could commit different entries.",
            why="S1 and S3 are a majority of the old members, and S2 and S4 of the new ones",
        ),
        Wrong(
            "Yes, because a quorum is two members, both before and after.",
            belief="M14",
            refuted_by="two-membership-changes",
            because="What matters is whether two quorums must share a member. In a similar case, "
            "two members are added at once, and an old and a new majority both commit.",
            correction="An old quorum and a new one need not share a member.",
        ),
        Wrong(
            "Yes, because S1 and S2 are a majority, both before and after.",
            belief="M14",
            refuted_by="two-membership-changes",
            because="Nothing keeps S1 and S2 together. In a similar case, two members are added at "
            "once, and a partition puts S1 and S2 into different majorities.",
            correction="Every two majorities must overlap, not only some of them.",
        ),
    ),
)

THE_SECOND_MEMBER = Quiz(
    name="the_second_member",
    question="One of three members is down, and etcd's safety check is off. You add a fourth, "
    "which you plan to start tomorrow, and the change commits. What happens to writes tonight?",
    background=(
        "With one of three members down, etcd normally refuses to add another. This safety check "
        "can be turned off.",
    ),
    options=(
        Right(
            "They time out at both running members.",
            why="the quorum is three as soon as the change is applied, and only two members are "
            "running",
        ),
        Wrong(
            "They succeed at both running members.",
            belief="M36",
            refuted_by="dead-member-counts",
            because="Both running members store the write, but it can't commit until the fourth "
            "has started.",
            correction="A voter counts toward the cluster's size before it has ever run.",
        ),
        Wrong(
            "They succeed only at the leader.",
            belief="",
            refuted_by="dead-member-counts",
            because="The leader has the write in its log, but can't commit it with two copies out "
            "of four.",
            correction="The leader can't commit with two copies out of four.",
        ),
    ),
)

A_LEARNER_HELPS = Quiz(
    name="a_learner_helps",
    optional=True,
    question="A cluster has two voters and a learner that has every entry. One voter fails. What "
    "does it take to commit writes again?",
    options=(
        Right(
            "The failed voter has to come back.",
            why="a learner does not count, and promoting it would itself need a quorum",
        ),
        Wrong(
            "Nothing, because two of three members store each entry.",
            belief="M2",
            refuted_by="learner",
            because="The leader knows that the learner has the entry, but may not count that copy.",
            correction="Only the voters' copies count toward a commit.",
        ),
        Wrong(
            "The learner has to be promoted in its place.",
            belief="",
            refuted_by="learner",
            because="The failed voter still counts, so nothing commits, not even a promotion.",
            correction="A promotion is a log entry, which needs both voters.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Add, promote and replace members without losing safety or the quorum.",
    exercises=(TWO_LEADERS, START_CHANGE, STILL_WRITING, REPLACE),
    quizzes=(TWO_NEW_ONES, THE_SECOND_MEMBER, A_LEARNER_HELPS),
    statements=(
        Statement("A new voter counts toward the quorum before it is running.", "grow-from-one"),
        Statement("Remove a failed member before you add its replacement.", "replace-member"),
        Statement(
            "Members change one at a time, so that majorities overlap.", "two-membership-changes"
        ),
    ),
)
