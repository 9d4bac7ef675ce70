"""The exercises of chapter 12: log compaction, backups and restores."""

import shutil
from pathlib import Path

from learnetcd.etcd.member import identity
from learnetcd_lessons.checks.exercise import (
    Code,
    Commands,
    Hints,
    Method,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.checks.raft_calls import check_compact
from learnetcd_lessons.checks.server_state import explain_outage, find_wrong_restored_url
from learnetcd_lessons.checks.servers import Servers, read_data_dir
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

FIVE_THEN_KEEP_TWO = "knob snapshot_entries 4; knob keep_entries 2; knob snapshot_entries 100 S3; "
"""S3 takes no snapshots of its own, so its log is compacted only if it installs one."""


def catch_up_options(member: str) -> tuple[Option, Option]:
    """The two ways in which a member can catch up."""
    return (
        Option("log entries only", f"not {member} forgot 1"),
        Option("a snapshot, then any later entries", f"{member} forgot 1"),
    )


ENTRIES_OR_SNAPSHOT = Predict(
    name="entries_or_snapshot",
    optional=True,
    required_on="operator",
    letter="a",
    title="Entries or a snapshot?",
    task="""
In these clusters, a member takes a snapshot after every fifth entry. It then discards the entries
that the snapshot covers, except for the last two. After entry 5, for example, its log starts at
entry 4.

S1 is the leader unless the question says otherwise. What does the lagging member receive when it
reconnects?
""",
    hints=Hints(
        question="Which entry does the lagging member need first, and does the leader have it?",
        rule="Raft §7: the leader sends a snapshot when it has already discarded the next entry "
        "that a follower needs.",
        near_solution="Compare the first entry that the member lacks with the first one in the "
        "current leader's log. Remember that each member compacts its own log.",
    ),
    question="What does the lagging member receive?",
    rounds=(
        Round(
            "The cluster has 4 entries, and S3 has none of them.",
            catch_up_options("S3"),
            setup=FIVE_THEN_KEEP_TWO,
            start="elect S1; cut 12|3; put S1 a; put S1 b; put S1 c; put S1 d; settle",
            then="heal; run 2 s",
            why="the leader has not taken a snapshot yet, so its log is complete",
            decided_by="S3 stored 4",
        ),
        Round(
            "The cluster has 5 entries, and S3 has none of them.",
            catch_up_options("S3"),
            setup=FIVE_THEN_KEEP_TWO,
            start="elect S1; cut 12|3; put S1 a; put S1 b; put S1 c; put S1 d; put S1 e; settle",
            then="heal; run 2 s",
            why="S3 needs entry 1, but the leader's log now starts at entry 4",
        ),
        Round(
            "The cluster has 7 entries, and S3 has the first 3.",
            catch_up_options("S3"),
            setup=FIVE_THEN_KEEP_TWO,
            start="elect S1; put S1 a; put S1 b; put S1 c; settle; cut 12|3; "
            "put S1 d; put S1 e; settle; put S1 f; put S1 g; settle",
            then="heal; run 2 s",
            why="S3 needs entry 4, which is among the entries that the leader kept",
            decided_by="S3 stored 7",
        ),
        Round(
            "The cluster has 5 entries, and S3 has none of them. S1 has crashed. The next leader, "
            "S2, is configured to take snapshots less often, and has not taken one.",
            catch_up_options("S3"),
            setup=FIVE_THEN_KEEP_TWO + "knob snapshot_entries 100 S2",
            start="elect S1; cut 12|3; put S1 a; put S1 b; put S1 c; put S1 d; put S1 e; settle; "
            "crash S1",
            then="heal; elect S2; run 2 s",
            why="each member compacts its own log, and S2's is still complete",
            decided_by="S3 stored 5",
        ),
        Round(
            "The cluster has 7 entries. A new member, S4, joins with an empty disk.",
            catch_up_options("S4"),
            setup="knob snapshot_entries 4; knob keep_entries 2; knob snapshot_entries 100 S4",
            start="elect S1; put S1 a; put S1 b; put S1 c; put S1 d; put S1 e; settle; put S1 f; "
            "put S1 g; settle",
            then="start S4; change S1 +S4; run 2 s",
            why="a new member needs entry 1, which the leader has discarded",
        ),
    ),
)


def backup_options(member: str) -> tuple[Option, Option]:
    """Whether a member's v3 store, and therefore its backup, has the key."""
    present = f"{member} applied v3 msg=hello"
    return Option("yes", present), Option("no", f"not {present}")


IN_THE_FILE = Predict(
    name="in_the_file",
    letter="c",
    optional=True,
    required_on="operator",
    title="Is it in the backup?",
    task="""
A client writes `msg=hello`, and then an operator runs `etcdctl snapshot save` against one member.
If the cluster is later restored from that file, will it have the key?

On screen, each run ends with a serializable read at that member, which shows what the file would
contain.
""",
    hints=Hints(
        question="Has that member applied the write?",
        rule="etcd's disaster recovery guide: a snapshot is a copy of one member's v3 database.",
        near_solution="The member does not contact the others before it sends the file. Consider "
        "only what it has applied to its v3 store at that moment.",
    ),
    question="Does the backup have the key?",
    rounds=(
        Round(
            "The backup is taken from S2, a healthy follower, at the very moment when the client "
            "gets its OK from S1.",
            backup_options("S2"),
            start="elect S1",
            then="v3 put S1 msg=hello; run until answered c1; v3 get S2 msg serializable",
            why="`snapshot save` copies only what the member has applied to its v3 store",
        ),
        Round(
            "The backup is taken from S2 again, but a second later.",
            backup_options("S2"),
            start="elect S1",
            then="v3 put S1 msg=hello; run 1 s; v3 get S2 msg serializable; settle",
            why="a follower that is up to date has the same store as the leader",
        ),
        Round(
            "The write is acknowledged. The backup is taken from S3, which was partitioned "
            "from the others before the write.",
            backup_options("S3"),
            start="elect S1; cut 12|3",
            then="v3 put S1 msg=hello; settle; v3 get S3 msg serializable; settle",
            why="S3 sends its own database, however stale that is",
        ),
        Round(
            "S1, the leader, is partitioned, and then appends the write to its log. The backup "
            "is taken from S1 while the client is still waiting.",
            backup_options("S1"),
            start="elect S1; cut 1|23",
            then="v3 put S1 msg=hello; settle; v3 get S1 msg serializable; settle",
            why="a backup contains the store, not the log, and this entry was never committed",
        ),
        Round(
            "S3 was down during the write. It has been running again for a second when the backup "
            "is taken from it.",
            backup_options("S3"),
            start="elect S1; crash S3",
            then="v3 put S1 msg=hello; settle; restart S3; run 1 s; v3 get S3 msg serializable; "
            "settle",
            why="S3 has caught up, so its store is as good as the leader's",
        ),
    ),
)

# --- code -----------------------------------------------------------------------------------------

COMPACT = Code(
    name="compact",
    known_as="full_compact",
    letter="b",
    optional=True,
    shown_in="full",
    title="Compact the log",
    task="""
Write `compact(log, index)`, which returns the log without the entries up to and including `index`.
A snapshot that covers them is already on disk.

    ShortLog(snapshot_index, snapshot_term, entries)

`snapshot_index` and `snapshot_term` describe the last discarded entry, and `entries` is a tuple of
the remaining ones, each with an `index` and a `term`. The argument `index` is at most the last
entry's index. If that entry has already been discarded, return the log unchanged.
""",
    hints=Hints(
        question="If the log was compacted before, where in `entries` is the entry with an index?",
        rule="Raft §7: a snapshot keeps the last included index and term, because the consistency "
        "check for the first entry after the snapshot needs them.",
        near_solution="Return early unless `index` is greater than `log.snapshot_index`. "
        "Otherwise, find that entry, record its index and term, and keep only the entries after "
        "it.",
    ),
    part="compact",
    reference_symbols=("learnetcd.etcd.raft.log:RaftLog.compact",),
)

# --- your etcd ------------------------------------------------------------------------------------

LOG_COMPACT = Method(
    name="log_compact",
    optional_on="operator",
    number=6,
    letter="f",
    title="Write the log compaction",
    task="""
This `compact` assumes that a snapshot replaces the whole log. Check it, and watch what it loses.
Then discard what the snapshot covers or proves wrong, and nothing else.

The snapshot is always newer than `self.snapshot`. It may be the member's own, or come from a leader
whose log is longer than this one, or conflicts with it. A snapshot has an `index` and a `term`.
`self.term_at(index)` is 0 where the log has no entry, and `self.after(index)` lists the later ones.
""",
    hints=Hints(
        question="Which entries does a snapshot not cover, and when can you still trust them?",
        rule="If the log has an entry with the snapshot's index and term, keep the entries that "
        "follow it. Otherwise, discard the entire log (Raft §7, Figure 13).",
        near_solution="Ask `term_at` whether the log agrees with the snapshot, and `after` for the "
        "entries to keep. Both count from the old snapshot, so replace that last.",
    ),
    class_name="Log",
    function="compact",
    succeeds="compact",
    check=check_compact,
)

STORE_COMPACT = Method(
    name="store_compact",
    optional_on="operator",
    number=7,
    letter="g",
    title="Write the history compaction",
    task="""
This `compact` drops every change before `revision`. Check it, and see which key it loses. Then keep
exactly what a read or a watch at `revision` or later can see.

    self.history   a list of `Event`, which must stay oldest first
    event.kv       key, mod_revision, version (0 in a tombstone)

`self.range(Range(Keys(), revision)).kvs` has the `kv` of each key that existed at that revision.
Raise `RequestError(COMPACTED)` unless `revision` is after `self.compact_revision`, and
`RequestError(FUTURE_REVISION)` if it is after `self.revision`. Either must change nothing.
""",
    hints=Hints(
        question="What does a read at `revision` return? What else does a watch from there need?",
        rule="etcd's data model: a compaction removes the versions that were replaced or deleted "
        "by that revision. A watch may still start at the revision itself.",
        near_solution="Check for the errors first. Keep each event from `revision` on, and an "
        "earlier one only if a read at `revision` returns its `kv`.",
    ),
    class_name="Store",
    function="compact",
    succeeds="entries_or_snapshot",
)

# --- real servers ---------------------------------------------------------------------------------

VALUE = "7f3a91c2"
"""The value in each backup. The tasks do not reveal it, so writing it again is no solution."""

V3_BACKUP = f"""
learnetcd serve --name old
etcdctl put lesson {VALUE}
etcdctl snapshot save backup.db
stop old
rm -r old.etcd
"""


def check_cluster_restored(servers: Servers) -> str:
    """Three servers form one cluster, and the store of each has the key from the backup."""
    if len(servers.running) != 3:
        return f"Expected 3 running servers, but found {len(servers.running)}."
    if mistake := explain_outage(servers.running) or find_wrong_restored_url(servers.running):
        return mistake

    def check() -> str:
        for number, server in enumerate(servers.running):
            if servers.v3_value(number, "lesson") != VALUE:
                return (
                    f"{server.name} is running, but does not have the data from the backup. "
                    "Restored data is not in the log, so the leader will never send it. "
                    f"Restore the backup into {server.data_dir.name} before the server starts."
                )
            if (count := len(servers.members(number))) != 3:
                return (
                    f"{server.name} has the data, but its cluster has {count} of the 3 members. "
                    "The restore fixes the membership, and the server's flags can't change it."
                )
        return ""

    return servers.wait(check)


RESTORE_CLUSTER = Commands(
    name="restore_cluster",
    number=5,
    letter="d",
    optional=True,
    required_on="operator",
    title="Restore a three-member cluster",
    task="""
A cluster has been destroyed, and all that remains is `backup.db`, a file from `etcdctl snapshot
save`. The stub starts three new members, m1, m2 and m3, with the peer ports 2380, 2382 and 2384.
Add commands before that, so that the three form one cluster in which every member has the data.
For example, this would restore a cluster that consists only of m1:

    etcdutl snapshot restore backup.db --name m1 --data-dir m1.etcd \\
        --initial-cluster m1=http://127.0.0.1:2380 --initial-cluster-token second \\
        --initial-advertise-peer-urls http://127.0.0.1:2380

The directory `m1.etcd` is where the server with that name looks for its data.
The check runs your commands on real servers.
""",
    hints=Hints(
        question="The backup's keys are not in the new cluster's log. How can a member get them?",
        rule="etcd's disaster recovery guide: every member is restored from the same snapshot, "
        "with the same initial cluster and token.",
        near_solution="Run the restore three times. Copy `--initial-cluster` from the server "
        "commands, and change only the name, the directory and the member's own peer URL.",
    ),
    check_servers=check_cluster_restored,
    before=V3_BACKUP,
)

V2_BACKUP = f"""
learnetcd serve --name m1
learnetcd ctl set lesson {VALUE}
learnetcd ctl backup --data-dir m1.etcd --backup-dir copy
stop m1
"""
OLD_ID = "old-id"
"""The file that holds m1's former ID."""
DEFAULTS = ("http://localhost:2380",), "etcd-cluster"
"""The peer URL and the token from which a member ID is computed by default."""


def delete_data_dir(folder: Path) -> None:
    """Remove m1's data, and keep its ID for the check."""
    (folder / OLD_ID).write_text(f"{read_data_dir(folder, 'm1').metadata.node_id:x}")
    shutil.rmtree(folder / "m1.etcd")


def check_restored_with_new_id(servers: Servers) -> str:
    """A server has the key from the backup, and does not reuse the lost member's ID."""
    if not servers.running:
        return "No server is running at the end."
    recorded_id = (servers.folder / OLD_ID).read_text()
    default_id = f"{identity.member_id(*DEFAULTS):x}"
    old_ids = {recorded_id, default_id}

    def check() -> str:
        root = servers.request(0, "/v2/keys/?recursive=true")["node"]
        assert isinstance(root, dict), "a directory"
        keys = {node["key"]: node.get("value") for node in root.get("nodes", ())}
        if keys.get("/lesson") != VALUE:
            return (
                "The server is running, but /lesson does not have the value from the backup. Was "
                f"the backup restored into {servers.running[0].data_dir.name}, which it uses?"
            )
        current_ids = {member["id"] for member in servers.members()}
        if reused := old_ids & current_ids:
            return (
                f"The key is back, but so is the lost member's ID, {reused.pop()}. An ID is "
                "computed during the restore, from the peer URL and the cluster token."
            )
        return ""

    return servers.wait(check)


RESTORE = Commands(
    name="restore",
    letter="e",
    title="Restore a backup (v2)",
    optional=True,
    task="""
A single-member cluster, m1, had the v2 key `/lesson`. It was backed up into the directory `copy`,
and then its disk failed. Write the commands that start a server with the data from the backup, and
with a different member ID than m1 had. These commands restore the data, but keep the ID, because
the first lacks a new `--initial-cluster-token`:

    learnetcd ctl restore --backup-dir copy --name m1
    learnetcd serve --name m1
""",
    hints=Hints(
        question="Which two settings determine a member's ID?",
        rule="A member ID is a hash of the member's peer URLs and the cluster token. A cluster "
        "that reuses the old addresses therefore needs a new token.",
        near_solution="Restore from `copy` with a token of your choice, and then start a server "
        "with the same name.",
    ),
    check_servers=check_restored_with_new_id,
    before=V2_BACKUP,
    corrupt_files=delete_data_dir,
)

# --- quizzes --------------------------------------------------------------------------------------

MAY_IT_FORGET = Quiz(
    name="may_it_forget",
    optional=True,
    question="S3 has been down for a week, during which S1 and S2 have committed a million "
    "entries. Which of those must they keep, so that S3 can catch up?",
    options=(
        Right(
            "None that their snapshots cover. S3 can catch up without them.",
            why="the leader can send S3 a snapshot instead, whereas waiting would let one failed "
            "member fill everyone's disk",
        ),
        Wrong(
            "All of them, until S3 has acknowledged them.",
            belief="M19",
            refuted_by="shrinking-log",
            because="In a similar case with a short log, S3 lacks four entries, yet the others "
            "discard them.",
            correction="Each member compacts its log without waiting for the others.",
        ),
        Wrong(
            "None, but S3 can then never catch up, and must be replaced.",
            belief="M28",
            refuted_by="shrinking-log",
            because="In a similar case with a short log, S3 never receives the entry y=1, but gets "
            "the key from the snapshot.",
            correction="A snapshot has the effect of all the entries that it replaces.",
        ),
    ),
)

DELETED_BY_MISTAKE = Quiz(
    name="deleted_by_mistake",
    question="A script has deleted every key, and the old revisions have been compacted. Each of "
    "the three members has an earlier snapshot on its disk. How do you get the keys back?",
    options=(
        Right(
            "From a copy that has not received the deletion, such as a backup.",
            why="a running member's snapshot is followed by the log, which has the deletion",
        ),
        Wrong(
            "Restart the members, so that each loads its snapshot.",
            belief="M16",
            refuted_by="deleted-everywhere",
            because="In a similar case, a script deletes one key, x. S3 does load its snapshot, "
            "but then applies the later entry that deletes x.",
            correction="A restarted member also applies the entries after its snapshot.",
        ),
        Wrong(
            "Start a member that was down at the time, so that the others can copy its keys.",
            belief="M16",
            refuted_by="deleted-everywhere",
            because="In a similar case, S3 is down while a script deletes one key. It catches up "
            "with the leader, not the other way around.",
            correction="That member receives the deletion from the leader, and applies it.",
        ),
    ),
)

UNDER_THE_OLD_ID = Quiz(
    name="under_the_old_id",
    optional=True,
    question="One of three members has lost its disk, and you have yesterday's copy of its data "
    "directory. How do you bring it back?",
    options=(
        Right(
            "Remove it, and add a new member with an empty disk.",
            why="the copy lacks the votes and acknowledgments that the member has given since",
        ),
        Wrong(
            "Start it on the copy, and let the leader send the rest.",
            belief="M4",
            refuted_by="lost-disk",
            because="The leader can resend entries, but not votes. In a similar case, S2 starts "
            "with an empty disk, and votes twice in term 1.",
            correction="The copy lacks the votes and acknowledgments given since.",
        ),
        Wrong(
            "Start it on the copy, but only if no key has changed since.",
            belief="M4",
            refuted_by="lost-disk",
            because="The member may have voted since yesterday. In a similar case, no key is "
            "written, but S2 loses its vote with its disk, and one term gets two leaders.",
            correction="The member may have voted since, even if no key has changed.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    is_lettered=True,
    summary="Explain what etcd may discard, how a follower catches up, and why you need backups.",
    exercises=(
        ENTRIES_OR_SNAPSHOT,
        COMPACT,
        RESTORE,
        IN_THE_FILE,
        RESTORE_CLUSTER,
        LOG_COMPACT,
        STORE_COMPACT,
    ),
    quizzes=(MAY_IT_FORGET, DELETED_BY_MISTAKE, UNDER_THE_OLD_ID),
    statements=(
        Statement("A member may discard the entries that its snapshot covers.", "shrinking-log"),
        Statement("Replication does not protect against a mistaken delete.", "deleted-everywhere"),
        Statement("A restart replays only the entries after the snapshot.", "snapshot-and-replay"),
    ),
)
