"""The course: its parts, the learning paths through its chapters, and how long they take.

    PATHS["operator"].chapters()        chapters 1, 3 to 6, 10 to 14, 16, 19 and 20
    estimate_minutes(chapter)           95

The contents divide the chapters into five parts. In the code, each is a `Route`, because a
`lesson.Part` is a piece of one chapter. A path is a selection of chapters, for one kind of reader.

Times are estimates. Presenting a chapter takes one minute per 200 words or run. Studying it takes
twice as long, plus the time for each required quiz and exercise.
"""

from dataclasses import dataclass
from math import ceil

from learnetcd.util.text import join_with_and
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    ClientProgram,
    Code,
    Commands,
    Exercise,
    Extension,
    MakeIt,
    Method,
    Predict,
)
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number, chapters, ids_of
from learnetcd_lessons.content.unnumbered import UnnumberedPage, with_tutorials

WORDS_PER_MINUTE = 200
MINUTES: dict[type[Exercise], int] = {
    Predict: 10,
    MakeIt: 12,
    BreakIt: 15,
    Code: 20,
    Method: 25,
    Commands: 15,
    ClientProgram: 25,
    Extension: 40,
}
"""Minutes per exercise, by kind."""
OTHER_EXERCISE_MINUTES = 15
QUIZ_MINUTES = 2
STUDY_FACTOR = 2
"""Allows for thinking, and for trying what the text suggests."""


@dataclass(frozen=True, slots=True)
class Route:
    """One of the parts of the contents. Each chapter is in one of them."""

    title: str
    numbers: tuple[int, ...]
    advice: str
    """Two sentences: whom it is for, and what it needs."""

    @property
    def heading(self) -> str:
        """Its title in the contents: `Part III: Writing Raft`."""
        return f"Part {NUMERALS[self]}: {self.title}" if self in NUMERALS else self.title

    def chapters(self) -> tuple[Chapter, ...]:
        """Return the part's chapters."""
        return tuple(map(chapter_by_number, self.numbers))

    def pages(self) -> list[Chapter | UnnumberedPage]:
        """Return its chapters, with the tutorials in their places."""
        return [*with_tutorials(self.chapters())]

    @property
    def spans(self) -> str:
        """Its chapters' numbers: `1 to 12 and 15`."""
        spans: list[str] = []
        for run in consecutive_runs(self.numbers):
            spans += [f"{run[0]} to {run[-1]}"] if len(run) > 2 else map(str, run)
        return join_with_and(spans)

    @property
    def time(self) -> str:
        """How long it takes: `20 h`."""
        return format_minutes(sum(map(estimate_minutes, self.pages())))


MAIN_ROUTE = Route(
    "Your own etcd",
    (*range(1, 13), 15),
    "This part is for everyone: it shows how etcd works, as you build your own and run Kubernetes "
    "on it. "
    "It needs some Python, but no knowledge of distributed systems.",
)
CLUSTER_ROUTE = Route(
    "Running a cluster",
    (13, 14, 16),
    "This part is for those who will set up a cluster, or write programs that rely on one. "
    "It needs chapters 1, 3 to 6 and 10 to 12, and in places 9 and 15.",
)
RAFT_ROUTE = Route(
    "Writing Raft",
    (17, 18),
    "This part is for programmers who want to test their Raft (chapter 17), or write all of it "
    "from a skeleton (chapter 18). It needs chapters 1 to 8, and in places 9, 10 and 12.",
)
PRODUCTION_ROUTE = Route(
    "etcd in production",
    (19, 20, 21),
    "This part is for those who are on call for etcd or Kubernetes, or must decide whether to use "
    "etcd. It needs chapters 1, 3 to 6 and 10 to 14, and in places 9 and 15.",
)
INSIDE_ROUTE = Route(
    "Inside etcd",
    (22, 23, 24),
    "This optional part is for those who want to read today's etcd, and see how it stores its "
    "keys and divides its work. It needs only chapters 1 to 12.",
)
"""The course is complete without it."""
ROUTES = (MAIN_ROUTE, CLUSTER_ROUTE, RAFT_ROUTE, PRODUCTION_ROUTE, INSIDE_ROUTE)
NUMERALS = dict(zip(ROUTES, ("I", "II", "III", "IV", "V"), strict=True))
_FOLLOWING = {
    MAIN_ROUTE: (CLUSTER_ROUTE, RAFT_ROUTE, INSIDE_ROUTE),
    CLUSTER_ROUTE: (PRODUCTION_ROUTE, RAFT_ROUTE, INSIDE_ROUTE),
    RAFT_ROUTE: (PRODUCTION_ROUTE, INSIDE_ROUTE, CLUSTER_ROUTE),
    PRODUCTION_ROUTE: (INSIDE_ROUTE, RAFT_ROUTE),
    INSIDE_ROUTE: (CLUSTER_ROUTE, RAFT_ROUTE, PRODUCTION_ROUTE),
}
"""An earlier part is listed if a reader can have come this far without it."""
LAB_CHAPTER = 18
LAB_TIME = "a day or two"
ALTERNATIVES = {17: 18, 18: 17}
"""A learner who has completed one of these chapters is not sent to the other."""


@dataclass(frozen=True, slots=True)
class CoursePath:
    """An ordered list of chapters for one kind of reader."""

    name: str
    numbers: tuple[int, ...]
    audience: str
    """The intended audience, phrased as `for ...`."""
    has_exercises: bool = True
    exercises: tuple[tuple[int, str], ...] = ()
    """If the path has only some exercises: the chapter and the name of each."""
    story_minutes: int = 0
    """If the path is a story on the site, to which its chapters are further reading: its time."""
    has_tutorials: bool = False
    recommended: tuple[int, ...] = ()
    """Further chapters that it recommends, but does not require."""
    shortcuts: tuple[str, ...] = ()
    """Commands for someone who has a question now."""

    def chapters(self) -> tuple[Chapter, ...]:
        """Return the path's chapters."""
        return tuple(map(chapter_by_number, self.numbers))

    def ids(self) -> list[str]:
        """Return the IDs of the path's exercises and quizzes, in reading order."""
        if not self.exercises:
            return [id_ for chapter in self.chapters() for id_ in ids_of(chapter)]
        selected = ((chapter_by_number(number), name) for number, name in self.exercises)
        return [chapter.id_of(chapter.exercise(name)) for chapter, name in selected]

    def pages(self) -> list[Chapter | UnnumberedPage]:
        """Return its chapters, with the tutorials if it has them."""
        return [*with_tutorials(self.chapters())] if self.has_tutorials else [*self.chapters()]

    def minutes(self, chapter: Chapter | UnnumberedPage) -> int:
        """Return the time that the path spends in a chapter."""
        return estimate_minutes(chapter, self.has_exercises, self.name)

    @property
    def time(self) -> str:
        """How long it takes: `50 min`, `5.5 h`."""
        return format_minutes(self.story_minutes or sum(map(self.minutes, self.pages())))


EVENING = CoursePath(
    "evening",
    (1, 4, 9, 10, 11, 15, 19),
    "for engineers who run Kubernetes",
    exercises=(
        (1, "how_much_failure"),
        (4, "which_part"),
        (9, "fresh_or_old"),
        (10, "which_revision"),
        (11, "which_events"),
        (15, "lease_outcomes"),
        (20, "which_write"),
    ),
    story_minutes=90,
    recommended=(20,),
)
"""The story is in `learnetcd_book.evening`, and has one part for each of these chapters."""

PATHS = {
    path.name: path
    for path in (
        CoursePath("main", MAIN_ROUTE.numbers, "for learning how etcd works", has_tutorials=True),
        EVENING,
        CoursePath("lecture", (3, 5, 7), "for one lecture, without exercises", has_exercises=False),
        CoursePath(
            "operator",
            (1, 3, 4, 5, 6, 10, 11, 12, 13, 14, 16, 19, 20),
            "for etcd and Kubernetes operators",
            recommended=(9, 15),
            shortcuts=(
                "To see an outage now: learnetcd tui --scenario kubectl-outage",
                "To look up an error:  learnetcd lesson search MESSAGE",
            ),
        ),
        CoursePath(
            "builder",
            (2, 3, 5, 6, 7, 8, 9, 12, 14, 17, 18),
            "for distributed systems developers",
            has_tutorials=True,
        ),
        CoursePath("interview", (3, 4, 5, 8, 9), "for the week before an interview"),
    )
}
SUGGESTED_PATHS = (EVENING, PATHS["main"], PATHS["operator"])
"""The others can no longer be selected, but a learner's folder that has one keeps it."""


def listed_routes() -> tuple[Route, ...]:
    """Return the parts, followed by any chapters that an author has not yet put into one."""
    placed = {number for route in ROUTES for number in route.numbers}
    others = tuple(chapter.number for chapter in chapters() if chapter.number not in placed)
    if not others:
        return ROUTES
    return (*ROUTES, Route("Other chapters", others, "These chapters belong to no part."))


def reading_order() -> list[Chapter]:
    """Return all chapters, part by part. Chapter 15 follows 12, as the last of the main path."""
    return [chapter for route in listed_routes() for chapter in route.chapters()]


def routes_after(chapter_number: int) -> tuple[Route, ...]:
    """Return the parts that a part's last chapter offers, in order; none for any other chapter."""
    ended = next((route for route in ROUTES if route.numbers[-1] == chapter_number), None)
    return _FOLLOWING[ended] if ended else ()


def estimate_minutes(
    chapter: Chapter | UnnumberedPage, with_exercises: bool = True, route: str = ""
) -> int:
    """Estimate how long a chapter or a tutorial takes."""
    if isinstance(chapter, UnnumberedPage):
        return chapter.minutes
    words = len(chapter.text("lesson.md").split())
    reading = words // WORDS_PER_MINUTE + len(chapter.referenced_scenes())
    if not with_exercises:
        return reading
    shown = (each for each in chapter.exercises if not each.shown_in)
    exercises = sum(exercise_minutes(each) for each in shown if not each.is_optional_on(route))
    quizzes = sum(not quiz.optional for quiz in chapter.quizzes)
    return STUDY_FACTOR * reading + exercises + QUIZ_MINUTES * quizzes


def exercise_minutes(exercise: Exercise) -> int:
    """Estimate how long an exercise takes."""
    return MINUTES.get(type(exercise), OTHER_EXERCISE_MINUTES)


def consecutive_runs(numbers: tuple[int, ...]) -> list[range]:
    """Split ascending numbers wherever one is missing."""
    firsts = [number for number in numbers if number - 1 not in numbers]
    lasts = [number for number in numbers if number + 1 not in numbers]
    return [range(first, last + 1) for first, last in zip(firsts, lasts, strict=True)]


def format_minutes(minutes: int) -> str:
    """Round an estimate: `50 min`, `5.5 h`."""
    if minutes < 105:
        nearest_ten = round(minutes, -1)
        return f"{nearest_ten} min"
    if minutes > 600:  # at this length, half an hour would be false precision
        return f"{ceil(minutes / 60)} h"
    hours = round(minutes / 30) / 2  # to the nearest half
    return f"{hours:g} h"
