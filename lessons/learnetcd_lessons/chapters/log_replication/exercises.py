"""The exercises of chapter 5: log replication."""

from learnetcd.etcd.member.request import Outcome
from learnetcd.etcd.tracing.replication import EntriesRemoved, LeaderAppended
from learnetcd.stepping.session.build_views.request_outcomes import is_read, locate_entries
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Crash
from learnetcd_lessons.chapters.log_replication.claim_checks import (
    CLAIM_FAULTS,
    check_owner_reported,
    explain_claim,
    other_claims,
)
from learnetcd_lessons.checks.client_programs.scenarios import (
    CLIENT_RULES,
    late_commit_scenarios,
    many_writes_lost_scenario,
)
from learnetcd_lessons.checks.exercise import (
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
from learnetcd_lessons.checks.goals import Setback, forbid_wipe, with_guards, writes
from learnetcd_lessons.checks.leader_calls import check_send
from learnetcd_lessons.checks.raft_calls import check_commit
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

IDLE = "elect S1; settle"
"""The start of a round whose picture must not show how far the write gets."""
RESPONSE_OPTIONS = (
    Option("it has its response", "answered c1"),
    Option("it is still waiting", "not answered c1"),
)

WHEN_ANSWERED = Predict(
    name="when_answered",
    optional=True,
    required_on="operator",
    title="When does the client get its response?",
    task="""
S1 leads a cluster of three, and a client writes `x=1`. Each question describes how far the write
gets. Does the client have its response at that point? The runs use the full edition, but your etcd
gives the same answers.
""",
    hints=Hints(
        question="Which member responds to the client, and what must it have done first?",
        rule="An entry is applied once it is committed (Raft §5.3). The member that "
        "received the request responds when it applies the entry.",
        near_solution="The leader commits when it knows of two durable replicas. A follower learns "
        "of the commit only from the leader's next message.",
    ),
    question="Does the client have its response?",
    rounds=(
        Round(
            "The client writes to S1. The entry reaches all three logs, but the followers are "
            "still syncing it.",
            RESPONSE_OPTIONS,
            setup="disk 50 50",
            start=IDLE,
            then="put S1 x=1; run 15 ms",
            why="the entry is not yet durable on a majority",
        ),
        Round(
            "The client writes to S1. All three members sync the entry, and the followers send "
            "their acknowledgments, which are still in flight.",
            RESPONSE_OPTIONS,
            start=IDLE,
            then="put S1 x=1; run 15 ms",
            why="the leader can't commit until it knows that a majority has the entry",
        ),
        Round(
            "The client writes to S1. S2's acknowledgment reaches S1, before the entry has even "
            "reached S3.",
            RESPONSE_OPTIONS,
            setup="link S1 S3 60 60",
            start=IDLE,
            then="put S1 x=1; run 25 ms",
            why="S1 and S2 are a majority, so S1 commits, applies and responds",
        ),
        Round(
            "The client writes to S3, a follower. All three members sync the entry, and the run "
            "stops as soon as S1 commits it.",
            RESPONSE_OPTIONS,
            start=IDLE,
            then="put S3 x=1; run until S1 committed 1",
            why="the client is waiting for S3, which doesn't know about the commit yet",
        ),
        Round(
            "The client writes to S3. S1 commits the entry, sends its new commit index to the "
            "followers, and crashes. Its messages still arrive, but there is no new leader yet.",
            RESPONSE_OPTIONS,
            start=IDLE,
            then="put S3 x=1; run until S1 committed 1; crash S1; run 20 ms",
            why="S3 needs only the new commit index to apply the entry and respond",
        ),
    ),
)

COMMIT_INDEXES = (
    Option("0", "not S3 committed 1"),
    Option("1", "S3 committed 1 and not S3 committed 2"),
    Option("2", "S3 committed 2 and not S3 committed 3"),
    Option("3", "S3 committed 3"),
)

WHAT_A_FOLLOWER_KNOWS = Predict(
    name="what_a_follower_knows",
    optional=True,
    title="Predict a follower's commit index",
    task="""
S1 is the leader. These runs have no no-op entry, so the first write gets index 1. What is S3's
commit index after the events described?
""",
    hints=Hints(
        question="What was the leader's commit index at the moment when it sent the message?",
        rule="A follower raises its commit index to the one in the leader's message, but not past "
        "the last entry that the message covers (Raft Figure 2).",
        near_solution="A message that carries a brand-new entry leaves before anyone has "
        "acknowledged that entry, so only a later message can report it as committed.",
    ),
    question="What is S3's commit index?",
    rounds=(
        Round(
            "A client writes x=1, and S3 receives the AppendEntries that carries it.",
            COMMIT_INDEXES,
            start=IDLE,
            then="put S1 x=1; run 15 ms",
            why="the leader's commit index was still 0 when it sent that message",
        ),
        Round(
            "S1 commits x=1, but the message that announces this to S3 is lost. Nobody writes "
            "again, and 200 ms pass.",
            COMMIT_INDEXES,
            start=IDLE,
            then="put S1 x=1; run until S1 committed 1; drop S1>S3 append; run 200 ms",
            why="every message from the leader, even a heartbeat, carries its commit index",
        ),
        Round(
            "Every member knows that x=1 is committed. Clients write y=2 and z=3 at the same "
            "moment, and S3 receives and syncs both entries.",
            COMMIT_INDEXES,
            start="elect S1; put S1 x=1; settle; run 200 ms",
            then="put S1 y=2; put S1 z=3; run 13 ms",
            why="S3 has three entries, but the leader had committed only one when it sent them",
            outcome="S3 has synced both entries, but its commit index is still 1.",
        ),
        Round(
            "S3 was partitioned while three writes were committed. The partition heals, and two "
            "seconds pass.",
            COMMIT_INDEXES,
            start="elect S1; settle; cut 12|3; put S1 x=1; put S1 y=2; put S1 z=3; run 50 ms; heal",
            then="run 2 s",
            why="the leader resends the missing entries along with its commit index",
        ),
    ),
)

# --- make it happen -------------------------------------------------------------------------------


def describe_answered_writes(run: Run) -> str:
    """Describe a run in which no write has ended without a response."""
    acknowledged = writes(run)
    if not acknowledged:
        return "No write has timed out or lost its connection yet."
    later = run.decisions[acknowledged[-1].record.answered_in :]
    if any(isinstance(decision, Crash) for decision in later):
        return Setback("The crash came too late for that write: its client already had the OK.")
    return Setback("That write got its OK. No write has timed out or lost its connection yet.")


def unanswered_writes(run: Run) -> list[ClientRecord]:
    """Return the writes, through either API, that ended without a response."""
    return [
        record
        for record in run.world.clients.values()
        if record.answer is not None
        and record.answer.outcome is Outcome.UNKNOWN
        and not is_read(record.request)
    ]


def check_applied_without_response(run: Run) -> str:
    """A running member has applied the very entry of a write that got no response."""
    unknown = unanswered_writes(run)
    if not unknown:
        return describe_answered_writes(run)
    locations = locate_entries(run.world)
    for record in unknown:
        for index, member in locations.get(record.request_id, []):
            if index <= world_queries.applied_index(run.world, member):
                return ""
    return "A write got no response, but no running member has applied its entry."


DONE_UNANSWERED = MakeIt(
    name="done_unanswered",
    optional=True,
    title="Commit a write without a response",
    task="""
Make a write take effect although its client never gets a response. The client gives up if its
member crashes, or after five seconds. In the end, a running member must have applied that write.

Make S1 the leader with `time out S1` and `sleep 1`, and write with `etcdctl put x 1`. Use
`crash S2`, `restart S2`, `partition 1|23` and `heal` as you like. These members append no no-op
entry, so a new leader commits earlier entries only along with a new write (chapter 8 explains why).
""",
    hints=Hints(
        question="What could keep an entry from committing for five seconds, without losing it?",
        rule="A leader retries AppendEntries indefinitely (Raft §5.3), whether or not the client "
        "is still waiting.",
        near_solution="Take the quorum away before the write, and bring it back after the timeout.",
    ),
    goal=check_applied_without_response,
)


def check_accepted_write_lost(run: Run) -> str:
    """A leader appended a client's write, and later removed that entry from its log."""
    appended = [write for write in run.events(LeaderAppended) if not write.event.empty]
    removed = run.events(EntriesRemoved)
    if not removed:
        return "No member has removed an entry from its log yet."
    for write in appended:
        for removal in removed:
            is_same_log = removal.member == write.member and removal.step > write.step
            if is_same_log and removal.event.first <= write.event.first <= removal.event.last:
                return ""
    return "An entry was removed, but the leader that accepted the write still has it."


ACCEPTED_LOST = MakeIt(
    name="accepted_lost",
    optional=True,
    title="Lose a write that the leader accepted",
    task="""
Have a leader append a write to its log, and then get that entry overwritten in the same member's
log. A member discards an entry when a later leader sends it a different one for the same index.

Make S1 the leader with `time out S1` and `sleep 1`. To write through a particular member, type
`etcdctl --endpoints=S1 put x 1`. You may also need `partition 1|23` and `heal`. On screen, you can
also click a member.
""",
    hints=Hints(
        question="When does a leader append an entry that no other member receives?",
        rule="A follower deletes entries that conflict with the leader's (Raft §5.3), and a "
        "deposed leader becomes a follower.",
        near_solution="Partition the leader and write to it. Elect another leader and write to "
        "that one too. Then heal the partition.",
    ),
    goal=with_guards(check_accepted_write_lost, forbid_wipe()),
)

# --- code -----------------------------------------------------------------------------------------

APPEND_ENTRIES = Code(
    name="append_entries",
    optional=True,
    shown_in="full",
    title="Implement AppendEntries",
    task="""
Write `append_entries(follower, request)`, which returns an `AppendAnswer`. For now, logs never
conflict, but messages can be late, duplicated or lost.

- Reject a request from an older term, or one that would leave a gap in the log.
- Otherwise, append the entries that the follower doesn't have yet, and remove nothing.
- Report as `match_index` the last index that this request covers. For a request without entries,
  that is its `previous_index`.
- Advance the commit index toward the leader's, but not past that `match_index`. Never lower it.

The check runs a whole cluster with your function, and stops at the first result that differs from
the reference implementation's.
""",
    hints=Hints(
        question="What should happen if the follower's log ends before `previous_index`? What if "
        "it already extends past the new entries?",
        rule="Reject an older term, or a log without an entry at `previous_index`. Append any "
        "entries not already in the log, and raise the commit index to "
        "`min(request.commit_index, match_index)` (Raft Figure 2).",
        near_solution="Keep the whole log, and add the entries whose index is greater than its "
        "length. Compute the match index from the request alone, and use both `min` and `max` for "
        "the commit index.",
    ),
    part="append_entries",
    reference_symbols=("learnetcd.etcd.raft.replication:handle_append",),
    deferred_cases=("conflicts",),
)

# --- a client program -----------------------------------------------------------------------------


ELECTED = "elect S1; put S1 unrelated=0; settle"
"""A leader serves linearizable reads only after it has committed an entry."""
V3 = "api v3"

CLAIM = ClientProgram(
    name="claim",
    optional=True,
    title="Claim a key despite timeouts",
    task=f"""
Several clients compete for a resource, and the first to write its name to the key `owner` gets it.
Write `claim(etcd, me)` for one of them. It must take the key if it is free, never overwrite or
delete it, and return True if `me` ends up as the owner and False otherwise.

    etcd.compare_and_swap("a", None, "1")   creates a key only if it doesn't exist, and
                                            returns whether it did
    etcd.get("a")                           the key's value, or None

Any number of writes may raise `OutcomeUnknownError`. Such a write may be lost, may have committed,
or may commit later. The next request then goes to another member. No read fails.

{CLIENT_RULES}
""",
    hints=Hints(
        question="You retry a write after a timeout, and the key exists. Who might own the key?",
        rule="A transaction checks its condition when it is applied, so only one can succeed. A "
        "read reflects every write that completed before it, but not one that is still pending.",
        near_solution="After any failure, read the key. If it exists, its value gives you the "
        "result. If it doesn't, start over.",
    ),
    scenarios=(
        ClientScenario("No faults", ELECTED, setup=V3),
        ClientScenario("Another client was first", f"elect S1; {other_claims('S1')}", setup=V3),
        ClientScenario(
            "The write commits, but its response is lost",
            ELECTED,
            (
                (
                    "write 1",
                    "deliver S1>S2 append; run 3 ms; crash S1; elect S2; "
                    "put S2 unrelated=1; settle",
                ),
            ),
            setup=V3,
        ),
        ClientScenario(
            "The write is lost",
            ELECTED,
            (("write 1", "cut 1|23; crash S1; elect S2; put S2 unrelated=1; settle"),),
            setup=V3,
        ),
        ClientScenario(
            "The write is lost, and another client claims the key",
            ELECTED,
            (("write 1", f"cut 1|23; crash S1; elect S2; {other_claims('S2')}"),),
            setup=V3,
        ),
        *late_commit_scenarios(ELECTED, V3),
        ClientScenario(
            "Another client tries to claim the key after your first request",
            ELECTED,
            (("request 1", f"settle; {other_claims('S1')}"),),
            setup=V3,
        ),
        many_writes_lost_scenario(ELECTED, V3),
    ),
    check_run=check_owner_reported,
    random_faults=CLAIM_FAULTS,
    explain=explain_claim,
)

# --- your etcd ------------------------------------------------------------------------------------

SEND = Method(
    name="send",
    optional_on="operator",
    number=8,
    title="Send the log",
    task="""
This `send_append` sends only the newest entry. Check it, and watch a follower fall behind for good.

Then send the peer one AppendEntries that begins at `self.next_index[peer]`, with as many entries as
there are, up to `MAX_ENTRIES`. Leave the next index as it is, and keep the first branch.
`self.log.after(index)` returns the entries that follow an index.
""",
    hints=Hints(
        question="A peer's next index is 2. Which entry is the previous one, and which follow it?",
        rule="The leader sends the entries from the peer's next index on, and names the index and "
        "the term of the entry just before them (Raft Figure 2).",
        near_solution="Compute `previous` first, from the peer's next index. Then take what the "
        "log has after it, and slice that to the limit.",
    ),
    class_name="Raft",
    function="send_append",
    check=check_send,
)

COMMIT = Method(
    name="commit",
    optional_on="operator",
    number=7,
    title="Commit on a majority",
    task="""
This `advance_commit` commits every entry at once. Check it, and watch it lose a write.

Then commit as much as a majority has, and no more, in a cluster of any size. `self.match_index`
maps each peer's name to an index, and a majority is `self.quorum` members. Never take back a
commit, and keep announcing each new one at once.
""",
    hints=Hints(
        question="Five logs reach the indexes 9, 7, 7, 4 and 2. What do three of them have?",
        rule="Advance the commit index to N if a majority of the members have the log up to N "
        "(Raft §5.3).",
        near_solution="List the match indexes and the leader's last index, from high to low. "
        "The last of the first `self.quorum` numbers is on a majority.",
    ),
    class_name="Raft",
    function="advance_commit",
    succeeds="append_entries",
    only_tests=(
        "a command is committed on every member",
        "a single member commits by itself",
        "a majority commits without the rest",
        "a new leader catches up a lagging follower",
        "a deposed leader's entries are replaced",
        "old requests and replies arrive again",
        "three of four members commit",
        "a command commits despite old heartbeats",
    ),
    check=check_commit,
)

# --- quizzes --------------------------------------------------------------------------------------

AT_A_FOLLOWER = Quiz(
    name="at_a_follower",
    optional=True,
    question="A client sends x=2 to S3, a follower, waits for the response, and then reads x from "
    "S3's own store. Nothing fails. What does it see?",
    options=(
        Right(
            "2, because S3 waited for the entry to come back from the leader.",
            why="S3 forwards the write, and responds only once it has applied the entry itself",
        ),
        Wrong(
            "2, because S3 stored the write before it told the other members.",
            belief="M20",
            refuted_by="forwarding",
            because="In a similar case, a client sends x=1 to S3, whose log stays empty until the "
            "entry arrives from the leader.",
            correction="No member applies a write before it is committed.",
        ),
        Wrong(
            "The old value, because only the leader accepts writes.",
            belief="M20",
            refuted_by="forwarding",
            because="The Raft paper does it that way, but here the write to S3 succeeds.",
            correction="A follower accepts a write too, and forwards it to the leader.",
        ),
    ),
)

TIMED_OUT = Quiz(
    name="timed_out",
    question="A client sends a request that adds 10 to a balance of 100. It times out, so the "
    "client sends it again, and gets an OK. What is the balance in the end?",
    options=(
        Right(
            "110 or 120, and the client can't tell which.",
            why="a timeout ends the client's wait, but the first request may still commit",
        ),
        Wrong(
            "110, because only one request succeeded.",
            belief="M8",
            refuted_by="paid-twice",
            because="If the first request commits too, the balance is 120. In a similar case, Ann "
            "retries a payment, and the money moves twice.",
            correction="A request can succeed although its client has stopped waiting.",
        ),
        Wrong(
            "120, because Raft never loses a write.",
            belief="M8",
            refuted_by="unknown-lost",
            because="If the first request never commits, the balance is 110. In a similar case, a "
            "write of x=1 gets no response, and its entry is overwritten.",
            correction="Raft may lose a write that it has not committed.",
        ),
    ),
)

SECOND_ROUND = Quiz(
    name="second_round",
    question="The leader commits an entry, sends the client its OK, and crashes before it can send "
    "anything else. Both followers have the entry on disk. When do they apply it?",
    options=(
        Right(
            "Not until there has been an election.",
            why="a follower learns of a commit only from the commit index in a leader's messages",
        ),
        Wrong(
            "They already have, or the client would not have its OK.",
            belief="M21",
            refuted_by="write-and-commit",
            because="In a similar case without the crash, the leader responds to its client before "
            "any follower knows of the commit.",
            correction="The OK waits for a majority's disks, not for their stores.",
        ),
        Wrong(
            "Within milliseconds, because the two of them are a majority.",
            belief="M22",
            refuted_by="write-and-commit",
            because="Followers exchange no messages with each other, so they can't count. In a "
            "similar case without the crash, they wait for the leader's commit index.",
            correction="Followers don't tell each other which entries they have.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Follow a write from proposal to commit, and handle a timeout correctly.",
    exercises=(
        WHEN_ANSWERED,
        WHAT_A_FOLLOWER_KNOWS,
        APPEND_ENTRIES,
        DONE_UNANSWERED,
        ACCEPTED_LOST,
        CLAIM,
        COMMIT,
        SEND,
    ),
    quizzes=(SECOND_ROUND, AT_A_FOLLOWER, TIMED_OUT),
    statements=(
        Statement(
            "A write is acknowledged only once a majority has it on disk.", "write-and-commit"
        ),
        Statement("A client can send a write to any member.", "forwarding"),
        Statement("A write that timed out may still have taken effect.", "unknown-committed"),
    ),
)
