"""The exercises of chapter 8: Raft's safety rules."""

from learnetcd.etcd.tracing.replication import CommitHeldBack, EntriesRemoved
from learnetcd_lessons.checks.exercise import (
    BreakIt,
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
from learnetcd_lessons.checks.goals import describe_agreement, forbid_wipe, with_guards
from learnetcd_lessons.checks.raft_calls import check_commit
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

ENTRY_OUTCOMES = (
    Option("it survives and is applied", "S2 applied x=1"),
    Option("it is overwritten", "not S2 applied x=1"),
)

FIGURE_8 = (
    "elect S1; cut 1|23; put S1 x=1; elect S3; cut 1|2|3; put S3 y=2; cut 12|3; "
    "run until S1 term 2; time out S1; run until S1 leads; settle; "
)
"""S1 leads term 3. S1 and S2 have x=1 from term 1, and S3 has y=2 from term 2."""

SAFE_ENTRIES = Predict(
    name="safe_entries",
    title="Which entries survive?",
    task="""
In each of these clusters, a client has sent `x=1`, and a change of leader is about to happen.
Predict what becomes of that entry. The runs use the full edition, without no-ops, but from such
logs your etcd gives the same answers.
""",
    hints=Hints(
        question="Can the first candidate win, and does it have x=1?",
        rule="A voter rejects a candidate whose log is less up to date than its own, comparing "
        "first the term of the last entry and then the length (Raft §5.4.1).",
        near_solution="Write down each member's last entry as (term, index). A candidate wins if "
        "one other reachable member's pair is no greater than its own. The winner's log prevails.",
    ),
    question="What becomes of x=1?",
    rounds=(
        Round(
            "S1 replicated x=1 to S2 in term 1, and then crashed. S3, which lacks the entry, times "
            "out first.",
            ENTRY_OUTCOMES,
            start="elect S1; cut 12|3; put S1 x=1; run until S1 committed 1; crash S1; heal",
            then="time out S3; run 5 s; put S2 z=3; settle",
            why="S3 needs S2's vote, and S2 rejects a log that is less up to date",
        ),
        Round(
            "S1 leads term 3, and has copied x=1, from term 1, to S2, whose log ends there. S3 has "
            "an entry from term 2, and still believes that it leads. Next, S1 is partitioned. S3 "
            "hears of term 3 from S2, steps down, and then times out.",
            ENTRY_OUTCOMES,
            start=FIGURE_8,
            then="cut 1|23; run until S3 term 3; time out S3; settle",
            why="S3's last term, 2, beats S2's last term, 1, so S3 wins",
        ),
        Round(
            "The same, except that S1 first replicates a new write, z=3, to S2. Then S1 is "
            "partitioned. S3 steps down and times out, and after that, S2 times out.",
            ENTRY_OUTCOMES,
            start=FIGURE_8,
            then="put S1 z=3; settle; cut 1|23; run until S3 term 3; time out S3; settle; "
            "time out S2; settle",
            decided_by="S3 applied x=1",
            why="S2's log now ends in term 3, so S3 can no longer win",
        ),
        Round(
            "Only S1 has x=1, and the other logs are empty. S1 crashed, but it has restarted and "
            "times out first.",
            ENTRY_OUTCOMES,
            start="elect S1; cut 1|23; put S1 x=1; run 20 ms; crash S1; heal; restart S1",
            then="time out S1; run until S1 leads; put S1 z=3; settle",
            why="S1 wins, and its next write commits the earlier entry along with it",
        ),
        Round(
            "Again, only S1 has x=1, and it has crashed. This time we make S2 time out first. "
            "It accepts a write before S1 restarts.",
            ENTRY_OUTCOMES,
            start="elect S1; cut 1|23; put S1 x=1; run 20 ms; crash S1; heal",
            then="time out S2; run until S2 leads; put S2 z=3; settle; restart S1; run 1 s",
            why="S2 wins with S3's vote, and its entry replaces S1's",
            decided_by="S1 applied z=3",
        ),
    ),
)

INVARIANTS = (
    Option("Election Safety", "violated election safety"),
    Option("Log Matching", "violated log matching"),
    Option("Leader Completeness", "violated leader completeness"),
    Option(
        "none of these yet, but a member loses an entry that it acknowledged",
        "violated durable log or violated committed is durable",
    ),
)

WHAT_BREAKS = Predict(
    name="what_breaks",
    optional=True,
    title="Match each rule to its invariant",
    task="""
Each run disables one rule from chapters 3 to 8, and then exploits the gap. Which of these
invariants is violated?
""",
    hints=Hints(
        question="Which step of this chapter's argument relies on the disabled rule?",
        rule="Election Safety needs one vote per term (Raft §5.2), and Log Matching needs the "
        "consistency check (§5.3). Leader Completeness needs both the log comparison and the "
        "current-term rule (§5.4).",
        near_solution="Two of the runs elect a leader that lacks a committed entry. One run has no "
        "election at all, and its logs never conflict.",
    ),
    question="Which invariant is violated?",
    rounds=(
        Round(
            "`one-vote` is disabled: a member votes for every candidate that asks.",
            INVARIANTS,
            setup="broken one-vote; timer S1 12; timer S2 12; timer S3 19; link S2 S3 20 20",
            then="run until violated election safety",
            why="two candidates can collect a majority in the same term",
        ),
        Round(
            "`up-to-date` is disabled: a member votes without comparing logs.",
            INVARIANTS,
            setup="broken up-to-date",
            start="elect S1; cut 12|3; put S1 x=1; settle; crash S1; heal",
            then="time out S3; run 50 ms",
            why="a candidate that lacks a committed entry can now win",
        ),
        Round(
            "`previous-entry` is disabled: a follower skips the consistency check.",
            INVARIANTS,
            setup="broken previous-entry",
            start="elect S1; put S1 a; settle; cut 1|23; put S1 b; elect S2; put S2 c; settle; "
            "elect S3; crash S1; heal; restart S1",
            then="put S3 d; run until violation",
            why="a follower appends the leader's entry after one that the leader doesn't have",
        ),
        Round(
            "`truncate-on-conflict` is disabled: every AppendEntries replaces the tail of the log. "
            "A late duplicate now arrives.",
            INVARIANTS,
            setup="broken truncate-on-conflict",
            start="elect S1; crash S3; put S1 a; duplicate S1>S2 append; hold S1>S2 append; "
            "deliver S1>S2 append; put S1 b; deliver S1>S2 append; deliver S2>S1 append reply; "
            "deliver S2>S1 append reply",
            then="release S1>S2 append; deliver S1>S2 append",
            why="the follower discards a committed entry, but the leader still has it",
        ),
        Round(
            "`own-term` is disabled: a leader commits any entry that a majority has. The run "
            "follows the paper's Figure 8.",
            INVARIANTS,
            setup="broken own-term",
            start=FIGURE_8,
            then="cut 1|23; run until S3 term 3; time out S3; run until S3 leads",
            why="S3 is elected although it lacks the entry that S1 committed",
        ),
    ),
)

# --- make it happen -------------------------------------------------------------------------------


def check_majority_entry_overwritten(run: Run) -> str:
    """A majority had an uncommitted entry, and one of those members later removed it."""
    held_commits = run.events(CommitHeldBack)
    if not held_commits:
        return "No leader has replicated an entry from an earlier term to a majority yet."
    for held_commit in held_commits:
        holders = held_commit.event.verdict.facts.copies
        for removal in run.events(EntriesRemoved):
            covers_it = removal.event.first <= held_commit.event.index <= removal.event.last
            if removal.step > held_commit.step and removal.member in holders and covers_it:
                return ""
    index = held_commits[0].event.index
    return f"Entry {index} reached a majority without committing, but it has not been overwritten."


OVERWRITTEN = MakeIt(
    name="overwritten",
    optional=True,
    title="Overwrite an entry that a majority has",
    task="""
With all rules enabled, get an entry onto the disks of two of the three members without committing
it. Then have another leader overwrite it.

A deposed leader must hear of the newer term before it can win an election, so wait before you time
it out. On screen, you can click a member to time it out or to write to it. These are the commands:

    time out S1     # make S1 start an election
    sleep 0.3       # let messages arrive, but no election timer expire
    partition 1|23  # separate S1 from the others
    etcdctl --endpoints=S1 put x 1 --command-timeout=50ms  # write, and move on
""",
    hints=Hints(
        question="When does a leader leave an entry uncommitted, although a majority has it?",
        rule="A leader never commits an entry from an earlier term by counting replicas (Raft "
        "§5.4.2). A member with a conflicting entry from a term in between can still win.",
        near_solution="S1 appends in term 1 while partitioned, and S3 does the same in term 2. S1 "
        "wins term 3 and replicates its entry to S2. Then S3 wins again.",
    ),
    goal=with_guards(check_majority_entry_overwritten, forbid_wipe()),
)

# --- code -----------------------------------------------------------------------------------------

ADVANCE_COMMIT = Code(
    name="advance_commit",
    known_as="full_commit",
    optional=True,
    shown_in="full",
    title="Implement the commit rule",
    task="""
Write `advance_commit(leader)`, which returns the leader's new commit index. That is the highest
index that a majority has stored, provided that the entry there is from the leader's current term.
Otherwise the commit index stays as it is, and it never decreases.

The check runs a whole cluster with your function, and stops at the first result that differs from
the reference implementation's.
""",
    hints=Hints(
        question="Which of the values in `match_index` has a majority reached?",
        rule="Advance the commit index to N if a majority of the match indexes are at least N, and "
        "entry N is from the current term (Raft Figure 2).",
        near_solution="Sort the match indexes in descending order, take the one at the quorum's "
        "position, and check that entry's term. Log indexes start at 1, and a match index can be "
        "0.",
    ),
    part="advance_commit",
    reference_symbols=(
        "learnetcd.etcd.raft.replication:advance_commit",
        "learnetcd.etcd.raft.conditions:from_current_term",
    ),
)

# --- break it -------------------------------------------------------------------------------------

FIGURE_EIGHT = BreakIt(
    name="figure_eight",
    optional=True,
    title="Reproduce the paper's Figure 8",
    task="""
In this cluster, the rule `own-term` is disabled: a leader commits any entry that a majority has.
Violate State Machine Safety, so that two members apply different entries at the same index, with at
most 12 commands, not counting waits.

You need the same commands as in "Overwrite an entry that a majority has": `time out S1`,
`sleep 0.3`, `partition 1|23` and `etcdctl --endpoints=S1 put x 1 --command-timeout=50ms`.
""",
    hints=Hints(
        question="Earlier, you overwrote an entry that a majority had. What would S1 have "
        "done with that entry without the rule?",
        rule="Without the restriction of Raft §5.4.2, S1 commits and applies its old entry in "
        "term 3, as soon as S2 acknowledges it.",
        near_solution="Overwrite the entry as before, and make sure that S3 commits its own "
        "entry after it wins.",
    ),
    disabled_rule="own-term",
    invariant="state machine safety",
    max_commands=12,
    progress=describe_agreement,
)

# --- your etcd ------------------------------------------------------------------------------------

SAFE_COMMIT = Method(
    name="safe_commit",
    number=6,
    title="Complete the commit rule",
    task="""
Here is chapter 5's `advance_commit`; paste in your own if you like. This time, the check runs all
of its tests. Watch it find the paper's Figure 8, and then commit only what no later leader can
overwrite. You lead `self.term`, and `self.log.term_at(index)` is the term of an entry.
""",
    hints=Hints(
        question="In the failing run, which term is the leader in, and which is its entry from?",
        rule="Advance the commit index to N only if a majority has entry N, and that entry is from "
        "the current term (Raft §5.4.2).",
        near_solution="The `if` needs a second condition, which uses the log's `term_at`.",
    ),
    class_name="Raft",
    function="advance_commit",
    succeeds="advance_commit",
    check=check_commit,
)

LOOP = Method(
    name="loop",
    number=7,
    shown_in="member",
    title="Write the loop",
    task="""
Check our first attempt, and step through the write that it loses. Then finish it, so that:

- Whatever a member has told a peer or a client still holds after a power failure.
- The log does not grow forever. `self.take_snapshot()` compacts it if that is due.
- Tasks that wait for `self.stepped`, such as `submit` and the watchers, wake up after each input.
  A `trio.Event` can be set only once.
- The stub's four calls run for every input, because the whole member extends them.
""",
    hints=Hints(
        question="Which of the calls let others learn of a record, and which makes it durable?",
        rule="A member updates its persistent state on stable storage before it responds (Raft "
        "Figure 2).",
        near_solution="Save, then send, then apply. After that, call `self.take_snapshot()`, set "
        "`self.stepped`, and replace it with a new `trio.Event()`.",
    ),
    class_name="Member",
    function="run",
    succeeds="advance_commit",
)

# --- quizzes --------------------------------------------------------------------------------------


TWO_AT_ONCE = Quiz(
    name="two_at_once",
    question="S1 leads term 1 and is partitioned. S3 wins term 2, and for a while both consider "
    "themselves the leader. Which invariant is violated?",
    background=(
        "Election Safety: a term has at most one leader.",
        "Leader Completeness: a leader has every entry that was committed in an earlier term.",
    ),
    options=(
        Right(
            "None of them.",
            why="the two lead different terms, and S1 can't commit without a majority",
        ),
        Wrong(
            "Election Safety, because there are two leaders.",
            belief="M3",
            refuted_by="two-truths",
            because="Election Safety allows one leader in each term. In a similar case, S1 and S2 "
            "lead at once, and every invariant holds.",
            correction="Election Safety allows one leader in each term.",
        ),
        Wrong(
            "Leader Completeness, because S3 lacks S1's newest entries.",
            belief="M24",
            refuted_by="two-truths",
            because="S1's newest entries are not committed, so S3 doesn't need them. In a similar "
            "case, S2 becomes the leader without S1's x=2.",
            correction="Leader Completeness covers only committed entries.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Determine which entries can no longer be lost, and prove that no election changes it.",
    exercises=(
        SAFE_ENTRIES,
        OVERWRITTEN,
        ADVANCE_COMMIT,
        FIGURE_EIGHT,
        WHAT_BREAKS,
        SAFE_COMMIT,
        LOOP,
    ),
    quizzes=(TWO_AT_ONCE,),
    statements=(
        Statement(
            "An uncommitted entry from an earlier term can be lost even on a majority.", "fig8-on"
        ),
        Statement(
            "Committing an entry from the current term commits all earlier entries.",
            "fig8-own-entry",
        ),
        Statement("Two leaders can exist at once, but never in the same term.", "two-truths"),
    ),
)
