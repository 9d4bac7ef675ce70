"""The exercises of chapter 16: partial failures."""

from learnetcd.stepping.simulator.decisions import Campaign, SetTimer, Skew, Transfer
from learnetcd_lessons.chapters.partial_failures.promotion_checks import (
    BUSY_SCENARIOS,
    LONG_PAUSE_SCENARIO,
    PROMOTION_FAULTS,
    START,
    check_promoted_once,
    explain_promotion,
)
from learnetcd_lessons.checks.client_programs.scenarios import (
    CLIENT_RULES,
    first_request_lost_scenario,
    late_commit_scenarios,
    many_writes_lost_scenario,
)
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    ClientProgram,
    ClientScenario,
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
from learnetcd_lessons.checks.goals import DeadEnd, forbid_crash
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------

HIGHEST_TERM = 20


def check_terms_increased(run: Run) -> str:
    """Every member has reached a high term, through network faults alone."""
    if forbidden := forbid_crash(run):
        return forbidden
    by_learner = run.decisions[run.start_step :]
    if any(isinstance(decision, Campaign | SetTimer | Skew | Transfer) for decision in by_learner):
        return DeadEnd("You forced an election or changed a timer. Only the network may fail here.")
    terms = {member: run.world.member(member).raft.term for member in run.world.alive_ids}
    lowest = min(terms, key=terms.__getitem__)
    if terms[lowest] <= HIGHEST_TERM:
        return f"S{lowest} is in term {terms[lowest]}. All three must get above {HIGHEST_TERM}."
    return ""


TERMS_RISE = MakeIt(
    name="terms_rise",
    letter="a",
    title="Twenty elections without a crash",
    task="""
S1 is the leader of term 1. Bring all three members above term 20, using only network faults. You
may not crash or pause a member, force an election, or change a timer or a clock. You may use these
commands:

    partition 1|23  # separate S1 from S2 and S3
    cut 2>1 3>1     # drop messages in one direction only, here on two links
    heal            # repair all links
    sleep 40        # let time pass
""",
    hints=Hints(
        question="What makes a member keep starting elections, and who learns of its new terms?",
        rule="Raft §5.2: a follower that hears from no leader starts an election in a new term. "
        "§5.1: any member that sees a higher term adopts it.",
        near_solution="Stop all messages to S3, but let S3's own messages through.",
    ),
    goal=check_terms_increased,
)

# --- predict --------------------------------------------------------------------------------------

LEADER_OUTCOMES = (
    Option("S1 never steps down", "S1 leads and not S1 term 2"),
    Option("S1 steps down at some point", "S1 term 2"),
)
FIVE = "members S1 S2 S3 S4 S5"
NEEDLESS_TIMEOUT = "time out S3; run 5 s"

WHOSE_RULES = Predict(
    name="whose_rules",
    letter="b",
    title="Does the leader survive?",
    task="""
S1 is the leader of term 1 when a fault occurs. Does it step down? There are three members unless
the question says otherwise, and they use one of these profiles:

    paper       basic Raft, with etcd's election timer
    etcd-3.3    adds CheckQuorum and leader stickiness
    etcd-3.5    adds PreVote as well
""",
    hints=Hints(
        question="Which member is missing messages, and what does this profile make it do?",
        rule="Thesis §6.2: a leader that hears from no majority steps down. §9.6: with PreVote, a "
        "member increments its term only if a majority would vote for it.",
        near_solution="Stickiness applies only to vote requests. A higher term in a response to "
        "the leader still deposes it, so ask whether any member's term has risen.",
    ),
    question="Does S1 step down?",
    rounds=(
        Round(
            "Profile `paper`. S1 is completely isolated, and the fault does not end.",
            LEADER_OUTCOMES,
            start="elect S1; settle",
            then="cut 1|23; run 10 s",
            why="without CheckQuorum, a leader steps down only when it receives a higher term, and "
            "S1 never hears of its successor",
        ),
        Round(
            "Profile `etcd-3.3`, with five members. For ten seconds, S1 can reach only S2, which "
            "can reach everyone.",
            LEADER_OUTCOMES,
            setup=f"profile etcd-3.3; {FIVE}",
            start="elect S1; settle; run 900 ms",  # so that S1's check precedes the next election
            then="cut 1|345; run 10 s; heal; run 3 s",
            decided_by="not S1 leads",
            why="CheckQuorum counts only the members that respond to S1, and two of five are too "
            "few",
        ),
        Round(
            "Profile `etcd-3.3`. S3 can send but not receive, and the fault does not end.",
            LEADER_OUTCOMES,
            setup="profile etcd-3.3",
            start="elect S1; settle; cut 1>3 2>3",
            then="run 10 s",
            why="S1 and S2 are in contact, so leader stickiness makes them ignore S3's requests",
        ),
        Round(
            "Profile `etcd-3.3`. Every link works, but S3's election timer fires too early, once.",
            LEADER_OUTCOMES,
            setup="profile etcd-3.3",
            start="elect S1; settle",
            then=NEEDLESS_TIMEOUT,
            why="S1 ignores S3's vote request, but not the higher term in its response to the next "
            "heartbeat",
        ),
        Round(
            "Profile `etcd-3.5`. Every link works, but S3's election timer fires too early, once.",
            LEADER_OUTCOMES,
            setup="profile etcd-3.5",
            start="elect S1; settle",
            then=NEEDLESS_TIMEOUT,
            why="nobody supports S3's PreVote, so it is still in term 1 at the next heartbeat",
        ),
        Round(
            "Profile `etcd-3.5`, with five members. For ten seconds, S4 and S5 can reach only each "
            "other. Then they reconnect.",
            LEADER_OUTCOMES,
            setup=f"profile etcd-3.5; {FIVE}",
            start="elect S1; settle",
            then="cut 123|45; run 10 s; heal; run 5 s",
            why="S4 and S5 support each other's PreVote, but it takes three to raise a term",
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------

UNKNOWN_BUILD = BreakIt(
    name="unknown_build",
    letter="d",
    optional=True,
    title="Find the missing rule",
    task="""
These three members run a build from which one rule is missing. It passes every test in which
nothing goes wrong. Using at most 6 commands, violate any invariant in a way that a correct build
would survive. Waiting is free, and S1 is the leader. When you succeed, the check names the rule.
`etcdctl` writes only v3 keys, so use these simulator commands:

    put S1 x=1       # a v2 write, which expires if you add ttl:5
    get S2 x quorum  # a linearizable v2 read
    partition 1|23   # split the network
    heal             # repair it
    crash S2         # stop a member
    restart S2       # start it from its disk
    pause S2         # freeze a process
    resume S2        # let it continue
    skew S2 1500     # make a clock run 1.5 times as fast
    time out S2      # start an election
    run 4 s          # let time pass
""",
    hints=Hints(
        question="Apart from their logs, what is never quite the same on two members?",
        rule="A replicated state machine must be deterministic: its state may depend on the log, "
        "but not on anything local to one member (chapter 10).",
        near_solution="Write a key with a TTL. Then make one member believe that it is later than "
        "it is.",
    ),
    disabled_rule="leaders-clock",
    invariant="same content",
    max_commands=6,
    is_rule_hidden=True,
)

# --- a client program -----------------------------------------------------------------------------


RESPONSE_LOST = "deliver S1>S2 append; run 3 ms; crash S1; run until leader; settle"
REQUEST_LOST = "cut 1|23; crash S1; run until leader; settle"
OTHER_ORDER = (
    "v3 txn S2 if value(promotions)=1 and value(primary)=me then put primary=db3, put promotions=2"
    "; v3 txn S2 if value(promotions)=0 then put primary=db3, put promotions=1; settle"
)
"""Another client's promotion, which counts correctly whether or not the program's came first."""
ETCD = "profile etcd-3.5"

PROMOTE = ClientProgram(
    name="promote",
    letter="c",
    title="An idempotent transaction",
    optional=True,
    task=f"""
The key `primary` names the primary database, and `promotions` counts how often it has changed.
Both keys always exist. Write `promote(etcd, me)`, which executes order number 7: set `primary` to
`me` and add one to `promotions`, in the same revision.

Each promotion costs hours, so this order must take effect exactly once. Don't give up before it
has. In the meantime, other clients promote other databases any number of times, and write only
these two keys. You may write additional keys. Your program may be paused for any length of time.

    etcd.get("a")                                       the value, or None
    pair = etcd.txn(then=[get("a")]).results[0].pair    None, or with value and mod_revision
    etcd.txn(when=[Key("a").version == 0, Key("b").mod_revision == 3], then=[put("a", "1")])

`txn` runs the operations if all conditions hold, and its result is true if they did. Any number of
requests, including reads, may raise `OutcomeUnknownError`. A transaction that timed out may be
lost, may have committed, or may commit later.

{CLIENT_RULES}
""",
    hints=Hints(
        question="What could your transaction leave behind to prove later that it has run?",
        rule="etcd's v3 API: a transaction is atomic, so any one of its writes is evidence of all "
        "the others. Only a comparison inside the transaction is free of races.",
        near_solution="Write a third key in the same transaction, as a receipt for order 7. Make "
        "the transaction depend on the receipt being absent and the counter being unchanged. Retry "
        "until the receipt exists.",
    ),
    scenarios=(
        ClientScenario("No faults", START, setup=ETCD),
        ClientScenario(
            "Another order is executed after your first request",
            START,
            (("request 1", f"settle; {OTHER_ORDER}"),),
            setup=ETCD,
        ),
        ClientScenario(
            "Another order is executed after your second request",
            START,
            (
                (
                    "request 2",
                    "settle; v3 txn S1 if value(promotions)=0 then put primary=db3, "
                    "put promotions=1; settle",
                ),
            ),
            setup=ETCD,
        ),
        ClientScenario("The response is lost", START, (("write 1", RESPONSE_LOST),), setup=ETCD),
        ClientScenario("The request is lost", START, (("write 1", REQUEST_LOST),), setup=ETCD),
        ClientScenario(
            "The response is lost, and another order follows",
            START,
            (("write 1", f"{RESPONSE_LOST}; {OTHER_ORDER}"),),
            setup=ETCD,
        ),
        *late_commit_scenarios(START, ETCD),
        first_request_lost_scenario(START, ETCD),
        many_writes_lost_scenario(START, ETCD),
        ClientScenario(
            "The request is lost, and another order follows",
            START,
            (("write 1", f"{REQUEST_LOST}; {OTHER_ORDER}"),),
            setup=ETCD,
        ),
        LONG_PAUSE_SCENARIO,
        *BUSY_SCENARIOS,
    ),
    check_run=check_promoted_once,
    random_faults=PROMOTION_FAULTS,
    explain=explain_promotion,
)

# --- quizzes --------------------------------------------------------------------------------------

DEAD_OR_DEAF = Quiz(
    name="dead_or_deaf",
    question="Two three-member clusters run basic Raft. In the first, the leader crashes. In the "
    "second, the leader's messages arrive, but it receives nothing. Which is better off?",
    background=("In basic Raft, a leader steps down only when it sees a higher term.",),
    options=(
        Right(
            "The first. It soon has a new leader, whereas the second never does.",
            why="followers start an election only when the heartbeats stop",
        ),
        Wrong(
            "The second, because all of its members are running.",
            belief="M35",
            refuted_by="deaf-leader",
            because="In the second cluster, no write is ever committed, and no member starts an "
            "election.",
            correction="A leader that receives no acknowledgments commits nothing.",
        ),
        Wrong(
            "Neither. In both, the two followers are a majority and continue without the leader.",
            belief="M35",
            refuted_by="deaf-leader",
            because="In the second cluster, the followers keep receiving heartbeats, so they never "
            "try.",
            correction="In the second, the heartbeats prevent an election.",
        ),
    ),
)

WAIT_LONGER = Quiz(
    name="wait_longer",
    question="A follower that can't receive keeps starting elections. An engineer makes every "
    "election timeout ten times as long. What is the result?",
    options=(
        Right(
            "The disruptions are rarer, and recovery from a real crash takes ten times as long.",
            why="no heartbeat ever reaches that follower, however long it waits",
        ),
        Wrong(
            "The disruptions stop, because the follower now waits long enough for the leader.",
            belief="",
            refuted_by="one-way-cut",
            because="The heartbeats to that follower are lost, not late, so its timer eventually "
            "fires.",
            correction="The heartbeats to that follower are lost, not late.",
        ),
        Wrong(
            "Safety is at risk, because members with wrong timeouts can commit different entries.",
            belief="M7",
            refuted_by="fast-clock",
            because="In a similar case, one member's clock runs twenty times too fast, and every "
            "invariant still holds.",
            correction="Raft's safety does not depend on timing.",
        ),
    ),
)

BEHIND_THE_CUT = Quiz(
    name="behind_the_cut",
    question="S1 is the leader, with PreVote and CheckQuorum enabled. S1 and S3 can't reach each "
    "other, but S2 can reach both. A client sends a write to S3. What happens?",
    options=(
        Right(
            "It times out, because no leader receives it.",
            why="a follower can forward a write only directly to the leader",
        ),
        Wrong(
            "It commits, because S2 passes it on to S1.",
            belief="",
            refuted_by="ask-another",
            because="Members never relay messages for each other, so the write at S3 times out.",
            correction="S3 sends a write only to a leader that it knows, never to a follower.",
        ),
        Wrong(
            "It commits, because S3 and S2 are a majority.",
            belief="M35",
            refuted_by="ask-another",
            because="Only the leader can commit. The write sent to S2 succeeds, but S3's does not.",
            correction="Only a leader commits, and S2 won't vote for S3 while it hears S1.",
        ),
    ),
)


CHAPTER = read_chapter(
    __name__,
    is_lettered=True,
    summary="Explain how partial failures stall Raft, and how CheckQuorum and PreVote help.",
    exercises=(TERMS_RISE, WHOSE_RULES, UNKNOWN_BUILD, PROMOTE),
    quizzes=(DEAD_OR_DEAF, WAIT_LONGER, BEHIND_THE_CUT),
    statements=(
        Statement(
            "Without CheckQuorum, a leader that can't receive is worse than a crashed one.",
            "deaf-leader",
        ),
        Statement(
            "With PreVote, a member that can't win an election does not disrupt the others.",
            "one-way-cut-pre-vote",
        ),
        Statement("Clock skew can hurt Raft's availability, but not its safety.", "fast-clock"),
    ),
)
