"""The exercises of chapter 14: how a change of members changes the majority."""

from __future__ import annotations

from learnetcd.core.raft.configuration import ConfigChange, changed
from learnetcd_lessons.checks.exercise import (
    BreakIt,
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


def is_written(request: int) -> tuple[Option, Option]:
    """Two answers: a write was answered in time, or not."""
    return (
        Option("it is told that x=1 is written", f"c{request} done"),
        Option("it gets no such answer", f"not c{request} done"),
    )


WRITE = "put S1 x=1; run 6 s"

STILL_WRITING = Predict(
    name="still_writing",
    title="Can it still write?",
    task="""
S1 leads. An operator changes the members at S1, one change after the other. Then a client asks S1
to write `x=1`, and waits for five seconds. What does the client get?
""",
    hints=Hints(
        question="How many members does the cluster have after the changes, and how many of them "
        "run? Could each change itself be decided?",
        rule="Thesis §4.1: a change of members is an entry, and needs a majority like any other. "
        "When it is applied, the new members count. All voters count, also those that do not run.",
        near="Write down two numbers after each change: the voters, and those of them that run. "
        "The next entry needs more than half of the voters. A learner is no voter.",
    ),
    rounds=(
        Round(
            "Three members, and S3 is dead. S4 is added. Its machine is still in the post.",
            is_written(2),
            start="elect S1; crash S3",
            then=f"change S1 +S4; settle; {WRITE}",
        ),
        Round(
            "The same, but S3 is removed before S4 is added.",
            is_written(3),
            start="elect S1; crash S3",
            then=f"change S1 -S3; settle; change S1 +S4; settle; {WRITE}",
        ),
        Round(
            "Three members, all alive. S4 is added, and then S5. Neither has been started.",
            is_written(3),
            start="elect S1",
            then=f"change S1 +S4; settle; change S1 +S5; settle; {WRITE}",
        ),
        Round(
            "Two members, and S2 is dead. S2 is removed.",
            is_written(2),
            setup="members S1 S2",
            start="elect S1; crash S2",
            then=f"change S1 -S2; settle; {WRITE}",
        ),
        Round(
            "One member. S2 is added as a learner, and has not been started.",
            is_written(2),
            setup="members S1",
            start="elect S1",
            then=f"change S1 +S2 learner; settle; {WRITE}",
        ),
        Round(
            "Five members; S4 and S5 are dead. Both are removed. Then S3 dies, too.",
            is_written(3),
            setup="members S1 S2 S3 S4 S5",
            start="elect S1; crash S4; crash S5",
            then=f"change S1 -S4; settle; change S1 -S5; settle; crash S3; {WRITE}",
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------

TWO_LEADERS = BreakIt(
    name="two_leaders",
    title="Two leaders in one term",
    task="""
Here a leader accepts a change of members while another one is under way (`broken one-change` in the
head). S1 leads S1, S2 and S3. S4 and S5 run, and wait to be added.

Make two members win the same term, in at most 8 acts. (Waiting does not count.)
""",
    hints=Hints(
        question="Which majority of three members and which majority of five share no member? "
        "What must S2 and S3 not know?",
        rule="Thesis §4.1: if several servers are added at once, the old and the new configuration "
        "can have disjoint majorities. A member counts by the changes that it has applied.",
        near="S1 adds S4 and S5. It needs S3 to decide both changes, but S3 must not learn that "
        "they are decided: `cut 2|145 1>3` lets S3 answer and hear nothing. Then S3 stands with "
        "S2, and S4 with S1 and S5.",
    ),
    twin="one-change",
    breaks="election safety",
    most_acts=8,
)

# --- code -----------------------------------------------------------------------------------------

START_CHANGE = Code(
    name="start_change",
    title="May this change begin?",
    task="""
Write `start_change(leader)`: whether a leader may put a change of members into its log now.

A cluster may also be between two sets of voters (`leader.is_joint`). Then the only change that may
begin is the one that ends this state (`leader.leaves_joint`). At other times there is nothing to
end, and that change is refused.

The check compares your answers with ours. Then a whole cluster changes its members with your
function.
""",
    hints=Hints(
        question="From when on do the members count by a change: when it is in the log, when it is "
        "decided, or when it is applied? Which two numbers of the leader tell whether that is "
        "over?",
        rule="Thesis §4.1: a leader starts no change before the one before it is done. In etcd a "
        "change is done when it is applied.",
        near="The last change is done if its index is not above `applied_index`. And `is_joint` "
        "and `leaves_joint` must be both true, or both false.",
    ),
    part="start_change",
    our_code=(
        "learnetcd.core.raft.rules:START_CHANGE",
        "learnetcd.core.raft.membership:checked_payload",
    ),
)

# --- real servers ---------------------------------------------------------------------------------

PEERS = "m1=http://127.0.0.1:2380,m2=http://127.0.0.1:2382,m3=http://127.0.0.1:2384"


def member(number: int) -> str:
    """The command that starts one of the first three members."""
    client, peer = (f"http://127.0.0.1:{port + 2 * number}" for port in (2377, 2378))
    return (
        f"learnetcd serve --name m{number} --strict-reconfig-check=false "
        f"--listen-client-urls {client} --advertise-client-urls {client} --listen-peer-urls {peer} "
        f"--initial-advertise-peer-urls {peer} --initial-cluster {PEERS}\n"
    )


ONE_DIED = f"""
{member(1)}{member(2)}{member(3)}
learnetcd ctl set lesson kept
stop m3
rm -r m3.etcd
"""


def most_members(servers: Servers) -> int:
    """The largest number of voters that the cluster has ever had, by the log of m1."""
    stored = on_disk(servers.folder, "m1").stored
    configuration = stored.snapshot.configuration
    most = len(configuration.voters)
    for entry in stored.entries:
        if isinstance(entry.payload, ConfigChange):
            configuration = changed(configuration, entry.payload)
            most = max(most, len(configuration.voters))
    return most


def three_again_and_never_four(servers: Servers) -> str:
    """Three members have the key, and no change has raised the majority above the living."""

    def check() -> str:
        if (count := len(servers.members())) != 3:
            return f"There are {count} members at the end, and there should be three."
        if len(servers.running) != 3:
            return f"{len(servers.running)} of the three members run."
        for number, server in enumerate(servers.running):
            node = servers.ask(number, "/v2/keys/lesson")["node"]
            assert isinstance(node, dict), "a key"
            if node["value"] != "kept":
                return f"{server.name} has another value of /lesson."
        if (most := most_members(servers)) > 3:
            return (
                f"m1, m2 and the new member run, and have the key. But for a moment there were "
                f"{most} members, and {most // 2 + 1} of them had to agree. Only two ran. If the "
                "new one had not started, no client could write any more."
            )
        return ""

    return servers.wait(check)


REPLACE = Commands(
    name="replace",
    title="Replace a dead member",
    task="""
Three members have a key `/lesson`: m1, m2 and m3. The machine of m3 has burnt, with its disk. Write
the commands that put a new member in its place. At no moment may the cluster need more members than
run.

    m1    clients http://127.0.0.1:2379    peers http://127.0.0.1:2380
    m2    clients http://127.0.0.1:2381    peers http://127.0.0.1:2382
    m3    clients http://127.0.0.1:2383    peers http://127.0.0.1:2384

`$m3` stands for the id of m3. The check starts the three servers, ends m3, and carries out your
commands. The servers run with `--strict-reconfig-check=false`, so they do not stop you from a
mistake.
""",
    hints=Hints(
        question="Two of three members run. How many must agree after a fourth one was added, and "
        "how many after the dead one was removed?",
        rule="etcd, runtime reconfiguration: remove the failed member first, then add the new one. "
        "Start it with `--initial-cluster-state existing`, and with the members that are there "
        "now in `--initial-cluster`.",
        near="Three commands: `learnetcd ctl member remove` with the id of m3, `learnetcd ctl "
        "member add` with a name and an address for peers, and `learnetcd serve --name m4 ...`. "
        "The new member's `--initial-cluster` has m1, m2 and m4.",
    ),
    judge=three_again_and_never_four,
    before=ONE_DIED,
)

# --- quizzes --------------------------------------------------------------------------------------

TWO_NEW_ONES = Quiz(
    name="two_new_ones",
    question="Three members shall become five. May both new ones be added in the same moment, if "
    "all five machines run?",
    options=(
        Right(
            "No: two of the old members may decide something while the three others decide "
            "something else.",
            "The members do not hear of the change at the same time. One by one, the majorities "
            "before and after always share a member.",
        ),
        Wrong(
            "Yes: the new list is an entry of the log, so all members agree on it.",
            belief="M14",
            refuted_by="two-at-once",
            because="The lists are in the log here, too. But S3 has not yet heard that they are "
            "decided, and still counts three members.",
        ),
        Wrong(
            "Yes: five members are safer than three, so the change can only help.",
            belief="M9",
            refuted_by="two-at-once",
            because="In this run five members apply different entries at the same index.",
        ),
    ),
)

THE_SECOND_MEMBER = Quiz(
    name="the_second_member",
    question="A cluster of one gets a second member, by `member add`. The second server has not "
    "been started yet. Can clients write?",
    options=(
        Right(
            "No: two members count, and both are needed.",
            "So start the second server at once. Have its command ready before you add it.",
        ),
        Wrong(
            "Yes: a member counts only when it runs.",
            belief="M36",
            refuted_by="grow-from-one",
            because="x=2 waits until S2 has started.",
        ),
        Wrong(
            "Yes: S1 leads, and has all the data.",
            belief="M24",
            refuted_by="grow-from-one",
            because="S1 has x=2 in its log, and may not decide it alone.",
        ),
    ),
)

A_LEARNER_HELPS = Quiz(
    name="a_learner_helps",
    question="A cluster has two voters and a learner. One voter dies. The learner has every entry. "
    "Does the cluster go on?",
    options=(
        Right(
            "No: one of two voters is no majority.",
            "A learner must become a voter before it can help, and that is a change, which needs a "
            "majority itself.",
        ),
        Wrong(
            "Yes: two of the three members have each new entry.",
            belief="M2",
            refuted_by="learner",
            because="S1 knows that the learner has x=2, and still may not count it.",
        ),
        Wrong(
            "Yes: the leader makes the learner a voter in place of the dead one.",
            belief="M36",
            refuted_by="learner",
            because="The dead voter still counts, so nothing can be decided, and no such change.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Add, remove and replace members without losing the majority.",
    exercises=(TWO_LEADERS, START_CHANGE, STILL_WRITING, REPLACE),
    quizzes=(TWO_NEW_ONES, THE_SECOND_MEMBER, A_LEARNER_HELPS),
    statements=(
        Statement("Members change one at a time, so that majorities overlap.", "two-at-once"),
        Statement("A new member counts before it runs.", "grow-from-one"),
        Statement("A dead member is removed before its successor is added.", "replace-member"),
    ),
)
