"""The exercises of chapter 17: a ladder for the learner's whole member."""

from __future__ import annotations

from learnetcd_lessons.checks.exercise import Hints, OwnMember, Quiz, Right, Statement, Wrong
from learnetcd_lessons.checks.own_member import (
    answers_as_ours,
    keeps_rules,
    lives,
    survives_storms,
)
from learnetcd_lessons.checks.own_server import serves_beside_etcd
from learnetcd_lessons.content.chapter import read_chapter

# --- the ladder -----------------------------------------------------------------------------------

FIRST_LIFE = OwnMember(
    name="first_life",
    title="A first life",
    task="""
Three of your members elect a leader. A client writes, the leader dies, another one is elected, and
a client writes again. Then the dead member comes back and gets what it has missed.
""",
    hints=Hints(
        question="Which of your functions had to say yes for the cluster to go on?",
        rule="Raft Figure 2: an election needs votes, a write needs copies, and both need a "
        "majority. With one member dead, two of three must be enough.",
        near="The check names the last rules that said no. If it names `grant_vote`, ask what the "
        "voter has promised before. If it names `advance_commit`, count the members by hand.",
    ),
    faces=lives,
    praise="Your members elect, write, lose a leader, and go on. But only one thing went wrong at "
    "a time.",
)

STORMS = OwnMember(
    name="storms",
    title="Four storms",
    task="""
Now messages are lost, doubled and overtaken. Members crash, links break, disks are slow. After each
step all invariants are checked: is there one leader in a term? Is what was decided still there?
""",
    hints=Hints(
        question="Which promise was broken, and which of your functions gives it?",
        rule="Raft Figure 3 has the five promises of the whole cluster. The check names the "
        "invariant that was broken, and says what it promises.",
        near="Open the run. It begins one step before the fall. Press ? on the member that the "
        "sentence names, then go back with `,` until you see the first wrong answer.",
    ),
    faces=survives_storms,
    praise="Four storms broke no promise. Other ones may: `learnetcd check swarm --own raft.py` "
    "goes on for as long as you like.",
)

KNOWN_BUGS = OwnMember(
    name="known_bugs",
    title="The traps of others",
    task="""
Each of these scenes once caught a member with a known bug. Your members play all of them. Then a
search tries orders of events that neither a scene nor a storm has.
""",
    hints=Hints(
        question="What does the claim of the scene say, and which chapter told it?",
        rule="The scene has its source in its second line: `learnetcd tui --scene NAME` shows it, "
        "with our members.",
        near="Open the scene twice: with our members, and with yours (`--own raft.py`). Step both "
        "with `.` up to the first line that differs.",
    ),
    faces=keeps_rules,
    praise="No scene caught your members, and the short search found nothing. `learnetcd check "
    "model --own raft.py` searches deeper.",
)

REFERENCE = OwnMember(
    name="reference",
    title="The first difference",
    task="""
Your functions and ours get the same questions: first in runs, then all small ones there are. The
check names the first answer that differs, and the rule behind ours.
""",
    hints=Hints(
        question="Is your answer wrong, or is it only not ours?",
        rule="A cluster with an even number of members, a learner, a key with two conditions: such "
        "questions are rare in a run, and each has its chapter.",
        near="The sentence has the whole question. Call your function with it in a Python shell, "
        "and go through its lines.",
    ),
    faces=answers_as_ours,
    praise="All your answers are ours. So where we are wrong, you are wrong, too.",
)

BESIDE_ETCD = OwnMember(
    name="beside_etcd",
    title="Beside two real etcds",
    task="""
The check starts three servers on this machine: yours, and two real etcds. `etcdctl` writes at
your member and reads at another one. Your member leads them for a while. Then it is killed, and
must come back. Where etcd is not installed, two of our members stand in for it.
""",
    hints=Hints(
        question="What is there in a real cluster that no simulated one has?",
        rule="Real ids have 64 bits, real values are any text, and real time goes on while your "
        "code computes.",
        near="Do by hand what the check does: `learnetcd cluster --own raft.py --etcd`, and "
        "`etcdctl` in a second terminal. The last line of m1 has the place in your file.",
    ),
    serves=serves_beside_etcd,
)

# --- quiz -----------------------------------------------------------------------------------------

WHAT_IT_PROVES = Quiz(
    name="what_it_proves",
    question="A member commits whatever a majority holds, also entries of older terms (chapter 8). "
    "It has run for a year, and no write was lost. What do you know?",
    options=(
        Right(
            "That what breaks it has not happened yet.",
            "It takes three elections at the wrong moments. In a storm they come within seconds.",
        ),
        Wrong(
            "That its rule is good enough in practice.",
            belief="M34",
            refuted_by="fig8",
            because="Here the right moments come, and a decided write is gone.",
        ),
        Wrong(
            "That the rule about older terms is not needed.",
            belief="M2",
            refuted_by="fig8",
            because="A majority holds the entry, and it is overwritten all the same.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Run a member of your own beside real etcds, and say what each check of it proves.",
    exercises=(FIRST_LIFE, STORMS, KNOWN_BUGS, REFERENCE, BESIDE_ETCD),
    quizzes=(WHAT_IT_PROVES,),
    statements=(
        Statement("One write asks nearly every part of a member.", "one-write"),
        Statement("A cluster that works may still have a broken rule.", "fig8"),
        Statement("Only the worst run shows what a rule is for.", "fig8-on"),
    ),
)
