"""The exercises of chapter 12: what stands in for a log, and what for a lost cluster."""

from __future__ import annotations

import shutil
from pathlib import Path

from learnetcd.core.member import identity
from learnetcd_lessons.checks.exercise import (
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
from learnetcd_lessons.checks.servers import Servers, on_disk
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

FIVE_THEN_KEEP_TWO = "knob snapshot_entries 4; knob keep_entries 2; knob snapshot_entries 100 S3; "
"""S3 takes no snapshot of its own, so its log begins later only if it got one."""


def entries_or_snapshot(member: str) -> tuple[Option, Option]:
    """Two answers: after a snapshot, the log of the member begins behind it."""
    return (
        Option("entries", f"not {member} forgot 1"),
        Option("a snapshot, and the entries behind it", f"{member} forgot 1"),
    )


ENTRIES_OR_SNAPSHOT = Predict(
    name="entries_or_snapshot",
    title="Entries or a snapshot?",
    task="""
In these clusters a member takes a snapshot after each fifth entry. Then it forgets the entries that
the snapshot has, except for the last two: a follower that is a little late may need them. So after
entry 5 the log begins with entry 4. (`..3` stands for the forgotten entries 1 to 3.)

What does the late member get from its leader?
""",
    hints=Hints(
        question="Which is the first entry that the late member lacks? Does the leader's log still "
        "have it?",
        rule="Raft §7: the leader sends a snapshot when it has already discarded the next log "
        "entry that it needs to send to a follower.",
        near="Only two numbers count: the first entry that the member lacks, and the first one in "
        "the log of the member that leads *now*. Each member takes its own snapshots.",
    ),
    rounds=(
        Round(
            "S3 was cut off, and lacks the entries 1 to 4.",
            entries_or_snapshot("S3"),
            setup=FIVE_THEN_KEEP_TWO,
            start="elect S1; cut 12|3; put S1 a; put S1 b; put S1 c; put S1 d; settle",
            then="heal; run 2 s",
        ),
        Round(
            "S3 was cut off, and lacks the entries 1 to 5.",
            entries_or_snapshot("S3"),
            setup=FIVE_THEN_KEEP_TWO,
            start="elect S1; cut 12|3; put S1 a; put S1 b; put S1 c; put S1 d; put S1 e; settle",
            then="heal; run 2 s",
        ),
        Round(
            "S3 has the entries 1 to 3, and lacks the entries 4 to 7.",
            entries_or_snapshot("S3"),
            setup=FIVE_THEN_KEEP_TWO,
            start="elect S1; put S1 a; put S1 b; put S1 c; settle; cut 12|3; "
            "put S1 d; put S1 e; settle; put S1 f; put S1 g; settle",
            then="heal; run 2 s",
        ),
        Round(
            "S3 lacks the entries 1 to 5. Now S1 is dead, and S2 leads. S2 was set to take "
            "snapshots more rarely, and has taken none yet.",
            entries_or_snapshot("S3"),
            setup=FIVE_THEN_KEEP_TWO + "knob snapshot_entries 100 S2",
            start="elect S1; cut 12|3; put S1 a; put S1 b; put S1 c; put S1 d; put S1 e; settle; "
            "crash S1",
            then="heal; elect S2; run 2 s",
        ),
        Round(
            "S4 is new, and its disk is empty. The cluster has seven entries already.",
            entries_or_snapshot("S4"),
            setup=FIVE_THEN_KEEP_TWO + "knob snapshot_entries 100 S4",
            start="elect S1; put S1 a; put S1 b; put S1 c; put S1 d; put S1 e; settle; put S1 f; "
            "put S1 g; settle",
            then="start S4; change S1 +S4; run 2 s",
        ),
    ),
)


def in_the_file(member: str) -> tuple[Option, Option]:
    """Two answers: the file is what the v3 store of a member holds."""
    there = f"{member} applied v3 msg=hello"
    return Option("yes", there), Option("no", f"not {there}")


IN_THE_FILE = Predict(
    name="in_the_file",
    title="Is it in the file?",
    task="""
A client writes `msg=hello`. Then an operator types `etcdctl snapshot save`, with the address of one
member. If all is lost later, and the cluster is restored from this file: is `msg=hello` there?

(At the end of each run a client asks that member what it has in its own v3 store.)
""",
    hints=Hints(
        question="Which of the two stores did the client write to? And has the member that gives "
        "the file carried out that write?",
        rule="etcd 3.4, clientv3/maintenance.go: a snapshot is the database of one member, the "
        "file member/snap/db. The keys of the v2 store are not in it.",
        near="The member asks no other one before it gives the file. So look only at the v3 store "
        "of that member, at that moment.",
    ),
    rounds=(
        Round(
            "As in the article: a v2 client writes, `etcdctl set /msg hello`. The file is from S1, "
            "which leads.",
            in_the_file("S1"),
            start="elect S1",
            then="put S1 msg=hello; settle; v3 get S1 msg serializable; settle",
        ),
        Round(
            "A v3 client writes, `etcdctl put msg hello`. The file is from S2, a follower.",
            in_the_file("S2"),
            start="elect S1",
            then="v3 put S1 msg=hello; settle; v3 get S2 msg serializable; settle",
        ),
        Round(
            "A v3 client writes, and is told OK. The file is from S3, whose cable has been broken "
            "for an hour.",
            in_the_file("S3"),
            start="elect S1; cut 12|3",
            then="v3 put S1 msg=hello; settle; v3 get S3 msg serializable; settle",
        ),
        Round(
            "S1 leads, and its cable breaks. Then a v3 client writes at S1, and waits for the "
            "answer. The file is from S1.",
            in_the_file("S1"),
            start="elect S1; cut 1|23",
            then="v3 put S1 msg=hello; settle; v3 get S1 msg serializable; settle",
        ),
    ),
)

# --- code -----------------------------------------------------------------------------------------

COMPACT = Code(
    name="compact",
    title="Forget the beginning",
    task="""
Write `compact(log, index)`: the log without the entries up to `index`. A snapshot has their effect,
and it is on the disk already. `index` is at most the last index. If all up to there is gone
already, the log stays as it is.

The check compares your answers with ours. Then a whole cluster forgets with your function.
""",
    hints=Hints(
        question="The next append says: these entries follow entry 7, of term 2. What must a "
        "member still know if entry 7 is the last one that it has forgotten?",
        rule="Raft §7: a snapshot includes the last included index and term. They are kept for the "
        "check of the previous entry, because the first entry behind the snapshot needs it.",
        near="Find the entry with this index, and keep its index and its term. If `index` is not "
        "behind `log.snapshot_index`, there is nothing to do: a log never gets entries back.",
    ),
    part="compact",
    our_code=("learnetcd.core.raft.log:RaftLog.compact",),
)

# --- real servers ---------------------------------------------------------------------------------

M1 = """
learnetcd serve --name m1
learnetcd ctl set lesson kept
learnetcd ctl backup --data-dir m1.etcd --backup-dir copy
stop m1
"""
OLD_ID = "old-id"
"""A file with the id that m1 had."""
USUAL = ("http://localhost:2380",), "etcd-cluster"
"""The address and the token from which an id is computed if no flag says otherwise."""


def lose_the_disk(folder: Path) -> None:
    """Remove the data of m1, and keep its id for the judge."""
    (folder / OLD_ID).write_text(f"{on_disk(folder, 'm1').metadata.node_id:x}")
    shutil.rmtree(folder / "m1.etcd")


def it_is_back_under_another_id(servers: Servers) -> str:
    """A server has the key, and no id that the lost member had."""
    if not servers.running:
        return "No server runs at the end."
    old = {(servers.folder / OLD_ID).read_text(), f"{identity.member_id(*USUAL):x}"}

    def check() -> str:
        found = servers.ask(0, "/v2/keys/?recursive=true")["node"]
        assert isinstance(found, dict), "a directory"
        keys = {node["key"]: node.get("value") for node in found.get("nodes", ())}
        if keys.get("/lesson") != "kept":
            return "The server runs, and the key /lesson is missing."
        if again := old & {member["id"] for member in servers.members()}:
            return (
                f"The key /lesson is back, and so is the id of the lost member, {again.pop()}. An "
                "id is computed from the address and the token of the cluster."
            )
        return ""

    return servers.wait(check)


RESTORE = Commands(
    name="restore",
    title="Back from the copy",
    task="""
The member m1 was a cluster of its own, with a key `/lesson`. These commands made a backup of it:

    learnetcd serve --name m1
    learnetcd ctl set lesson kept
    learnetcd ctl backup --data-dir m1.etcd --backup-dir copy

Then its disk died, and m1 with it. Only the folder `copy` is left. Write the commands that start a
server with this key, under another id than m1 had. The check carries them out, and asks the server.
""",
    hints=Hints(
        question="A backup has no members, so a server can't simply start on it. Which command "
        "makes a data directory of it? And from which two settings is an id computed (chapter 1)?",
        rule="docs/clients.md, Backup and restore: `learnetcd ctl restore` makes the data "
        "directory of a new member. If the new cluster has the addresses of the old one, give it "
        "a token of its own, with `--initial-cluster-token`.",
        near="Two commands. `learnetcd ctl restore --backup-dir copy --name m1` still needs a "
        "token, and then `learnetcd serve --name m1` finds the directory.",
    ),
    judge=it_is_back_under_another_id,
    before=M1,
    spoil=lose_the_disk,
)

# --- quizzes --------------------------------------------------------------------------------------

MAY_IT_FORGET = Quiz(
    name="may_it_forget",
    question="S3 has been switched off since yesterday. May S1 and S2 forget entries that S3 has "
    "never seen?",
    options=(
        Right(
            "Yes, as soon as they have a snapshot of the store on their disks.",
            "S3 gets the snapshot. If the members waited for S3, one dead machine could fill the "
            "disks of all others.",
        ),
        Wrong(
            "No: they keep an entry until all members have it.",
            belief="M19",
            refuted_by="shrinking-log",
            because="S3 has seen no entry, and the two others forget four of them.",
        ),
        Wrong(
            "No: S3 would lack these writes for ever.",
            belief="M28",
            refuted_by="shrinking-log",
            because="S3 never gets the entry y=1, and has y=1 in the end. It is in the snapshot.",
        ),
    ),
)

DELETED_BY_MISTAKE = Quiz(
    name="deleted_by_mistake",
    question="A script has deleted all keys. There are three members, and each has a snapshot on "
    "its disk. How do you get the keys back?",
    options=(
        Right(
            "From a backup that was made before, if there is one.",
            "The snapshots belong to the members, and follow the log. The log says: deleted.",
        ),
        Wrong(
            "Restart the members: each begins with its snapshot.",
            belief="M16",
            refuted_by="deleted-everywhere",
            because="S3 does begin with its snapshot, and x is there for a moment. Then S3 carries "
            "out the entries behind it, and one of them deletes x.",
        ),
        Wrong(
            "Start a member that was off at that time: the others get the keys from it.",
            belief="M16",
            refuted_by="deleted-everywhere",
            because="S3 was off. It gets what it missed from the leader, not the other way round.",
        ),
    ),
)

UNDER_THE_OLD_ID = Quiz(
    name="under_the_old_id",
    question="One of three members has lost its disk. You have yesterday's backup of it. May it "
    "come back with that, under its old id?",
    options=(
        Right(
            "No. Remove it, and add a new member with an empty disk.",
            "The two others know all. A backup is for the day on which no majority is left.",
        ),
        Wrong(
            "Yes: the leader sends it what has happened since yesterday.",
            belief="M4",
            refuted_by="lost-disk",
            because="The leader can send entries, but not the votes that the member has given "
            "since. In this run S2 votes a second time in term 1.",
        ),
        Wrong(
            "Yes, if no key was written since yesterday.",
            belief="M4",
            refuted_by="lost-disk",
            because="No key is written in this run. An election is enough: S2 has forgotten its "
            "vote, and two members lead term 1.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Say what a late member gets, and bring a lost cluster back from a copy.",
    exercises=(ENTRIES_OR_SNAPSHOT, COMPACT, IN_THE_FILE, RESTORE),
    quizzes=(MAY_IT_FORGET, DELETED_BY_MISTAKE, UNDER_THE_OLD_ID),
    statements=(
        Statement("A log may forget what a snapshot on the disk has.", "shrinking-log"),
        Statement("No number of copies brings a deleted key back.", "deleted-everywhere"),
        Statement("A v3 snapshot has no key that was written by v2.", "two-stores"),
    ),
)
