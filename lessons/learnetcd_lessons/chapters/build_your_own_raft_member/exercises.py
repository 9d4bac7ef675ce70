"""The exercises of chapter 17: its quiz, and the appendix's tests of the learner's whole member."""

from learnetcd_lessons.checks.exercise import Hints, OwnMember, Quiz, Right, Statement, Wrong
from learnetcd_lessons.checks.own_member import (
    check_known_bugs,
    compare_with_reference,
    run_fault_tests,
    run_smoke_test,
)
from learnetcd_lessons.checks.own_server import check_with_real_cluster
from learnetcd_lessons.content.chapter import read_chapter

# --- the tests ------------------------------------------------------------------------------------

FIRST_LIFE = OwnMember(
    name="first_life",
    optional=True,
    shown_in="full",
    title="Pass a smoke test",
    task="""
Three of your members must elect a leader and commit a write. The leader then crashes, and the other
two must elect a new one and commit another write. Finally, the old leader restarts and catches up.
""",
    hints=Hints(
        question="At which step did the cluster stop, and which of your functions decides it?",
        rule="Elections and commits both need only a majority (Raft Figure 2), so two of three "
        "members must be enough.",
        near_solution="If no leader is elected, check `grant_vote` and `quorum`. If a write never "
        "commits, call `advance_commit` by hand with one match index that lags behind.",
    ),
    run_simulation=run_smoke_test,
    success_message="Your members elect a leader, replicate writes and survive a crash. So far, "
    "though, only one thing has gone wrong at a time.",
)

STORMS = OwnMember(
    name="storms",
    optional=True,
    shown_in="full",
    title="Survive random faults",
    task="""
Your members go through four randomized runs with crashes, partitions, slow disks, and lost,
duplicated or reordered messages. Every invariant must hold after every step.
""",
    hints=Hints(
        question="Which invariant was violated, and which of your functions protects it?",
        rule="Raft Figure 3 lists the five main invariants, and chapter 8 shows which rule each "
        "one relies on.",
        near_solution="Open the recording, which starts one step before the violation. Select the "
        "member that the message names, and step backward, asking why, until you find its first "
        "wrong decision.",
    ),
    run_simulation=run_fault_tests,
    success_message="No invariant was violated in these runs. To try more, run `learnetcd "
    "check swarm --impl raft.py`.",
)

KNOWN_BUGS = OwnMember(
    name="known_bugs",
    optional=True,
    shown_in="full",
    title="Avoid the known bugs",
    task="""
Your members play a set of scenes, each of which exposes a known Raft bug. A short run of the model
checker then tries other orders of events.
""",
    hints=Hints(
        question="What does the failing scene claim, and which chapter explains that rule?",
        rule="Each scene cites the section of the Raft paper that it tests. A command such as "
        "`learnetcd tui --scene figure7-a` plays it with the reference implementation.",
        near_solution="Open the scene twice, once with `--impl raft.py`, and step through both "
        "runs until they differ.",
    ),
    run_simulation=check_known_bugs,
    success_message="Your members pass every scene, and a short search found nothing. For a deeper "
    "search, run `learnetcd check model --impl raft.py`.",
)

REFERENCE = OwnMember(
    name="reference",
    optional=True,
    shown_in="full",
    title="Match the reference",
    task="""
Your functions must return the same results as the reference implementation's, first during
simulated runs and then on a systematic set of small inputs. The check reports the first difference.
""",
    hints=Hints(
        question="Is your result wrong, or only different?",
        rule="Some inputs rarely occur in a run, such as an even number of members or a write "
        "with two conditions. The rules of Raft Figure 2 and of the store apply to them as well.",
        near_solution="The message describes the whole input. Call your function with it in a "
        "Python shell, and trace through the code.",
    ),
    run_simulation=compare_with_reference,
    success_message="Every result matches the reference implementation's.",
)

BESIDE_ETCD = OwnMember(
    name="beside_etcd",
    optional=True,
    shown_in="full",
    title="Join a real etcd cluster",
    task="""
The check starts your member and two etcd servers on this machine. It writes through your member and
reads through another. Your member must then serve as the leader, and recover after being killed. If
etcd isn't installed, two learnetcd members take its place.
""",
    hints=Hints(
        question="Does your code assume anything that is true only in the simulator?",
        rule="Real member IDs are 64-bit numbers, values can be any text, and the clock keeps "
        "running while your code computes.",
        near_solution="Run `learnetcd cluster --impl raft.py --etcd` and write a key. If m1 exits, "
        "its last line names the line of your file that failed.",
    ),
    run_servers=check_with_real_cluster,
)

# --- quiz -----------------------------------------------------------------------------------------

WHAT_IT_PROVES = Quiz(
    name="what_it_proves",
    question="An implementation commits any entry that a majority has, even one from an earlier "
    "term. Which test could make it lose an acknowledged write?",
    options=(
        Right(
            "Change the leader several times while the logs differ.",
            why="one leader must commit an old entry, and a member with a newer entry at that "
            "index must then win and overwrite it, as in the Raft paper's Figure 8",
        ),
        Wrong(
            "Send a million writes from many clients at the same time.",
            belief="M34",
            refuted_by="fig8",
            because="Load creates no entries of an earlier term. Here, it takes several elections.",
            correction="Under a single leader, no entry is from an earlier term.",
        ),
        Wrong(
            "Kill the leader once, just after a majority has an entry.",
            belief="M2",
            refuted_by="fig8",
            because="After one crash, only a member with the entry can win. Here, a rival entry "
            "with a later term exists first.",
            correction="The next leader has that entry, and no other log conflicts with it.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Plant five bugs in your etcd, and see which kind of test finds each.",
    exercises=(FIRST_LIFE, STORMS, KNOWN_BUGS, REFERENCE, BESIDE_ETCD),
    quizzes=(WHAT_IT_PROVES,),
    statements=(
        Statement("A simple run puts few of Raft's rules to the test.", "one-write"),
        Statement("A cluster that appears to work may still have a safety bug.", "fig8"),
        Statement("Some rules matter only in rare runs, so tests must seek those out.", "fig8-on"),
    ),
)
