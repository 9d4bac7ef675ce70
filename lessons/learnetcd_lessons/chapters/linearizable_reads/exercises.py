"""The exercises of chapter 9: linearizable and stale reads."""

from itertools import pairwise

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd_lessons.chapters.linearizable_reads.own_write_checks import (
    OWN_WRITE_FAULTS,
    applied_index,
    check_reads_own_write,
    explain_own_write,
)
from learnetcd_lessons.checks.client_programs.scenarios import CLIENT_RULES
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    ClientProgram,
    ClientScenario,
    Code,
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
    Setback,
    describe_last_read,
    leaders,
    reads,
    value_at,
    writes,
)
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------


def check_stale_read(run: Run) -> str:
    """A lagging member returns foo, although the later write of bar was already acknowledged."""
    latest = {write.value: write for write in writes(run, "x")}
    for value in ("foo", "bar"):
        if value not in latest:
            return f"No write of x={value} has been acknowledged yet."
    foo = latest["foo"]
    bar = latest["bar"]
    if foo.api != bar.api:
        return "v2 and v3 have separate stores. Use the same API for all three requests."
    if bar.record.asked_in < foo.record.answered_in:
        return "Send x=bar only after the last write of x=foo has been acknowledged."
    later = [
        read
        for read in reads(run, "x")
        if read.api == bar.api and read.record.asked_in > bar.record.asked_in
    ]
    if not later:
        return describe_stores(
            run, "Both writes are done, but no later read of x has returned a value."
        )
    old = [read for read in later if read.value == "foo"]
    if not old:
        return describe_stores(run, "Every later read returned bar.")
    stale = [read for read in old if read.record.asked_in > bar.record.answered_in]
    if not stale:
        return "The read overlapped the write of x=bar, so foo was a valid result."
    if all(applied_index(read) >= applied_index(bar) for read in stale):
        return "That member had already applied x=bar, so the read was not stale."
    return ""


def describe_stores(run: Run, missing: str) -> str:
    """Add to what is missing whether any member could return foo now."""
    values = {value_at(run, member, "x") for member in run.world.alive_ids}
    if "foo" in values:
        return f"{missing} A member still has x=foo in its own store."
    if values == {"bar"}:
        return Setback(f"{missing} All running members have already applied x=bar.")
    return Setback(f"{missing} No running member has x=foo.")


FOO_BAR_FOO = MakeIt(
    name="foo_bar_foo",
    optional=True,
    required_on="operator",
    letter="a",
    title="Produce a stale read",
    task="""
Write `x=foo` and wait for the acknowledgment. Do the same with `x=bar`. Then read x, and get `foo`.
All of Raft's rules are enabled, and the cluster has no leader yet. You may use these commands:

    time out S1        # make S1 start an election
    etcdctl put x foo  # write, and wait for the acknowledgment
    partition 1|23     # separate S1 from the others
    etcdctl --endpoints=S3 get x --consistency=s  # read from S3's own store
""",
    hints=Hints(
        question="How many members must have x=bar before it is acknowledged?",
        rule="Raft §5.3: a follower learns of a commit from the leader's next message. Until then, "
        "its store has the previous value.",
        near_solution="Between the two writes, cut one follower off from the other members, which "
        "can commit x=bar without it. Then send that follower a serializable read.",
    ),
    goal=check_stale_read,
)

# --- predict --------------------------------------------------------------------------------------

RESULTS = (
    Option("2, the current value", "c3 done x=2"),
    Option("1, a stale value", "c3 done x=1"),
    Option("a timeout", "c3 unknown"),
)
FIRST_WRITE = "elect S1; v3 put S1 x=1; settle; "
"""S1 is the leader, and every member has x=1."""

FRESH_OR_OLD = Predict(
    name="fresh_or_old",
    optional=True,
    required_on="operator",
    letter="b",
    title="Current, stale or unavailable?",
    task="""
In each cluster, clients have written `x=1` and then `x=2`, and both writes were acknowledged. A
third client now reads x. What does it get?
""",
    hints=Hints(
        question="Does the read involve one member or a majority? If one, what has it applied?",
        rule="Thesis §6.4: a linearizable read needs a leader that a majority confirms. A "
        "serializable read returns whatever the member has applied.",
        near_solution="A serializable read needs no quorum, so ask whether that member knows that "
        "x=2 is committed. A linearizable read is never stale, so ask whether it can reach a "
        "majority.",
    ),
    question="What does the read return?",
    rounds=(
        Round(
            "Nothing has failed, but messages from S1 to S3 take 80 ms. Just after x=2 is "
            "acknowledged, the client sends a serializable read to S3.",
            RESULTS,
            setup="link S1 S3 80 80",
            start=FIRST_WRITE + "run 100 ms; v3 put S1 x=2; run until answered c2",
            then="v3 get S3 x serializable; run 8 s",
            why="S1 and S2 committed x=2 without S3, which has not received it yet",
        ),
        Round(
            "S1 was partitioned from the others, which elected S2 and committed x=2. The client "
            "sends a linearizable read to S1.",
            RESULTS,
            start=FIRST_WRITE + "cut 1|23; elect S2; v3 put S2 x=2; settle",
            then="v3 get S1 x; run 8 s",
            why="S1 cannot reach a majority, so it never confirms its leadership",
        ),
        Round(
            "All members applied x=2, and then S1 and S3 crashed. The client sends a serializable "
            "read to S2.",
            RESULTS,
            start=FIRST_WRITE + "v3 put S1 x=2; settle; crash S1; crash S3",
            then="v3 get S2 x serializable; run 8 s",
            why="a serializable read needs no other member, and S2 had applied x=2",
        ),
        Round(
            "S1 and S3 crashed as before, but the read at S2 is linearizable.",
            RESULTS,
            start=FIRST_WRITE + "v3 put S1 x=2; settle; crash S1; crash S3",
            then="v3 get S2 x; run 8 s",
            why="without a majority, S2 cannot rule out a newer write, even though there is none",
        ),
        Round(
            "S3 was partitioned while x=2 was written, and the partition has just healed. The "
            "client sends a linearizable read to S3.",
            RESULTS,
            start=FIRST_WRITE + "cut 12|3; v3 put S1 x=2; settle; heal",
            then="v3 get S3 x; run 8 s",
            why="S3 gets a read index from the leader, and responds only after catching up to it",
        ),
        Round(
            "S1 acknowledged x=2 and crashed at once. S2, which has every entry, has just been "
            "elected. The client sends a serializable read to this new leader.",
            RESULTS,
            start=FIRST_WRITE + "v3 put S1 x=2; run until answered c2; crash S1; time out S2; "
            "run until S2 leads",
            then="v3 get S2 x serializable; run 8 s",
            why="S2 has x=2 in its log, but will not apply it until it knows that it is committed",
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------


def describe_leaders_knowledge(run: Run) -> str:
    """Say if the leader is in no position to miss the last write."""
    last_read = describe_last_read(run)
    acknowledged = writes(run)
    leader = world_queries.leader_of_latest_term(run.world)
    has_tried = bool(last_read) or len(leaders(run)) > 1
    if not (acknowledged and leader and has_tried):
        return last_read
    write = max(acknowledged, key=applied_index)
    if world_queries.commit_index(run.world, leader) < applied_index(write):
        return last_read
    reason = (
        f"The leader, {member_name(leader)}, already knows that {write.key}={write.value} is "
        "committed, so a linearizable read includes it."
    )
    return Setback(f"{last_read} {reason}".lstrip())


TOO_EARLY = BreakIt(
    name="too_early",
    letter="c",
    optional=True,
    title="A new leader that reads too early",
    task="""
In this cluster, a new leader serves reads without first committing an entry from its own term. It
still has a majority confirm that it leads.

Make a linearizable read miss an acknowledged write, using at most 6 commands. Waiting is free. The
cluster has no leader yet. You may use these commands:

    time out S1                   # make S1 start an election
    sleep 0.1                     # let it finish
    etcdctl put x 1               # write, and wait for the acknowledgment
    etcdctl --endpoints=S2 get x  # send S2 a linearizable read
    crash S2                      # stop a member
    restart S2                    # start it from its disk

These members don't store their commit index.
""",
    hints=Hints(
        question="How can a member have a committed entry without knowing that it is committed?",
        rule="Raft §8: a new leader has all committed entries, but at the start of its term, it "
        "may not know which ones those are.",
        near_solution="After the write, restart a follower, which keeps the entry but loses its "
        "commit index. Time it out before the next heartbeat arrives, and read from it.",
    ),
    disabled_rule="own-entry-before-read",
    invariant="fresh reads",
    max_commands=6,
    progress=describe_leaders_knowledge,
)

# --- code -----------------------------------------------------------------------------------------

SERVE_READ = Code(
    name="serve_read",
    shown_in="full",
    letter="d",
    optional=True,
    title="Implement the ReadIndex check",
    task="""
Write `serve_read(leader)`. Return True if the leader may serve a linearizable read now, and False
if the read must wait. The leader has recorded the read index and sent its heartbeats, and it calls
your function after each response.

    leader.current_term     its term
    leader.commit_term      the term of the entry at its commit index
    leader.voters           the members that count toward a majority
    leader.answered         the members that have responded, including the leader itself

`answered` can include learners, which are members without a vote (chapter 14). The check runs a
cluster on your function, and stops at the first result that differs from the reference.
""",
    hints=Hints(
        question="A leader can be unaware of a committed write for two reasons. What are they?",
        rule="Thesis §6.4: the leader waits until it has committed an entry from its current term, "
        "and until a majority has acknowledged a new round of heartbeats.",
        near_solution="Compare the two terms. Then count the members that have responded and are "
        "also voters. They must be more than half of all voters.",
    ),
    part="serve_read",
    reference_symbols=(
        "learnetcd.etcd.raft.conditions:has_committed_in_term",
        "learnetcd.etcd.raft.conditions:leadership_confirmed",
        "learnetcd.etcd.raft.reads:collect_read_facts",
    ),
)

# --- client programs ------------------------------------------------------------------------------


ETCD = "api v3; profile etcd-3.5"
S2_LAGS = "elect S1; v3 put S1 primary=rome; settle; cut 13|2; v3 put S1 primary=oslo; settle"

READ_OWN_WRITE = ClientProgram(
    name="read_own_write",
    letter="e",
    optional=True,
    number=6,
    title="Read your own writes",
    task=f"""
Write `read_own_write(etcd, me)`. It sets the existing key `primary` to `me`, reads the key back,
and returns the value that it read. That value must be yours, or one that another client wrote
later. Don't give up before you have read such a value.

A load balancer sends each request to a different member, and any of them may lag. Your write always
succeeds, but the cluster may lose its quorum right afterward, so you must use serializable reads.

    revision = etcd.put("a", "1")
    response = etcd.txn(then=[get("a", serializable=True)])     a read that reports more details
    response.revision                       the revision of the member that responded
    response.results[0].value               the key's value

`etcd.get("a", serializable=True, revision=5)` returns the value at that revision, or raises
`RequestRejectedError` if the member has not reached it. Reads fail in no other way.

{CLIENT_RULES}
""",
    hints=Hints(
        question="How can you tell whether the member that responded has applied your write?",
        rule="etcd's v3 API: every response header has the store's revision. In the response to a "
        "put, it is the revision that the put created.",
        near_solution="Save the revision after your write. Repeat the read until a response has at "
        "least that revision. Don't compare values, because someone may have overwritten yours.",
    ),
    scenarios=(
        ClientScenario(
            "No faults", "elect S1; v3 put S1 primary=rome; settle", setup=ETCD, balanced=True
        ),
        ClientScenario(
            "S2 lags behind", S2_LAGS, (("write 1", "settle"),), setup=ETCD, balanced=True
        ),
        ClientScenario(
            "The quorum is lost",
            S2_LAGS,
            (("write 1", "settle; crash S1"),),
            setup=ETCD,
            balanced=True,
        ),
        ClientScenario(
            "Another client overwrites your value",
            S2_LAGS,
            (("write 1", "settle; v3 put S1 primary=bern; settle"),),
            setup=ETCD,
            balanced=True,
        ),
        ClientScenario(
            "For a while, only the lagging member is up",
            S2_LAGS,
            (
                ("write 1", "settle; crash S1; crash S3"),
                ("request 9", "restart S1; restart S3; heal; run 5 s"),
            ),
            setup=ETCD,
            balanced=True,
        ),
        ClientScenario(
            "Only the lagging member is up for a long time",
            S2_LAGS,
            (
                ("write 1", "settle; crash S1; crash S3"),
                ("request 35", "restart S1; restart S3; heal; run 5 s"),
            ),
            setup=ETCD,
            balanced=True,
        ),
    ),
    check_run=check_reads_own_write,
    random_faults=OWN_WRITE_FAULTS,
    explain=explain_own_write,
)

READS = 6


def check_monotonic_reads(run: Run, result: object) -> str:
    """Six values, none older than the one before it, ending with the newest that was read."""
    written = [write.value for write in writes(run, "primary")]
    read = [operation.value for operation in reads(run, "primary")]
    if not isinstance(result, list) or len(result) != READS or any(v not in read for v in result):
        return f"your program returned {result!r}; expected a list of {READS} values that it read."
    for before, after in pairwise(result):
        if written.index(after) < written.index(before):
            return f"your program shows {before} and then {after}, which is older."
    if len(read) < READS:
        return f"your program made {len(read)} of the {READS} required reads."
    newest = max(read, key=written.index)
    if result[-1] != newest:
        return f"your program read {newest}, but still shows {result[-1]} at the end."
    return ""


S3_LAGS = "elect S1; put S1 primary=rome; settle; cut 12|3; put S1 primary=oslo; settle"
"""S1 and S2 have oslo, while S3 still has rome."""

READ_FORWARD = ClientProgram(
    name="read_forward",
    letter="f",
    title="Monotonic reads (v2)",
    optional=True,
    task="""
A dashboard shows the value of the v2 key `primary`. It has to keep working when etcd has no quorum,
so it uses local reads. It may lag, but it must never go back to an older value.

Write `read_forward(client, me)`. Read the key at least six times, and return a list of the six
values that the dashboard shows, in order. The last must be the newest value that you have read. A
load balancer sends each request to a different member.

    found = client.get("primary", quorum=False)     a local read
    found.value                                     the key's value, such as "rome"
    found.etcd_index                                the response's X-Etcd-Index header
""",
    hints=Hints(
        question="Two responses have different values. How can you tell which one is older?",
        rule="etcd's v2 API: X-Etcd-Index is the etcd index of the store that responded. It "
        "increases with every change, and means the same on every member.",
        near_solution="Keep the highest etcd index that you have seen. A response with a lower one "
        "comes from a lagging member, so discard it and read again.",
    ),
    scenarios=(
        ClientScenario("No faults", "elect S1; put S1 primary=rome; settle", balanced=True),
        ClientScenario("S3 lags behind", S3_LAGS, (("request 7", "heal; settle"),), balanced=True),
        ClientScenario("S3 lags, and there is no quorum", f"{S3_LAGS}; crash S2", balanced=True),
        ClientScenario(
            "For a while, only the lagging member is up",
            S3_LAGS,
            (
                ("request 2", "crash S1; crash S2"),
                ("request 9", "restart S1; restart S2; heal; run 5 s"),
            ),
            setup="profile etcd-3.3",
            balanced=True,
        ),
        ClientScenario(
            "Another client writes in the meantime",
            S3_LAGS,
            (("request 2", "put S1 primary=bern; settle"), ("request 6", "heal; run 3 s")),
            balanced=True,
        ),
    ),
    check_run=check_monotonic_reads,
)

# --- your etcd ------------------------------------------------------------------------------------

READ_INDEX = Method(
    name="read_index",
    letter="g",
    optional_on="operator",
    number=7,
    title="Confirm the leader",
    task="""
In this `read_index`, a leader simply trusts its commit index. Check it as it is, and watch it serve
a stale read. Then make the leader's branch safe, also just after an election. A read must succeed
whenever a majority is up, and write nothing. The follower's branch is already correct.

`await peers.ask(raft.peers, ConfirmLeader(peers.new_id()), count=n)` asks the others whether they
are still in our term, and returns a dict of their replies once it has `n`. It returns early, with
fewer, if the leader changes, and you must then start over. `raft.quorum` is the size of a majority
of all members. `raft.log.term_at(index)` is the term of an entry, and `raft.term` is ours. To wait
for a condition, `await self.member.stepped.wait()`, and then start over too, because you may no
longer lead.
""",
    hints=Hints(
        question="A leader's commit index can miss an acknowledged write for two reasons. What are "
        "they?",
        rule="A leader first waits until it has committed an entry from its own term. It then has "
        "a majority, itself included, confirm that it still leads (thesis §6.4).",
        near_solution="Enter the leader's branch only if the entry at the commit index is from "
        "this term; otherwise, the last branch waits. Ask for one reply less than the quorum, and "
        "return only if you have that many.",
    ),
    class_name="Reads",
    function="read_index",
)

# --- quizzes --------------------------------------------------------------------------------------


AT_THE_LEADER = Quiz(
    name="at_the_leader",
    question="A client sends its serializable reads only to the leader. A partition cuts that "
    "member off from its peers, but not from the client. What may the client's reads return?",
    background=(
        "A serializable read is etcd's name for a local read, from one member's own store.",
    ),
    options=(
        Right(
            "A value that was overwritten during the partition.",
            why="the member responds from its own store, even after the others have replaced it",
        ),
        Wrong(
            "Only the current value, because all writes go through the leader.",
            belief="M3",
            refuted_by="replaced-leader",
            because="The others elect S2 and commit a write, while S1 still serves reads.",
            correction="The majority can elect another leader, and write through that one.",
        ),
        Wrong(
            "Only an error, because the member can't reach a majority.",
            belief="",
            refuted_by="replaced-leader",
            because="A serializable read needs no other member, so S1 responds from its own store.",
            correction="A serializable read needs no other member.",
        ),
    ),
)

NOT_THERE = Quiz(
    name="not_there",
    question="Your write of x=2 times out. You then do a linearizable read of x, and get 1. What "
    "do you know about the write?",
    options=(
        Right(
            "It had not taken effect at the time of the read, but it still may.",
            why="a request that timed out can still be in flight to the leader",
        ),
        Wrong(
            "It has failed, and will never take effect.",
            belief="M8",
            refuted_by="late-write",
            because="Here the write is delayed in the network, and commits after the read.",
            correction="A timeout does not cancel a request.",
        ),
        Wrong(
            "It was committed, but the member that you read from is lagging.",
            belief="M8",
            refuted_by="late-write",
            because="A linearizable read reflects every completed write. Here x=2 is not in any "
            "log yet.",
            correction="A linearizable read waits until its member has caught up.",
        ),
    ),
)

AFTER_THE_QUESTION = Quiz(
    name="after_the_question",
    optional=True,
    question="To save a round trip, a developer lets the leader serve a linearizable read at once "
    "if a majority has responded within its last tick of 100 ms. What can go wrong?",
    background=(
        "A member measures time by counting ticks of its own clock.",
        "An election timeout lasts at least ten ticks.",
    ),
    options=(
        Right(
            "The read can miss a write that another leader has committed.",
            why="a leader can be paused for any length of time, so only responses sent after the "
            "read arrived prove that it still leads",
        ),
        Wrong(
            "Nothing, because followers wait ten ticks before they start an election.",
            belief="",
            refuted_by="lease-pause",
            because="A paused leader counts no ticks, but its followers do. In a similar case, S1 "
            "trusts its clock, and does not notice that it was paused.",
            correction="A paused leader counts no ticks, but its followers do.",
        ),
        Wrong(
            "The read can return a value too early, before every member has it.",
            belief="M19",
            refuted_by="linearizable-read",
            because="A value is committed once a majority has it. In a similar case, S3 is down, "
            "and one follower's response is enough for a linearizable read.",
            correction="A committed value may be read before every member has it.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    is_lettered=True,
    summary="Explain which reads can be stale, and what a linearizable read costs.",
    exercises=(
        FOO_BAR_FOO,
        FRESH_OR_OLD,
        TOO_EARLY,
        SERVE_READ,
        READ_FORWARD,
        READ_OWN_WRITE,
        READ_INDEX,
    ),
    quizzes=(AT_THE_LEADER, NOT_THERE, AFTER_THE_QUESTION),
    statements=(
        Statement("A serializable read can be stale, even at the leader.", "replaced-leader"),
        Statement("A linearizable read needs a majority, but no log entry.", "linearizable-read"),
        Statement(
            "A new leader serves no linearizable read until it commits an entry from its own term.",
            "read-new-leader",
        ),
    ),
)
