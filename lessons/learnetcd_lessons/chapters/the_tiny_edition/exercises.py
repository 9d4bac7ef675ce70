"""The exercises of chapter 18: write the tiny edition's Raft from scratch, and find a bug in it."""

from importlib import import_module
from types import ModuleType

from learnetcd_lessons.checks.exercise import (
    NOT_SHOWN,
    Extension,
    Hints,
    LabStage,
    Quiz,
    Right,
    Statement,
    Wrong,
)
from learnetcd_lessons.content.chapter import read_chapter


def load_checks() -> ModuleType:
    """Import the checks on first use: most readers never need them."""
    return import_module(f"{__package__}.checks")


ELECTIONS = LabStage(
    name="elections",
    number=4,
    letter="a",
    optional=True,
    title="Raft lab 1: elections",
    task="""\
Write `tick` and `step`, so that the members elect one leader, keep it while the network is
healthy, and replace it when it fails. Keep `role`, `term` and `leader` up to date. You need no
log yet: send 0 for every index and its term, and an `AppendEntries` without entries as the
heartbeat. Once your leader appends a no-op, this stage also depends on how your voters compare
logs (stage 2). A cluster may have one to five members.
""",
    hints=Hints(
        question="Which checks apply to every message, whatever its body and the member's role?",
        rule="A higher term makes any member a follower that has not voted yet. A message of a "
        "lower term changes nothing (Figure 2, Rules for Servers).",
        near_solution="In `tick`, a leader sends heartbeats, and everyone else counts toward a "
        "random timeout. In `step`, compare the terms first, and then match the body. Collect "
        "voters in a set that starts with yourself, and check for a majority at once, too.",
    ),
)

REPLICATION = LabStage(
    name="replication",
    number=5,
    letter="b",
    optional=True,
    title="Raft lab 2: replication",
    task="""\
Write `Log` and `propose`, and complete `AppendEntries` on both sides. A command that is given
to the leader or to a follower must reach every member's log and `commit_index`. Repair logs
that lag or conflict, and vote only for a candidate whose log is at least as up to date as yours.
""",
    hints=Hints(
        question="If this request or reply is a late duplicate, what does your handler undo?",
        rule="A follower deletes entries only on a conflict, and commits only what the request "
        "has matched. A leader counts replicas only for an entry of its own term (Figure 2).",
        near_solution="On winning, reset each peer's next index and match index. Each heartbeat "
        "sends the entries from the next index. Reply with the last index that matches, or after "
        "a rejection, with an earlier one to try. Sort the match indexes, including your own "
        "last index, to find what a majority stores.",
    ),
)

PERSISTENCE = LabStage(
    name="persistence",
    number=6,
    letter="c",
    optional=True,
    title="Raft lab 3: persistence",
    task="""\
Make a member survive a crash. Whenever its term or its vote changes, append a `HardState` to
`unsaved`, and whenever its log gains an entry, append that `Entry`. In `__init__`, rebuild the
term, the vote and the log from `saved`. Save "no vote" as `""`, never as `None`.
""",
    hints=Hints(
        question="The disk is append-only. How can it say that an entry was replaced?",
        rule="The current term, the vote and the log are on stable storage before a member "
        "responds (Figure 2, State). The role and the commit index are not.",
        near_solution="Write one method that makes a record take effect, in which an entry "
        "replaces the one at its index and all later ones. Call it for each saved record at the "
        "start, and for each new record as you queue it.",
    ),
)

SNAPSHOTS = LabStage(
    name="snapshots",
    number=7,
    letter="d",
    optional=True,
    title="Raft lab 4: snapshots",
    task="""\
Write `compact`, and let the log begin after its snapshot. Send `InstallSnapshot` to a follower
that needs discarded entries. The follower makes it its `log.snapshot`, from which the caller
restores the store, and acknowledges the snapshot's index in an `AppendEntriesReply`. It does so
even for an old or a repeated snapshot, which it does not install. It keeps its later entries only
if it has the snapshot's last entry. Save and recover both your own snapshots and the leader's.
""",
    hints=Hints(
        question="Where does your code still assume that the log begins at index 1?",
        rule="A snapshot stands for its last entry in the consistency check and in elections. A "
        "follower keeps the entries that follow a snapshot that matches its log (Figure 13).",
        near_solution="Let only `Log` convert indexes to positions. Acknowledge a snapshot at or "
        "below your commit index without installing it, and treat a previous index below your "
        "snapshot as a match. In `compact`, set `unsaved` to the snapshot, the hard state and the "
        "remaining entries.",
    ),
)

SERVERS = LabStage(
    name="servers",
    number=8,
    letter="e",
    optional=True,
    title="Raft lab 5: real servers",
    task="""\
There is nothing more to write. This check starts three processes with your `raft.py`, and
writes keys through the v2 API. It kills the leader with `kill -9`, then all three, and reads
every key back. It takes about 15 seconds.
""",
    hints=Hints(
        question="Do all four stages still pass with your latest changes?",
        rule="Real messages travel as JSON. `codec.py` checks each field against its declared "
        "type, and the receiver drops a message that does not conform.",
        near_solution="Run `python -m mine --trace` in the chapter's folder, send it a write, and "
        "look for a message that is sent but never received.",
    ),
    starts_servers=True,
)

RETRIES = LabStage(
    name="retries",
    number=9,
    letter="i",
    optional=True,
    title="Raft lab 6: retries",
    task="""\
Change `Client` and `Server`, so that each append takes effect exactly once, however often its
request is sent or committed. The client must get the value that its own append produced. This
must also hold after a change of leader, a restart and a snapshot. The tests use our Raft, so you
don't need `mine/raft.py`.
""",
    hints=Hints(
        question="The log holds the same request twice. What must every member remember to notice?",
        rule="A client gives each command a serial number. The state machine tracks each client's "
        "latest serial number with its response, and does not execute it again (Raft §8).",
        near_solution="Count in `append`, and let `retry` return the same request. Keep a dict "
        "from each client to its latest serial number and response. In `apply`, execute only a "
        "higher number, and otherwise return the stored response. Include the dict in `snapshot` "
        "and `restore`, and leave `receive` alone.",
    ),
    has_own_file=True,
)

TTL = Extension(
    name="ttl",
    optional=True,
    shown_in=NOT_SHOWN,
    letter="f",
    title="Add TTLs",
    task="""\
Make keys expire. A PUT with a `ttl` sets a key that disappears `ttl` seconds after the
request's `now`, and a PUT without one makes the key permanent again. A later request must not
see an expired key, and the key's watchers must get a delete event, even if that request is for
another key. Deadlines must also survive `snapshot` and `restore`.
""",
    hints=Hints(
        question="A member replays its log an hour after a crash. What time should its store use?",
        rule="The store must be deterministic (Raft §2), so time enters only through the log. "
        "Everything that affects later results also belongs in the snapshot (§7).",
        near_solution="Keep a dict of deadlines. In `apply`, first delete the keys that are due at "
        "the request's time, by applying a DELETE. After a successful write, update the key's "
        "deadline. Override `snapshot` and `restore` to include the dict.",
    ),
    subclass="TtlStore",
    check=lambda module: load_checks().check_ttl(module),
)

PRE_VOTE = Extension(
    name="pre_vote",
    optional=True,
    shown_in=NOT_SHOWN,
    letter="g",
    title="Add PreVote",
    task="""\
A partitioned member raises its term with every election timeout, and deposes a healthy leader
when it comes back. Fix that: let a member poll its peers first, and start a real election only
if a majority would vote for it. The stub already sends the poll, so handle the two new messages.
A member should support a poll only if the sender's log is up to date, and only if it neither leads
nor has heard from a leader within the shortest election timeout.
""",
    hints=Hints(
        question="The returning member's log is up to date. Why should its peers still say no?",
        rule="A member grants a pre-vote only if the log is up to date, and it has not heard from "
        "a leader for the shortest election timeout (Ongaro's thesis, §9.6). A pre-vote changes "
        "neither its term nor its vote.",
        near_solution="Ignore messages of older terms. Deny a poll if you lead, if you have a "
        "leader and `self.election_elapsed` is below `ELECTION_TICKS`, or if your log is newer. "
        "While you poll, add each supporter to `pre_votes`. At a quorum, empty the set and start "
        "the real election.",
    ),
    subclass="PreVoteRaft",
    check=lambda module: load_checks().check_pre_vote(module),
)

PLANTED_BUG = Extension(
    name="planted_bug",
    letter="h",
    title="Find the planted bug",
    task="""\
A colleague has added three optimizations to Raft. Two are safe, and one can lose an
acknowledged write. Note your suspect in the comment, and run the check to see what the harness
finds. Then remove or repair the unsafe optimization, and keep the other two.
""",
    hints=Hints(
        question="Two logs have the same length. What do you know about their entries?",
        rule="The match index is the highest entry known to be replicated on a peer (Raft, "
        "Figure 2). Only a successful consistency check proves that (§5.3).",
        near_solution="A follower that rejects a request may hold entries from a deposed leader. "
        "Which method counts those as replicas?",
    ),
    subclass="FastRaft",
    check=lambda module: load_checks().check_planted_bug(module),
)

TIMEOUT = Quiz(
    name="timeout",
    question="A leader of the tiny edition can't reach its followers, so a client's PUT times out. "
    "Then the followers return, and the same member still leads. What happens to the write?",
    options=(
        Right(
            "It is applied now, and the client is never told.",
            why="the timeout ends only the wait, and the next heartbeat still carries the entry",
        ),
        Wrong(
            "It is skipped, because no client is waiting for it.",
            belief="M8",
            refuted_by="unknown-committed",
            because="The entry stays in the leader's log. In a similar case, the leader crashes "
            "and the client gets no response, yet its write is committed.",
            correction="Every committed entry is applied, whether or not a client waits.",
        ),
        Wrong(
            "Nothing more, because the leader has already applied it.",
            belief="M24",
            refuted_by="unknown-lost",
            because="A leader applies only committed entries. In a similar case, a leader that is "
            "cut off has the entry in its log, but never applies it.",
            correction="Without a majority, the leader could not commit or apply it.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Write all of Raft yourself, and run a key-value server on it.",
    exercises=(
        TTL,
        PRE_VOTE,
        PLANTED_BUG,
        ELECTIONS,
        REPLICATION,
        PERSISTENCE,
        SNAPSHOTS,
        SERVERS,
        RETRIES,
    ),
    is_lettered=True,
    quizzes=(TIMEOUT,),
    statements=(
        Statement("A write is acknowledged only after a majority has stored it.", "one-write"),
        Statement("A member saves an entry before it acknowledges it.", "ack-after-sync"),
        Statement("Counting replicas can't commit an entry of an earlier term.", "fig8-on"),
    ),
)
