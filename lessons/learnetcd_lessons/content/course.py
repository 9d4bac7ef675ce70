"""The course: the learning paths through the chapters, and how long they take.

    PATHS["operator"].chapters()        chapters 1, 3 to 6, 10 to 14, 16, 19 and 20
    estimate_minutes(chapter)           49

Each path lists the chapters that one kind of reader needs, or excerpts of them. Times are
estimates, based on one minute per 200 words, run, transcript or quiz, plus several minutes per
required exercise.
"""

from __future__ import annotations

from dataclasses import dataclass

from learnetcd_lessons.checks.exercise import (
    BreakIt,
    ClientProgram,
    Code,
    Commands,
    Exercise,
    Extension,
    MakeIt,
    Predict,
)
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number, ids_of
from learnetcd_lessons.content.excerpt import Excerpt

WORDS_PER_MINUTE = 200
MINUTES: dict[type[Exercise], int] = {
    Predict: 5,
    MakeIt: 8,
    BreakIt: 8,
    Code: 10,
    Commands: 10,
    ClientProgram: 15,
    Extension: 25,
}
"""Minutes per exercise, by kind. Other kinds take ten minutes, and a quiz takes one."""


@dataclass(frozen=True, slots=True)
class CoursePath:
    """An ordered list of chapters for one kind of reader."""

    name: str
    numbers: tuple[int, ...]
    audience: str
    """The intended audience, phrased as `for ...`."""
    has_exercises: bool = True
    excerpts: tuple[Excerpt, ...] = ()
    """If the path takes only sections of its chapters: one for each chapter."""

    def chapters(self) -> tuple[Chapter, ...]:
        """Return the path's chapters."""
        return tuple(map(chapter_by_number, self.numbers))

    def excerpt_of(self, chapter: Chapter) -> Excerpt | None:
        """Return what the path takes from a chapter, unless that is everything or nothing."""
        return next((part for part in self.excerpts if part.number == chapter.number), None)

    def ids(self) -> list[str]:
        """Return the IDs of the path's exercises and quizzes, in reading order."""
        if not self.excerpts:
            return [id_ for chapter in self.chapters() for id_ in ids_of(chapter)]
        return [
            excerpt.chapter.id_of(exercise)
            for excerpt in self.excerpts
            for exercise in excerpt.exercises
        ]

    def minutes(self, chapter: Chapter) -> int:
        """Return the time that the path spends in a chapter."""
        if excerpt := self.excerpt_of(chapter):
            return estimate_excerpt_minutes(excerpt)
        return estimate_minutes(chapter, self.has_exercises)

    @property
    def time(self) -> str:
        """How long it takes: `50 min`, `5.5 h`."""
        total = sum(map(self.minutes, self.chapters()))
        return f"{round(total, -1)} min" if total < 100 else f"{round(total / 30) / 2:g} h"


EVENING_EXCERPTS = (
    Excerpt(
        1,
        "What happens when the leader dies?",
        ("Kill the leader", "Why the key survived", "The limits"),
        ("first_failover", "how_much_failure"),
    ),
    Excerpt(
        4,
        "Why three members, and not two or four?",
        (
            "The problem",
            "Majorities overlap",
            "Why clusters have an odd size",
            "Network partitions",
        ),
        ("which_part",),
    ),
    Excerpt(
        9,
        "Can a read return an old value?",
        ("Reading from any member", "Reading from the leader", "The ReadIndex protocol"),
        ("fresh_or_old",),
    ),
    Excerpt(
        10,
        "How do two clients change one key without losing an update?",
        ("The lost update", "Revisions", "Transactions"),
        ("which_revision",),
    ),
    Excerpt(
        11,
        "How does a client follow every change?",
        ("From polling to watching", "Watching from a revision", "List, then watch"),
        ("which_events",),
        "How can a client follow changes without missing any, and recover if it falls far behind?",
    ),
    Excerpt(
        15,
        "Why can a client lose its lock without noticing?",
        ("Leases", "A lock with a lease", "Fencing tokens"),
        ("lease_outcomes",),
    ),
    Excerpt(
        20,
        "What do Kubernetes' errors and outages have to do with etcd?",
        (
            "A database with programs around it",
            "Lost updates and resourceVersion",
            "List and watch",
            "Four incidents",
        ),
        ("which_write",),
        "Here a simulated apiserver sends etcd the same requests as the real one, so that you can "
        "see each error from below.",
    ),
    Excerpt(
        19,
        "Can you repair a full database?",
        ("02:15: NOSPACE",),
        preview="Below are the alert, a graph of what clients see, and a terminal. "
        "Try the repair before you read on. There are hints, and you can undo a mistake.",
    ),
)

EVENING = CoursePath(
    "evening",
    tuple(excerpt.number for excerpt in EVENING_EXCERPTS),
    "for engineers who run Kubernetes",
    excerpts=EVENING_EXCERPTS,
)

PATHS = {
    path.name: path
    for path in (
        EVENING,
        CoursePath("lecture", (3, 5, 7), "for one lecture, without exercises", False),
        CoursePath(
            "operator",
            (1, 3, 4, 5, 6, 10, 11, 12, 13, 14, 16, 19, 20),
            "for etcd and Kubernetes operators",
        ),
        CoursePath(
            "builder", (2, 3, 5, 6, 7, 8, 9, 12, 14, 17, 18), "for distributed systems developers"
        ),
        CoursePath("interview", (3, 4, 5, 8, 9), "for the week before an interview"),
    )
}


def estimate_excerpt_minutes(excerpt: Excerpt) -> int:
    """The time for an excerpt."""
    interactive = lesson.ScenePart | lesson.TerminalPart | lesson.QuizPart
    scenes = (part.scene for part in excerpt.parts() if isinstance(part, lesson.ScenePart))
    return (
        len(excerpt.text().split()) // WORDS_PER_MINUTE
        + sum(isinstance(part, interactive) for part in excerpt.parts())
        + sum(MINUTES[type(exercise)] for exercise in excerpt.exercises)
        + sum(MINUTES[MakeIt] for name in scenes if excerpt.chapter.scene(name).incident)
    )


def estimate_minutes(chapter: Chapter, with_exercises: bool = True) -> int:
    """The time for a chapter."""
    words = len(chapter.text("lesson.md").split())
    reading = words // WORDS_PER_MINUTE + len(chapter.referenced_scenes())
    if not with_exercises:
        return reading
    required = (type(exercise) for exercise in chapter.exercises if not exercise.optional)
    return reading + sum(MINUTES.get(kind, 10) for kind in required) + len(chapter.quizzes)
