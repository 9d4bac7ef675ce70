"""TODO: The exercises of chapter N: its subject."""

from __future__ import annotations

from learnetcd_lessons.checks.exercise import Hints, MakeIt, Quiz, Right, Statement, Wrong
from learnetcd_lessons.checks.goals import leaders
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------


def s1_leads(run: Run) -> str:
    """TODO: return what is missing, in a sentence, or ""."""
    return "" if any(1 in elected for elected in leaders(run).values()) else "S1 does not lead yet."


LEAD = MakeIt(
    name="lead",
    title="TODO: make S1 lead",
    task="""
TODO: Make S1 the leader. Fewer acts are better.
""",
    hints=Hints(
        question="TODO: what does a member need in order to lead?",
        rule="TODO: Raft §5.2: a candidate with the votes of a majority becomes leader.",
        near="TODO: S1 must stand, and then its messages need time.",
    ),
    goal=s1_leads,
)

# --- quizzes --------------------------------------------------------------------------------------

FIRST_QUESTION = Quiz(
    name="first_question",
    question="TODO: All three members vote for themselves. What happens next?",
    options=(
        Right("TODO: There is another election.", "TODO: the next term gets a leader."),
        Wrong(
            "TODO: The cluster has split.",
            belief="M10",
            refuted_by="split",
            because="TODO: what the run shows instead.",
        ),
        Wrong(
            "TODO: An operator must restart a member.",
            belief="M23",
            refuted_by="split",
            because="TODO: what the run shows instead.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="TODO: what a reader can do afterwards, in one sentence.",
    exercises=(LEAD,),
    quizzes=(FIRST_QUESTION,),
    statements=(
        Statement("TODO: a sentence that the reader can defend now.", "split"),
        Statement("TODO: a second one.", "vote-once"),
        Statement("TODO: a third one.", "first-leader"),
    ),
)
