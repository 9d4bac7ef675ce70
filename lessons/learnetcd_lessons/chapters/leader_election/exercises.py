"""The exercises of chapter 3: leader election."""

from collections import Counter

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd_lessons.checks.candidate_calls import check_campaign, check_count_vote
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Commands,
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
from learnetcd_lessons.checks.goals import (
    DeadEnd,
    Setback,
    describe_leaders,
    has_crash_or_pause,
    leaders,
    votes,
)
from learnetcd_lessons.checks.raft_calls import check_vote
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.checks.server_state import find_wrong_client_url, find_wrong_peer_url
from learnetcd_lessons.checks.servers import Servers
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

NO_MEMBER = Option("no member", "not leader")
LEADER_OPTIONS = (
    Option("S1", "S1 leads"),
    Option("S2", "S2 leads"),
    Option("S3", "S3 leads"),
    NO_MEMBER,
)

NEXT_LEADER = Predict(
    name="next_leader",
    title="Predict the leader",
    task="""
Each of these five clusters is paused just before an election. Look at the timers, the logs and the
network delays, and predict the winner.
""",
    hints=Hints(
        question="Whose timer expires first, and which members can still vote for it?",
        rule="A member votes once per term, for the first candidate whose log is at least as up "
        "to date as its own (Raft §5.2, §5.4.1).",
        near_solution="The member with the shortest timer votes for itself. For each other member, "
        "check whether it has already voted, then compare the last entries' terms, and then the "
        "lengths. If that candidate can't get a second vote, move on to the next timer.",
    ),
    rounds=(
        Round(
            "The cluster has just started. Which member becomes the first leader?",
            LEADER_OPTIONS,
            setup="timer S1 14; timer S2 11; timer S3 18; link S2 S3 40 40",
            then="run until leader",
            why="S2 times out first, and wins before any other timer expires",
        ),
        Round(
            "All three timers are equal. Which member wins term 1?",
            LEADER_OPTIONS,
            setup="timer S1 12; timer S2 12; timer S3 12",
            then="run 1250 ms",
            why="each member votes for itself, which leaves no candidate a second vote",
            decided_by="S1 term 1 and S2 term 1 and S3 term 1 and quiet",
        ),
        Round(
            "S2 and S3 time out together. A message takes 20 ms from S2 to S1, and 10 ms on every "
            "other link. Which member wins term 1?",
            LEADER_OPTIONS,
            setup="timer S1 19; timer S2 12; timer S3 12; link S2 S1 20 20",
            then="run 1300 ms",
            why="S1 casts the deciding vote, and S3's request reaches it first",
        ),
        Round(
            "The leader, S1, has crashed. S3 missed the last write. Which member leads next?",
            LEADER_OPTIONS,
            start="elect S1; cut 12|3; put S1 x=1; settle; crash S1; heal; timer S3 10; "
            "timer S2 16",
            then="run until leader; settle",
            why="S3 asks first, but S2 rejects it for its shorter log and wins the next election",
        ),
        Round(
            "S2, the leader of term 2, has crashed. S1 has three entries from term 1, and S3 has "
            "one from term 2. S1 times out first. Which member leads next?",
            LEADER_OPTIONS,
            start="elect S1; cut 1|23; put S1 a; put S1 b; put S1 c; elect S2; put S2 x; settle; "
            "run 1 ms; crash S1; heal; restart S1; crash S2; timer S1 10; timer S3 15",
            then="run until leader; settle",
            why="a later last term beats a longer log, so S3 rejects S1, and S1 votes for S3",
        ),
    ),
)

# --- make it happen -------------------------------------------------------------------------------


def check_split_vote(run: Run) -> str:
    """In some term, every member has voted and no candidate has a majority."""
    if has_crash_or_pause(run):
        return DeadEnd("All three members must keep running: don't crash or pause one.")
    ballots = votes(run)
    members = run.setup.members
    if not ballots:
        return "No member has started an election yet."
    # Among three members, a vote is split only if each votes for a different candidate.
    if any(len({*voted.values()}) == len(members) for voted in ballots.values()):
        return ""
    term = max(ballots)
    candidate, count = Counter(ballots[term].values()).most_common(1)[0]
    if count > 1:
        return Setback(
            f"In term {term}, {member_name(candidate)} received {count} votes: a majority."
        )
    undecided = " and ".join(
        member_name(member) for member in members if member not in ballots[term]
    )
    return f"Term {term} can still have a winner, because {undecided} can still vote."


SPLIT_VOTE = MakeIt(
    name="split_vote",
    optional=True,
    required_on="operator",
    title="Cause a split vote",
    task="""
Produce a term in which all three members have voted, but no candidate has a majority. Don't crash
or pause a member. To make a member's election timer expire at once, type `time out S1`. On screen,
you can also click the member and choose "Time out now".
""",
    hints=Hints(
        question="With two candidates, what happens to the third member's vote?",
        rule="A candidate votes for itself. Any other member votes for the first eligible "
        "candidate that asks (Raft §5.2).",
        near_solution="Every member must become a candidate before the first RequestVote arrives.",
    ),
    goal=check_split_vote,
)

# --- code -----------------------------------------------------------------------------------------

GRANT_VOTE = Code(
    name="grant_vote",
    optional=True,
    shown_in="full",
    title="Implement RequestVote",
    task="""
Write `grant_vote(voter, request)`, which returns True if the voter grants its vote. Apply the two
conditions from chapter 3, and handle two special cases:

- A request from an older term is always rejected.
- A request may arrive twice. A candidate that already has this member's vote gets it again.

If the request has a newer term, the member has adopted that term and cleared its vote before your
function is called. The check runs a whole cluster with your function, and stops at the first result
that breaks these rules.
""",
    hints=Hints(
        question="There are three reasons to reject a request. Which fields does each one compare?",
        rule="Reject an older term. Otherwise, grant the vote if `voted_for` is NO_MEMBER or this "
        "candidate, and the candidate's log is at least as up to date (Raft Figure 2). The later "
        "last term is more up to date; if the terms are equal, the longer log is (§5.4.1).",
        near_solution="Python compares tuples from left to right, so build a tuple for each log "
        "with the more important number first. Equal logs are good enough.",
    ),
    part="grant_vote",
    reference_symbols=(
        "learnetcd.etcd.raft.conditions:can_vote",
        "learnetcd.etcd.raft.conditions:up_to_date",
        "learnetcd.etcd.raft.election:handle_vote_request",
    ),
)

# --- break it -------------------------------------------------------------------------------------


def describe_elections(run: Run) -> str:
    """Say who has won, and whether another member can still run in the same term."""
    elected = leaders(run)
    if not elected:
        return ""
    world = run.world
    term = max(elected)
    can_have_rival = world_queries.has_candidate(world) or any(
        world_queries.term(world, member) < term for member in world.member_ids
    )
    if can_have_rival or len(elected) > 1:
        return describe_leaders(run)
    return Setback(f"{describe_leaders(run)} Any new candidate would start a later term.")


TWO_LEADERS = BreakIt(
    name="two_leaders",
    optional=True,
    required_on="operator",
    title="Elect two leaders in one term",
    task="""
In this cluster, the rule `vote-memory` is disabled: a member that restarts forgets its vote. Use
that to elect two leaders in the same term, with at most 8 commands. Stepping and waiting don't
count. Keep the first leader away from the voter once that has restarted.

Use `time out S1`, `crash S2` and `restart S2`. `partition 1|23` separates S1 from the others, and
`sleep 0.1` lets an election end. On screen, you can also click a member.
""",
    hints=Hints(
        question="Two leaders need four votes from three members. What must happen to the member "
        "that votes twice?",
        rule="A vote must be on disk before the member responds (Raft Figure 2). Here, a crash "
        "erases it.",
        near_solution="Let S1 win with S2's vote while S3 receives nothing. Isolate S1, restart "
        "S2, and have S3 start an election for the same term.",
    ),
    disabled_rule="vote-memory",
    invariant="election safety",
    max_commands=8,
    progress=describe_elections,
)

# --- real servers ---------------------------------------------------------------------------------


def check_three_member_cluster(servers: Servers) -> str:
    """Three servers form one cluster and replicate a write."""
    if (count := len(servers.running)) != 3:
        return f"Expected three servers, found {count}."
    if mistake := find_wrong_peer_url(servers.running):
        return mistake
    if mistake := find_wrong_client_url(servers.running):
        return f"Each member must advertise its own client URL: {mistake}"

    def check() -> str:
        for number in range(3):
            servers.v3_put(number, "lesson", f"{number + 1}")
            if (size := len(servers.members(number))) != 3:
                return f"Server {number + 1} is in a cluster of {size}, not a cluster of three."
        is_replicated = servers.v3_value(0, "lesson", serializable=False) == "3"
        return "" if is_replicated else "A write to the third server did not reach the first."

    return servers.wait(check)


THREE_MEMBERS = Commands(
    name="three_members",
    optional=True,
    title="Start three members by hand",
    task="""
`learnetcd cluster` just runs `learnetcd serve` for each member. Write those three commands
yourself. The check runs them briefly, on free ports. Each member needs these flags:

- `--name` and `--data-dir`: different for each member
- `--listen-client-urls` and `--advertise-client-urls`: its URL for clients, such as
  `http://127.0.0.1:2379`
- `--listen-peer-urls` and `--initial-advertise-peer-urls`: its URL for peers, on another port
- `--initial-cluster`: all three members, as `NAME=PEER_URL,NAME=PEER_URL,NAME=PEER_URL`
""",
    hints=Hints(
        question="A candidate must know whom to ask for votes. Which flag tells it?",
        rule="In etcd's static bootstrap, `--initial-cluster` is the same for all members, and "
        "each member's URL in it must equal that member's `--initial-advertise-peer-urls`.",
        near_solution="Use six ports, such as 2379 to 2384. Only `--initial-cluster` is identical "
        "in all three commands.",
    ),
    check_servers=check_three_member_cluster,
)

# --- your etcd ------------------------------------------------------------------------------------

COUNT_VOTES = Method(
    name="count_votes",
    optional_on="operator",
    number=7,
    title="Count the votes",
    task="""
A candidate calls `count_vote` for its own vote, and then for each vote that it receives in this
term. This version declares victory at the first. Check it as it is, and watch it elect two leaders.
Then let it take office only when a majority has voted for it, and no later. The network may deliver
a vote twice.

Keep the voters' names in `self.votes`, a set that is empty when an election starts. `self.quorum`
is the size of a majority.
""",
    hints=Hints(
        question="What must a candidate remember from one call to the next?",
        rule="A candidate wins when it has votes from a majority of the members, including its own "
        "(Raft §5.2). A vote that arrives twice counts once.",
        near_solution="Add the voter to the set. Put the stub's four lines under an `if` that "
        "compares the size of that set with the quorum.",
    ),
    class_name="Raft",
    function="count_vote",
    check=check_count_vote,
)

CAMPAIGN = Method(
    name="campaign",
    optional_on="operator",
    number=8,
    title="Write the candidate",
    task="""
A member calls `start_election` when its timer runs out, also if it is a candidate already. This
version makes four mistakes. Check it as it is, and fix one failure at a time.

A candidate votes for itself, durably: `self.save(HardState(term, voted_for))`, where its own name
is `self.name`. `self.votes` must hold only this term's votes. Its request says where its log ends,
which is at `self.log.last`, with an `index` and a `term`. `self.reset_election_timer()` gives the
election time to finish, and draws a new timeout.
""",
    hints=Hints(
        question="What is left over from this member's previous election, and what could it still "
        "do in this one if a rival asked?",
        rule="To start an election, a member enters the next term, votes for itself, resets its "
        "timer, and sends each peer the index and the term of its last entry (Raft Figure 2).",
        near_solution="Change two lines: the vote that is saved, and the two numbers in the "
        "request. Add two before the loop: empty the set of votes, and reset the timer.",
    ),
    class_name="Raft",
    function="start_election",
    check=check_campaign,
)

VOTE = Method(
    name="vote",
    optional_on="operator",
    number=6,
    title="Write the voter",
    task="""
This `handle_vote_request` says yes to anyone. Check it as it is, and watch it elect two leaders.
Then fix one failure at a time, until only one candidate can win a term, and only with an up-to-date
log, even if voters restart. Always reply, and postpone your own election only for a candidate that
you support. A request can arrive twice, and a repeat must not cost a candidate your vote.

The request is always from `self.term`, and `self.voted_for` is `""` until you vote in that term.
Your log ends in `self.log.last`, which has an `index` and a `term`, and the candidate's ends at
`request.last_index`, in `request.last_term`. To store a vote durably, call
`self.save(HardState(term, voted_for))`. `self.reset_election_timer()` postpones your election.
""",
    hints=Hints(
        question="The candidate's log ends at `request.last_index`, in `request.last_term`. What "
        "must a voter know about the two logs, and what must it remember?",
        rule="Grant the vote if `voted_for` is empty or this candidate, and the candidate's log is "
        "at least as up to date: its last term is later, or it is equal and the log is at least "
        "as long (Raft §5.2, §5.4.1). Your last entry has a `term` and an `index`. To persist a "
        "vote, pass a `HardState(term, voted_for)` to `self.save`. To postpone your election, "
        "call the method `reset_election_timer`.",
        near_solution="Python compares tuples from left to right, so build (term, index) for the "
        "end of each log. Save a `HardState` as `start_election` does, but in the same term, "
        "and reset the timer. Do both only if you grant the vote.",
    ),
    class_name="Raft",
    function="handle_vote_request",
    succeeds="grant_vote",
    check=check_vote,
)

# --- quizzes --------------------------------------------------------------------------------------

WHO_IS_NEEDED = Quiz(
    name="who_is_needed",
    question="In a cluster of three, S2 times out first and starts an election. Its messages take "
    "10 ms to reach S1, and 25 ms to reach S3. A reply takes 10 ms. How soon can S2 be the leader?",
    options=(
        Right(
            "After 20 ms.",
            why="S1's vote and its own are a majority",
        ),
        Wrong(
            "After 35 ms.",
            belief="M19",
            refuted_by="first-leader",
            because="S2 becomes the leader before its request has even reached S3.",
            correction="A candidate does not wait for the remaining votes.",
        ),
        Wrong(
            "At once, because it was first.",
            belief="",
            refuted_by="first-leader",
            because="S2 times out first, but remains a candidate until S1's vote arrives.",
            correction="Being first wins nothing until another member's vote arrives.",
        ),
    ),
)


SPLIT = Quiz(
    name="split",
    optional=True,
    question="All three members vote for themselves in term 7. What is the consequence?",
    options=(
        Right(
            "The cluster loses some time, and holds another election in term 8.",
            why="a term may have no leader, and the candidates soon time out again",
        ),
        Wrong(
            "The cluster splits into parts that continue independently.",
            belief="M10",
            refuted_by="split",
            because="No member has a majority, so none can act until the next election.",
            correction="Without a majority, no member can lead or commit anything.",
        ),
        Wrong(
            "The cluster is stuck until an operator restarts a member.",
            belief="M23",
            refuted_by="split",
            because="Candidates have election timers too, and the next election has a winner.",
            correction="Each candidate's timer starts the next election by itself.",
        ),
    ),
)

WHO_WAITS_AFRESH = Quiz(
    name="who_waits_afresh",
    optional=True,
    question="S2's election timer has 300 ms left. It has voted for S1, and now rejects S3's "
    "RequestVote for the same term. If no other message arrives, when does S2 start an election?",
    options=(
        Right(
            "After those 300 ms.",
            why="within a term, only granting a vote or hearing from the leader resets the timer",
        ),
        Wrong(
            "After a full new timeout.",
            belief="M11",
            refuted_by="refused-timer",
            because="S2's timer expires on its original schedule, despite S3's request.",
            correction="Granting a vote resets the timer, but this rejection does not.",
        ),
        Wrong(
            "After S3 has given up.",
            belief="",
            refuted_by="refused-timer",
            because="S2's timer keeps running, and S2 starts its own election.",
            correction="Each member's timer runs independently of the others.",
        ),
    ),
)

LONGER_TIMEOUTS = Quiz(
    name="longer_timeouts",
    optional=True,
    question="An operator makes the election timeout so short that it often expires before a "
    "heartbeat arrives. What is at risk?",
    options=(
        Right(
            "Only availability: leaders keep getting replaced.",
            why="the voting rule, which provides safety, doesn't depend on time",
        ),
        Wrong(
            "Acknowledged writes, because two leaders may commit different entries.",
            belief="M7",
            refuted_by="higher-term-deposes",
            because="In a similar case, one follower times out too early. That replaces the "
            "leader, and does no other harm.",
            correction="Every new leader has all committed entries, whenever it is elected.",
        ),
        Wrong(
            "The guarantee of one leader per term.",
            belief="M7",
            refuted_by="split",
            because="In a similar case, all members time out at the same instant, but each still "
            "has only one vote.",
            correction="A member votes once per term, however short the term is.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Predict who wins an election, and explain why a term never has two leaders.",
    exercises=(
        NEXT_LEADER,
        SPLIT_VOTE,
        GRANT_VOTE,
        TWO_LEADERS,
        THREE_MEMBERS,
        VOTE,
        COUNT_VOTES,
        CAMPAIGN,
    ),
    quizzes=(WHO_IS_NEEDED, SPLIT, WHO_WAITS_AFRESH, LONGER_TIMEOUTS),
    statements=(
        Statement("A leader needs a majority of votes, so a term has at most one.", "first-leader"),
        Statement("A split vote costs time, but never safety.", "split"),
        Statement("A vote must be on disk before it is sent.", "vote-memory"),
    ),
)
