"""TODO: The exercises of chapter N: its subject."""

from learnetcd_lessons.checks.exercise import Hints, MakeIt, Quiz, Right, Statement, Wrong
from learnetcd_lessons.checks.goals import leaders
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------


def s1_leads(run: Run) -> str:
    """TODO: return a sentence about what is missing, or ""."""
    return (
        ""
        if any(1 in elected for elected in leaders(run).values())
        else "S1 has not been elected yet."
    )


LEAD = MakeIt(
    name="lead",
    number=1,
    title="TODO: elect S1",
    task="""
TODO: Make S1 the leader.
""",
    hints=Hints(
        question="TODO: what does a member need to become the leader?",
        rule="TODO: Raft §5.2: a candidate with the votes of a majority becomes leader.",
        near_solution="TODO: S1 must start an election, and its messages need time to arrive.",
    ),
    goal=s1_leads,
)

# --- quizzes --------------------------------------------------------------------------------------

FIRST_QUESTION = Quiz(
    name="first_question",
    question="TODO: All three members vote for themselves. What happens next?",
    options=(
        Right("TODO: There is another election.", why="TODO: the candidates time out again"),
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
    summary="TODO: what a reader can do afterward, in one sentence.",
    exercises=(LEAD,),
    quizzes=(FIRST_QUESTION,),
    statements=(
        Statement("TODO: a statement that summarizes the chapter.", "split"),
        Statement("TODO: a second one.", "vote-once"),
        Statement("TODO: a third one.", "first-leader"),
    ),
)
