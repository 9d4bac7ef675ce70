"""The exercises of chapter 3: timers and votes."""

from __future__ import annotations

from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Commands,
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
from learnetcd_lessons.checks.goals import disturbed, votes
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.checks.servers import Servers
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

NO_MEMBER = Option("no member", "not leader")
WHO_LEADS = (
    Option("S1", "S1 leads"),
    Option("S2", "S2 leads"),
    Option("S3", "S3 leads"),
    NO_MEMBER,
)

NEXT_LEADER = Predict(
    name="next_leader",
    title="Who leads?",
    task="""
Five clusters, each stopped just before something happens. Read the timers, the terms, the votes and
the logs. Which member leads at the end? The run is played after your answer.
""",
    hints=Hints(
        question="Which timer runs out first? And which votes are still free then?",
        rule="A member votes once in a term, for the first candidate whose log is not behind its "
        "own. Compare the terms of the last entries, and only if they are equal the lengths.",
        near="Go through it by hand. The member with the shortest timer stands in the next term "
        "and votes for itself. For each other member ask: is its vote of that term still free, "
        "and is the candidate's log at least as new as its own? Two of three votes win.",
    ),
    rounds=(
        Round(
            "There was no leader yet. Which member leads first?",
            WHO_LEADS,
            setup="timer S1 14; timer S2 11; timer S3 18; link S2 S3 40 40",
            then="run until leader",
        ),
        Round(
            "All three timers are equal. Which member leads when every message of term 1 has "
            "arrived?",
            WHO_LEADS,
            setup="timer S1 12; timer S2 12; timer S3 12",
            then="run 1250 ms",
        ),
        Round(
            "Two timers are equal, the third is longer. Which member leads when every message has "
            "arrived?",
            WHO_LEADS,
            setup="timer S1 19; timer S2 12; timer S3 12; link S2 S1 20 20",
            then="run 1300 ms",
        ),
        Round(
            "The leader, S1, has died. S3 was cut off when x was written. Which member leads next?",
            WHO_LEADS,
            start="elect S1; cut 12|3; put S1 x=1; settle; crash S1; heal; timer S3 10; "
            "timer S2 16",
            then="run until leader; run 100 ms",
        ),
        Round(
            "S1 has the longest log, of term 1; the others have one entry of term 2. S2, which led "
            "term 2, is down. S1 is the first to stand. Which member leads next?",
            WHO_LEADS,
            start="elect S1; cut 1|23; put S1 a; put S1 b; put S1 c; elect S2; put S2 x; settle; "
            "run 1 ms; crash S1; heal; restart S1; crash S2; timer S1 10; timer S3 15",
            then="run until leader; run 100 ms",
        ),
    ),
)

# --- make it happen -------------------------------------------------------------------------------


def all_votes_are_given_and_nobody_can_win(run: Run) -> str:
    """A split vote: three votes of one term, for three candidates."""
    if disturbed(run):
        return "All three must be alive and awake from the start to the end of the run."
    given = votes(run)
    if not given:
        return "No member has stood for election yet."
    for term, voted in given.items():
        most = max(list(voted.values()).count(candidate) for candidate in voted.values())
        if len(voted) == len(run.setup.members) and most == 1:
            return ""
        if most >= 2:  # two of three
            continue
        open_ones = sorted({*run.setup.members} - voted.keys())
        names = ", ".join(f"S{member}" for member in open_ones)
        return f"In term {term} a candidate may still win: {names} has its vote left."
    return "In each term so far two votes went to the same member: that elects it."


SPLIT_VOTE = MakeIt(
    name="split_vote",
    title="A vote without a winner",
    task="""
Make a term in which all three members have voted and no candidate has two votes. Do not crash or
pause a member. Fewer acts are better.
""",
    hints=Hints(
        question="How many candidates does it take until no vote is left for any of them?",
        rule="A candidate votes for itself. A member that has not voted gives its vote to the "
        "first candidate that asks. With two candidates one vote is left, and it decides.",
        near="All three must stand in the same term, before the first request has arrived.",
    ),
    goal=all_votes_are_given_and_nobody_can_win,
)

# --- code -----------------------------------------------------------------------------------------

GRANT_VOTE = Code(
    name="grant_vote",
    title="Give a vote, or refuse it",
    task="""
Write `grant_vote(voter, request)`: True if the voter gives its vote, else False. A member calls it
for each vote request. If the request is of a newer term, the member has already moved to that term,
and its old vote does not count any more.

The check runs a whole cluster with your function, and compares each answer with ours. The first
difference ends the run.
""",
    hints=Hints(
        question="Three things can forbid the vote. Two are about what the voter remembers, one is "
        "about the two logs. Which are they?",
        rule="Raft Figure 2, RequestVote: refuse an older term. Say yes only if votedFor is empty "
        "or this candidate, and the candidate's log is at least as up to date as the voter's. "
        "§5.4.1 says what that means: the later term of the last entry wins; with equal terms the "
        "longer log.",
        near="Python compares tuples from left to right. So make a tuple for each log, with the "
        "more important number first, and compare the two. And a candidate may ask twice, because "
        "its first request got lost.",
    ),
    part="grant_vote",
    our_code=(
        "learnetcd.core.raft.rules:GRANT_VOTE",
        "learnetcd.core.raft.rules:_is_free_to_vote",
        "learnetcd.core.raft.rules:_candidate_is_up_to_date",
    ),
)

# --- break it -------------------------------------------------------------------------------------

TWO_LEADERS = BreakIt(
    name="two_leaders",
    title="Two leaders in one term",
    task="""
A member writes its vote to its disk before it answers, and reads it when it starts. Here this rule
is off (`broken vote-memory` in the head): a member that restarts has forgotten its vote.

Make two leaders of the same term, in at most 8 acts.
""",
    hints=Hints(
        question="Two leaders of one term need four votes, and there are three members. So one "
        "member votes twice. What must happen to it in between?",
        rule="Raft Figure 2: votedFor is persistent state, updated on stable storage before "
        "responding to RPCs. Here a crash and a restart delete it.",
        near="S1 wins with the vote of S2, and S3 hears nothing of it. Then S1 is cut off, so "
        "that S2 does not follow it again. S2 crashes and restarts. S3 stands in the same term.",
    ),
    twin="vote-memory",
    breaks="election safety",
    most_acts=8,
)

# --- real servers ---------------------------------------------------------------------------------


def three_agree(servers: Servers) -> str:
    """Three servers that know each other, and that have one store."""
    if (count := len(servers.running)) != 3:  # two can't lose a member
        return f"It takes three servers; found {count}."

    def check() -> str:
        for number in range(3):
            servers.ask(number, "/v2/keys/lesson", f"{number + 1}")
            if len(servers.members(number)) != 3:
                return f"Server {number + 1} does not know three members."
        found = servers.ask(0, "/v2/keys/lesson?quorum=true")["node"]
        is_there = isinstance(found, dict) and found.get("value") == "3"
        return "" if is_there else "The first server does not have what the third one was told."

    return servers.wait(check)


THREE_MEMBERS = Commands(
    name="three_members",
    title="Three members by hand",
    task="""
Write three commands, a line each, that start a cluster of three members on this machine. The check
starts them for a moment, with free ports in place of yours, and asks them.

The flags are those of etcd: `--name`, `--data-dir`, `--listen-client-urls`,
`--advertise-client-urls`, `--listen-peer-urls`, `--initial-advertise-peer-urls`,
`--initial-cluster`.
""",
    hints=Hints(
        question="Each member must find the others before there is a leader. From which flag does "
        "it know them?",
        rule="etcd's clustering guide, static: `--initial-cluster` lists all members as NAME=URL, "
        "with commas between them, and is the same for all. The URL of a member must be its own "
        "`--initial-advertise-peer-urls`.",
        near="Give the members six ports, such as 2379 to 2384, and each a name and a data "
        "directory of its own. Only `--initial-cluster` is the same in all three lines.",
    ),
    judge=three_agree,
)

# --- quizzes --------------------------------------------------------------------------------------

WHO_IS_NEEDED = Quiz(
    name="who_is_needed",
    question="S2 stands in a cluster of three. When does it lead?",
    options=(
        Right(
            "When the vote of one other has arrived: two of three, its own included.",
            "A majority is enough; the third may be slow, cut off or dead.",
        ),
        Wrong(
            "When S1 and S3 have both answered yes.",
            belief="M19",
            refuted_by="first-leader",
            because="S2 leads before S3 has even heard of the election.",
        ),
        Wrong(
            "As soon as its timer ran out before all others.",
            belief="M7",
            refuted_by="empty-log-refused",
            because="S3 is the first to stand, and gets no vote: it lacks a committed entry. A "
            "timer decides which member asks, not which one wins.",
        ),
    ),
)

AFTER_A_RESTART = Quiz(
    name="after_a_restart",
    question="S2 voted for S1 in term 5, lost its power and starts again. S3 asks for its vote in "
    "term 5. What does S2 answer?",
    options=(
        Right("No: its vote is on its disk.", "A vote is a promise, and must survive a crash."),
        Wrong(
            "Yes, if S3's log is as new as its own: a restarted member begins again.",
            belief="M4",
            refuted_by="vote-memory",
            because="In this run S2 does that, and term 1 has two leaders.",
        ),
        Wrong(
            "Nothing, until it has heard from a leader.",
            belief="M18",
            refuted_by="vote-once",
            because="A member may answer at once. It has read its term and its vote from its disk.",
        ),
    ),
)

SPLIT = Quiz(
    name="split",
    question="All three members vote for themselves in term 7. What has happened to the cluster?",
    options=(
        Right(
            "It has lost some time: term 7 has no leader, and term 8 follows.",
            "A term without a leader is allowed; a term with two is not.",
        ),
        Wrong(
            "It has split into parts that go on independently.",
            belief="M10",
            refuted_by="split",
            because="There are no parts. The members draw new timers, and one of them wins term 2.",
        ),
        Wrong(
            "It stands still until an operator restarts a member.",
            belief="M23",
            refuted_by="split",
            because="Candidates have timers, too. When these run out, there is a new election.",
        ),
    ),
)

WHO_WAITS_AFRESH = Quiz(
    name="who_waits_afresh",
    question="S3 keeps asking for votes, with a log that is behind. What does that do to the "
    "election timer of S2, which refuses?",
    options=(
        Right(
            "Nothing: it starts again only when S2 gives a vote, or hears its leader.",
            "So S2, which could win, stands when its own timer runs out.",
        ),
        Wrong(
            "Each request starts it again.",
            belief="M11",
            refuted_by="refused-timer",
            because="If it did, S3, which can't win, would keep S2 from standing, which can.",
        ),
        Wrong(
            "It stops until S3 gives up.",
            belief="M11",
            refuted_by="refused-timer",
            because="S2's timer goes on while S3 asks, and runs out.",
        ),
    ),
)

LONGER_TIMEOUTS = Quiz(
    name="longer_timeouts",
    question="An operator sets the election timeout so short that members stand before heartbeats "
    "reach them. What is in danger?",
    options=(
        Right(
            "Only progress: leaders fall again and again.",
            "The rule that a term has one leader does not look at a clock.",
        ),
        Wrong(
            "Acknowledged writes: two leaders may commit different entries.",
            belief="M7",
            refuted_by="higher-term-deposes",
            because="A needless election replaces a leader, and does nothing else.",
        ),
        Wrong(
            "That a term gets two leaders.",
            belief="M7",
            refuted_by="vote-once",
            because="Two members stand in the same moment, and each voter still has only one vote "
            "in a term. Two leaders at the same time are possible, but in two terms: chapter 8.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Predict the next leader and its term; say what must be on a disk before a vote "
    "leaves.",
    exercises=(NEXT_LEADER, SPLIT_VOTE, GRANT_VOTE, TWO_LEADERS, THREE_MEMBERS),
    quizzes=(WHO_IS_NEEDED, AFTER_A_RESTART, SPLIT, WHO_WAITS_AFRESH, LONGER_TIMEOUTS),
    statements=(
        Statement("A term has at most one leader, whatever the timers do.", "vote-once"),
        Statement("A term without a leader costs time, never safety.", "split"),
        Statement("A member that forgets its vote can make two leaders.", "vote-memory"),
    ),
)
