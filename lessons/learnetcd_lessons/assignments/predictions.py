"""Predictions that vary by student: each question is a random fault schedule on five members.

    questions = draw_questions("predict.votes", seed)
    questions[0].correct_index()            plays the run; no answer is stored anywhere

A student's sheet contains only the questions. Grading draws them again from the teacher's seed, so
a change to a generator changes the answers to sheets that have already been handed out. Add a topic
instead.

A generator writes two lists of scene commands: `start` leads to the state that the student sees,
and `then` is the part whose outcome the student predicts.
"""

import re
import textwrap
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.stepping.session.build_views.cluster_view import ClusterViewBuilder
from learnetcd.stepping.session.views import MemberView
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import read_text
from learnetcd_lessons.checks.exercise import Option, Round
from learnetcd_lessons.checks.verdict import ExerciseResult, result_from_error
from learnetcd_lessons.grading import answer_sheet
from learnetcd_lessons.grading.command_summary import summarize_commands

QUESTIONS = 5
"""The number of questions on a sheet."""
MEMBERS = ("S1", "S2", "S3", "S4", "S5")
SETUP = f"members {' '.join(MEMBERS)}; api v3"
CATCH_UP = "run 300 ms"
"""Long enough for heartbeats to reach everyone, and too short for an election timeout."""
MEMBER = re.compile(r"S\d")
PRINTED_QUESTION = re.compile(r"(?P<question>.*)\n(?s:.*?)Then:(?P<commands>(.+\n)+)")


class Dice:
    """Random choices that, unlike `random`'s, are the same in every version of Python."""

    def __init__(self, seed: int) -> None:
        self._seed = seed % (1 << 31)
        self._count = 0

    def roll(self, low: int, high: int) -> int:
        """Return a number from `low` to `high`."""
        self._count += 1
        return low + draw(self._seed, member=1, counter=self._count, below=high - low + 1)

    def sample[Item](self, items: Sequence[Item], count: int) -> list[Item]:
        """Return some of the items, in random order."""
        remaining = list(items)
        return [remaining.pop(self.roll(0, len(remaining) - 1)) for _ in range(count)]


@dataclass(frozen=True, slots=True)
class Question:
    """A prediction, and a way to read its answer from the end of its run."""

    round: Round
    measure: Callable[[World], int] | None = None
    """Returns the number that is asked for. Without it, the options have conditions."""

    def correct_index(self) -> int:
        """Play the run, and return the index of the correct option."""
        runner, _ = answer_sheet.run_to_end(self.round)
        if self.measure is None:
            return answer_sheet.correct_option_index(self.round, runner.world)
        texts = [option.text for option in self.round.options]
        return texts.index(str(self.measure(runner.world)))


def number_question(
    text: str, choices: range, start: list[str], then: list[str], measure: Callable[[World], int]
) -> Question:
    """Return a question whose answer is a number."""
    options = tuple(Option(str(number), holds="") for number in choices)
    return Question(Round(text, options, SETUP, "; ".join(start), "; ".join(then)), measure)


def partition(side: Sequence[str]) -> str:
    """Return the command that separates some members from the others."""
    others = [member for member in MEMBERS if member not in side]
    groups = "".join(sorted(side)) + "|" + "".join(others)
    return f"partition {groups.replace('S', '')}"


def _puts(member: str, keys: str, count: int) -> list[str]:
    """Return the commands that write the first `count` of some one-letter keys."""
    return [f"put {member} {key}" for key in keys[:count]]


def member_views(world: World) -> dict[str, MemberView]:
    """Return the members' states, by name."""
    return {member.name: member for member in ClusterViewBuilder(world).members()}


# --- the topics -----------------------------------------------------------------------------------


def election_question(dice: Dice) -> Question:
    """The first member to time out wins, among those that can reach a majority."""
    ticks = dict(zip(MEMBERS, dice.sample(range(10, 19), 5), strict=True))
    timers = [f"timer {member} {count}" for member, count in ticks.items()]
    earliest = sorted(MEMBERS, key=ticks.__getitem__)
    faults = [partition(dice.sample(earliest[:4], dice.roll(1, 2)))]
    crash_count = dice.roll(0, 3) // 2  # 0 or 1
    faults += [f"crash {member}" for member in dice.sample(MEMBERS, crash_count)]
    options = [Option(member, f"{member} leads") for member in MEMBERS]
    return Question(
        Round(
            "The cluster has just started. Which member is the leader at the end?",
            (*options, Option("no member", "not leader")),
            "; ".join([SETUP, *timers]),
            then="; ".join([*faults, "run 1950 ms"]),
        )
    )


def vote_question(dice: Dice) -> Question:
    """A member votes only for a candidate whose log is at least as up to date as its own."""
    first, second, *others = dice.sample(MEMBERS, 5)
    stranded_count = dice.roll(0, 1)
    minority = [first, *others[:stranded_count]]
    followers = others[stranded_count:]

    # The first leader appends entries that only a minority receives.
    start = [f"elect {first}", f"put {first} a", "settle", partition(minority)]
    start += _puts(first, "bcd", dice.roll(1, 3))
    start += ["run 30 ms", *(f"crash {member}" for member in minority), "heal"]

    # Two followers of the second leader crash between its writes, so their logs may differ.
    start.append(f"elect {second}")
    crashed_followers = dice.sample(followers, 2)
    for key, member in zip("xy", crashed_followers, strict=True):
        if dice.roll(0, 1):
            start += [f"put {second} {key}", "run 50 ms"]
        start.append(f"crash {member}")
    start += [f"put {second} z", "run 50 ms", f"crash {second}", "run 50 ms"]
    start += [f"restart {member}" for member in (*minority, *crashed_followers, second)]

    # The candidate's new term must be above all others, so it has to know the latest one.
    (candidate,) = dice.sample([second, *followers], 1)
    absent = dice.sample([member for member in MEMBERS if member != candidate], dice.roll(0, 1))

    def count_votes(world: World) -> int:
        views = member_views(world)
        ballot = (views[candidate].term, views[candidate].id)
        return sum((view.term, view.vote) == ballot for view in views.values())

    then = [*(f"crash {member}" for member in absent), f"time out {candidate}", "run 15 ms"]
    text = f"How many members vote for {candidate} in its new term, including {candidate} itself?"
    return number_question(text, range(1, 6), start, then, count_votes)


def commit_question(dice: Dice) -> Question:
    """An entry is committed once a majority stores it, even long after it was written."""
    leader, *followers = dice.sample(MEMBERS, 5)
    down = followers[:2]
    start = [f"elect {leader}", "settle", *(f"crash {member}" for member in down)]
    then = []
    # A bare majority is running. Before each write, a follower may restart or crash.
    for key in "abcde":
        up = [member for member in followers if member not in down]
        if key in "bcd" and down and dice.roll(0, 4) == 0:
            restarted = down.pop(dice.roll(0, len(down) - 1))
            then.append(f"restart {restarted}")
        elif up and dice.roll(0, 2) == 0:
            down += dice.sample(up, 1)
            then.append(f"crash {down[-1]}")
        then += [f"put {leader} {key}=1", CATCH_UP]
    text = f"What is {leader}'s commit index at the end? A leader never steps down on its own here."
    return number_question(
        text, range(6), start, then, lambda world: member_views(world)[leader].commit_index
    )


def repair_question(dice: Dice) -> Question:
    """A follower keeps its log until an entry from the new leader conflicts with it."""
    first, partner, *majority = dice.sample(MEMBERS, 5)
    second = majority[0]

    # The first leader commits some entries, and then appends more that only its partner receives.
    start = [f"elect {first}"]
    start += _puts(first, "ab", dice.roll(1, 2))
    start += ["settle", partition([first, partner])]
    start += _puts(first, "cde", dice.roll(1, 3))
    start += ["run 30 ms", f"crash {first}", f"crash {partner}", "run 30 ms", "heal"]

    start += [f"elect {second}", "settle"]
    start += _puts(second, "xyz", dice.roll(0, 3))
    start.append("run 50 ms")

    # One of the two returns, and may be cut off from the second leader.
    (member,) = dice.sample([first, partner], 1)
    then = [f"restart {member}"]
    if dice.roll(0, 1):
        then.insert(0, partition([member, *dice.sample(majority, 1)]))
    then += [f"put {second} w=1", "run 500 ms"]
    text = f"How many entries does {member}'s log have at the end?"
    return number_question(
        text, range(1, 7), start, then, lambda world: member_views(world)[member].last_index
    )


def read_question(dice: Dice) -> Question:
    """A serializable read sees what one member has applied; a linearizable one needs a quorum."""
    order = dice.sample(MEMBERS, 5)
    leader, first, second = order[:3]
    old, middle, new = dice.sample(range(1, 10), 3)
    start = [f"elect {leader}", f"v3 put {leader} x={old}", "settle", CATCH_UP]
    then = [partition([first]), f"v3 put {leader} x={middle}", CATCH_UP, "heal"]
    minority = [first, *dice.sample([leader, second], 1)]
    then += [partition(minority), f"v3 put {leader} x={new}", CATCH_UP]
    (reader,) = dice.sample(order[:4], 1)
    # A linearizable read is asked for only where a later election cannot change its result.
    is_serializable = dice.roll(0, 2) > 0 or (leader in minority and reader not in minority)
    mode = "serializable" if is_serializable else "linearizable"
    get = f"v3 get {reader} x"
    if is_serializable:
        get += " serializable"
    then += [get, "run until answered c4"]  # the read is the fourth request
    options = [Option(str(value), f"c4 done x={value}") for value in sorted((old, middle, new))]
    return Question(
        Round(
            f"x is {old} on all members. What does the {mode} read at {reader} return?",
            (*options, Option("a timeout", "c4 unknown")),
            SETUP,
            "; ".join(start),
            "; ".join(then),
        )
    )


@dataclass(frozen=True, slots=True)
class Topic:
    """A kind of question."""

    title: str
    chapter: int
    """The chapter that teaches it."""
    generate: Callable[[Dice], Question]


TOPICS = {
    "predict.elections": Topic("Predict the leader", 3, election_question),
    "predict.votes": Topic("Count the votes", 3, vote_question),
    "predict.commits": Topic("Predict the commit index", 5, commit_question),
    "predict.repair": Topic("Predict a repaired log", 7, repair_question),
    "predict.reads": Topic("Predict a read", 9, read_question),
}


# --- sheets ---------------------------------------------------------------------------------------


def draw_questions(id_: str, seed: int) -> list[Question]:
    """Return one student's questions on a topic."""
    dice = Dice(seed)
    return [TOPICS[id_].generate(dice) for _ in range(QUESTIONS)]


def sheet_path(folder: Path, id_: str) -> Path:
    """Return the path of a topic's sheet: `predictions/votes.txt`."""
    return folder / "predictions" / f"{id_.partition('.')[2]}.txt"


def format_sheet(id_: str, student: str, questions: Sequence[Question]) -> str:
    """Return the text of a sheet."""
    heading = (
        f"# {TOPICS[id_].title}: questions for {student}. Read chapter {TOPICS[id_].chapter} "
        "first.\n# The members follow Raft's Figure 2: no PreVote, CheckQuorum or no-op entry.\n"
        "# Write one letter after each `answer`.\n"
    )
    blocks = (
        answer_sheet.format_prediction(number, question.round)
        for number, question in enumerate(questions, 1)
    )
    lines = "\n".join([heading, *blocks]).split("\n")
    return "\n".join(
        textwrap.fill(line, answer_sheet.WIDTH, subsequent_indent=" " * 10) for line in lines
    )


def has_other_questions(sheet: str, questions: Sequence[Question]) -> bool:
    """Whether a sheet was drawn with another seed than these questions.

    Only the members that each question and its commands name are compared, because versions word
    them differently. A student may have added notes, or garbled one question.
    """
    printed = answer_sheet.printed_questions(sheet)
    mismatches = 0
    for number, question in enumerate(questions, 1):
        if found := PRINTED_QUESTION.match(printed.get(number, "")):
            commands = summarize_commands(answer_sheet.question_to_scene(question.round))
            asks_the_same = _names_members(found["question"], question.round.question)
            if not (asks_the_same and _names_members(found["commands"], commands)):
                mismatches += 1
    return mismatches > 1


def _names_members(text: str, original: str) -> bool:
    """Whether a text names the members that its original does, in the same order."""
    names = iter(MEMBER.findall(text))
    return all(member in names for member in MEMBER.findall(original))  # `in` advances `names`


def grade_sheet(path: Path, questions: Sequence[Question]) -> ExerciseResult:
    """Count the correct answers. The feedback says neither which they are nor what is correct."""
    if not path.is_file():
        return ExerciseResult(False, f"predictions/{path.name} is missing.")
    try:
        option_counts = [len(question.round.options) for question in questions]
        answers = answer_sheet.parse_answers(read_text(path, "answer sheet"), option_counts)
    except UserError as error:
        return result_from_error(path, error)
    correct = sum(
        answer == question.correct_index()
        for answer, question in zip(answers, questions, strict=True)
    )
    score = f"{correct} of {len(questions)}"
    return ExerciseResult(correct == len(questions), f"{score} answers are correct.", score=score)
