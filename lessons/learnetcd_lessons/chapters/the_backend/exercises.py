"""The exercises of chapter 22: the backend."""

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.decisions import CommitBackend
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Hints,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.checks.goals import Setback
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

ONE_SAVED = "elect S1; put S1 a=1; settle; backend commit S2; put S1 b=2; put S1 c=3; settle"
CLAIM = "v3 txn S1 if version(owner)=0 then put owner=ann else put waiting=ann"

AFTER_A_RESTART = Predict(
    name="after_a_restart",
    number=1,
    title="What does a restart apply?",
    task="""
In each of these clusters, a member crashes and restarts. The members make only the backend commits
that the question mentions. Remember that an empty store is at revision 1.
""",
    hints=Hints(
        question="Which entries are in the database, and which index was saved with them?",
        rule="A member loads its store from its database, and applies the entries after the "
        "consistent index. It takes those entries from its WAL.",
        near_solution="A store starts with what the last backend commit saved. With the index, it "
        "ends like every other store. Without it, each saved entry runs against its own result.",
    ),
    rounds=(
        Round(
            "S2 applies a=1, commits its backend, and applies b=2 and c=3. Then it restarts. "
            "Which keys are in its store before it applies any entry?",
            (
                Option(
                    "none",
                    "not S2 applied a=1",
                    why="the store starts from the database, and the backend commit put a=1 there",
                ),
                Option("only a", "S2 applied a=1 and not S2 applied b=2"),
                Option(
                    "a, b and c",
                    "S2 applied c=3",
                    why="b=2 and c=3 came after the backend commit, so only the WAL has them",
                ),
            ),
            start=ONE_SAVED,
            then="crash S2; restart S2",
            why="the database has only what the last backend commit saved",
            picture="disk S2",
        ),
        Round(
            "S2 has a=1 in its database, and a=1, b=2 and c=3 in its WAL. It crashes and restarts. "
            "Which revision does it reach when it has caught up?",
            (
                Option(
                    "2",
                    "not S2 revision 3",
                    why="the database is at revision 2, and S2 then applies the two later entries",
                ),
                Option("4", "S2 revision 4 and not S2 revision 5"),
                Option(
                    "5",
                    "S2 revision 5",
                    why="the consistent index is 1, so S2 does not apply a=1 again",
                ),
            ),
            start=ONE_SAVED,
            then="crash S2; restart S2; run 300 ms",
            why="S2 skips entry 1 and applies the other two, so each put has one revision",
            picture="disk S2",
        ),
        Round(
            "A client gets its OK for a=1. All three members lose power before any database has "
            "the key. They restart, and elect a leader. Is the key there?",
            (Option("yes", "S2 applied a=1"), Option("no", "not S2 applied a=1")),
            start="elect S1; backend commit S2; put S1 a=1; settle",
            then="crash S1; crash S2; crash S3; restart S1; restart S2; restart S3; run 3 s",
            setup="knob empty_entry on",
            why="a write is durable once it is in the WALs, from which the members apply it again",
            picture="disk S2",
        ),
        Round(
            "Here, a backend commit saves no index. Ann's transaction puts owner=ann if that key "
            "is missing, and otherwise waiting=ann. S2 applies it, commits its backend, and "
            "restarts. Which keys does S2 end up with?",
            (
                Option(
                    "only owner, like the others",
                    "S2 applied owner=ann and not S2 applied waiting=ann",
                ),
                Option("only waiting", "S2 applied waiting=ann and not S2 applied owner=ann"),
                Option("owner and waiting", "S2 applied owner=ann and S2 applied waiting=ann"),
            ),
            setup="broken save-index",
            start=f"elect S1; {CLAIM}; settle; backend commit S2",
            then="crash S2; restart S2; run 300 ms",
            why="S2 applies the transaction again, finds owner in its database, and takes the "
            "other branch",
            picture="disk S2",
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------


def describe_window(run: Run) -> str:
    """Say what the gap in a database still needs, or how the last backend commit missed."""
    world = run.world
    for member in world.member_ids:
        saved = world.machine(member).database.saved
        if saved and saved.last_index in saved.skipped:
            name = member_name(member)
            gap = f"{name}'s database claims entry {saved.last_index}, but lacks its data."
            if not world.alive(member):
                return f"{gap} What will {name} do when it starts?"
            if world.machine(member).loaded == saved:
                return f"{gap} No store shows a difference yet. Write a key."
            return f"{gap} That does no harm as long as {name} keeps its memory."
    return describe_last_commit(run)


def describe_last_commit(run: Run) -> str:
    """Say whether the learner's last backend commit came before or after its window."""
    commits = [
        (position, decision.member)
        for position, decision in enumerate(run.decisions)
        if isinstance(decision, CommitBackend) and position >= run.start_step
    ]
    if not commits:
        return "You have not made a backend commit yet, so no database has changed."
    position, member = commits[-1]
    name = member_name(member)
    before = Run(run.setup, run.decisions[:position]).world
    applied = before.member(member).applied_index
    committed = max(before.member(each).raft.log.commit_index for each in before.alive_ids)
    if applied < committed:
        return Setback(f"Too early: {name} did not know yet that the entry was committed.")
    saved = before.machine(member).database.saved
    if saved and saved.skipped:
        return Setback(f"{name}'s database had a gap, but your next backend commit filled it.")
    if before.clients.open_ids():
        return Setback("Too early: the write was not committed yet.")
    return Setback(f"Too late: {name} had already applied every entry, so its index was right.")


SKIPPED_ENTRY = BreakIt(
    name="skipped_entry",
    number=2,
    title="Make a member skip an entry",
    task="""
These members have the bug of etcd 3.5.0: the rule `index-with-data` is disabled. S1 is the leader.
Its messages take 300 ms to reach S2, and every member needs 200 ms to apply an entry.

Write a key, and make S2 lose it for good, with at most 12 commands, not counting waits. You are the
timer: `backend commit S2` commits its backend. You also have `crash S2` and `restart S2`.

After a line that writes, the cluster runs until it is idle. To act sooner, step back to the right
moment, or stay on that line: `etcdctl put y 2 && sleep 0.5 && backend commit S2`. The sleep begins
at the client's OK, which S1 sends only after its own apply.
""",
    hints=Hints(
        question="Counting from the client's OK, when does S2 learn that the entry is committed, "
        "and when has it applied the entry?",
        rule="The index is ahead of the data only between those two moments. A backend commit "
        "saves that mistake, and only a restart acts on it (etcd #13766).",
        near_solution="S1 sends the OK 200 ms after the commit, so S2's window is open from 100 to "
        "300 ms after the OK. Commit then, and make S2 depend on its database.",
    ),
    disabled_rule="index-with-data",
    invariant="same content",
    max_commands=12,
    progress=describe_window,
)

# --- quizzes --------------------------------------------------------------------------------------

REPLAYED_PUTS = Quiz(
    name="replayed_puts",
    question="S2's database already has x=1 and y=2. After a restart, S2 applies both puts again. "
    "How does its store now differ from the leader's?",
    background=(
        "Besides its WAL, a member has a database file, to which it saves its store in batches.",
    ),
    options=(
        Right(
            "It has the same values, at other revisions.",
            why="every put takes a new revision, even if it changes no value",
        ),
        Wrong(
            "It doesn't, because a put of the same value changes nothing.",
            belief="M64",
            refuted_by="applied-twice",
            because="Each put takes a revision. S2 ends at revision 5, and the leader at 3.",
            correction="Even a put of the same value creates a revision.",
        ),
        Wrong(
            "It differs only until the leader's next heartbeat.",
            belief="M65",
            refuted_by="applied-twice",
            because="A heartbeat says nothing about the store, so S2 stays two revisions ahead.",
            correction="Raft compares logs, never stores.",
        ),
    ),
)

WHO_REPAIRS = Quiz(
    name="who_repairs",
    question="S2 restarts from a database that has consistent index 2, but lacks the key that "
    "entry 2 wrote. Every WAL has that entry. How does S2 get the key back?",
    options=(
        Right(
            "It doesn't, and it keeps serving clients.",
            why="S2 trusts its index, and Raft compares only logs",
        ),
        Wrong(
            "It applies entry 2 from its own WAL.",
            belief="M65",
            refuted_by="bug-13766",
            because="S2 does read entry 2, but skips it, because the index says that it is done.",
            correction="S2 skips every entry up to its consistent index.",
        ),
        Wrong(
            "The leader notices, and sends entry 2 again.",
            belief="M65",
            refuted_by="bug-13766",
            because="S2's log matches the leader's, so the leader has nothing to send.",
            correction="S2's log matches the leader's, so there is nothing to send.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Explain how etcd saves its store in batches, and how that lost writes in etcd 3.5.0.",
    exercises=(AFTER_A_RESTART, SKIPPED_ENTRY),
    quizzes=(REPLAYED_PUTS, WHO_REPAIRS),
    statements=(
        Statement("A write is durable before it reaches the database.", "consistent-index"),
        Statement("Applying an entry twice makes a store diverge.", "applied-twice"),
        Statement(
            "If the consistent index is saved without its data, identical logs can give "
            "different keys.",
            "bug-13766",
        ),
    ),
)
