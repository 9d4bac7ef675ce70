"""Progress: the learner's results, saved between two commands.

    progress = Progress.read(folder)
    progress.record("3.2", verdict)

A learner can edit the file, so it proves nothing: `results` checks all exercises again.
"""

import json
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field, fields
from math import inf
from pathlib import Path
from types import NoneType

from learnetcd.errors import UserError
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.platforms import lock_folder, shell_command
from learnetcd.util.text import read_text
from learnetcd_lessons.checks.exercise import LabStage, Method, can_run_here
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import (
    Chapter,
    all_ids,
    chapter_by_id,
    chapter_by_number,
    chapters,
    exercise_or_none,
    first_edition_ids,
    ids_of,
    is_optional,
    name_of,
)
from learnetcd_lessons.content.chapter.ids import predecessor_of
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER, method_exercises
from learnetcd_lessons.content.course import ALTERNATIVES, INSIDE_ROUTE, MAIN_ROUTE, PATHS
from learnetcd_lessons.content.endings import ENDINGS, ETCDCTL, FINISH, KUBECTL, Ending
from learnetcd_lessons.content.unnumbered import PAGES, UnnumberedPage, tutorial_after
from learnetcd_lessons.grading.folder import EDITION, PROGRESS_FILE, require_unmoved, write
from learnetcd_lessons.old_files import second_edition
from learnetcd_lessons.old_files.retired_exercises import RETIRED_EXERCISES


@dataclass(slots=True)
class ExerciseProgress:
    """The progress in one exercise."""

    done: bool = False
    skipped: bool = False
    tries: int = 0
    """How often it was checked before it was done."""
    hints: int = 0
    """How many of the three hints the learner has seen."""
    acts: int | None = None
    """The fewest commands with which it has been solved."""
    first_score: str = ""
    """For questions: how many answers were right the first time that all were given."""
    later: dict[str, object] = field(default_factory=dict)
    """Fields that a later version of learnetcd has written; they are kept."""

    def to_dict(self) -> dict[str, object]:
        """Return the form that is stored in the file."""
        data = asdict(self)
        del data["later"]
        return data | self.later


@dataclass(slots=True)
class Progress:
    """The progress in all exercises of one folder."""

    folder: Path
    by_id: dict[str, ExerciseProgress] = field(default_factory=dict)
    path: str = ""
    """The name of the learning path that the learner selected."""
    gathered: str = ""
    """The checksum of the most recently gathered member, used to detect the learner's edits."""
    cells: dict[str, tuple[str, bool]] = field(default_factory=dict)
    """By exercise: the checksum of the code that a notebook saved last, and whether it passed."""
    incidents: set[str] = field(default_factory=set)
    """The names of the solved incidents. They get a tick, but count toward nothing."""
    skipped_endings: set[str] = field(default_factory=set)
    """The names of the endings that are no longer the next step."""
    settled_as_optional: set[str] = field(default_factory=set)
    """Exercises that earlier versions required, but that were done or skipped only since."""
    finished_earlier: set[int] = field(default_factory=set)
    """The chapters that were finished in version 0.20.0 or before. They need no new exercise."""
    later: dict[str, object] = field(default_factory=dict)
    """The other top-level fields, which are preserved: the edition, or those of a later version."""

    @staticmethod
    def read(folder: Path) -> Progress:
        """Read the file; a `UserError` if it can't be read."""
        progress = Progress(folder)
        progress.refresh()
        return progress

    def refresh(self) -> None:
        """Read the file again: a command in another terminal may have changed it meanwhile."""
        require_unmoved(self.folder)
        path = self.folder / PROGRESS_FILE
        try:
            stored = parse_nested(json.loads, read_text(path, "progress file"), path)
            cells = stored.pop("cells", {}).items()
            self.cells = {id_: (str(code), bool(passed)) for id_, (code, passed) in cells}
            self.incidents = set(map(str, stored.pop("incidents", ())))
            self.skipped_endings = set(map(str, stored.pop("skipped_endings", ())))
            self.settled_as_optional = set(map(str, stored.pop("settled_as_optional", ())))
            finished = stored.pop("finished_earlier", None)
            # Keys that start with a digit are exercise IDs, and only those remain in `stored`.
            self.later = {name: stored.pop(name) for name in [*stored] if not name[:1].isdigit()}
            self.path = str(self.later.pop("path", ""))
            self.gathered = str(self.later.pop("gathered", ""))
            self.by_id = {id_: parse_exercise_progress(data) for id_, data in stored.items()}
            if finished is None:  # only an earlier version has written this file
                finished = [each.number for each in chapters() if self._was_finished(each)]
            self.finished_earlier = set(map(int, finished))
        except ValueError, TypeError, AttributeError:  # not JSON, or JSON of the wrong shape
            raise UserError(
                f"{path} is corrupt. Delete it and run "
                f"`learnetcd lesson start {shell_command(self.folder)}`, "
                "which keeps your files. Then `learnetcd lesson check --all` rebuilds progress."
            ) from None

    def _was_finished(self, chapter: Chapter) -> bool:
        if not any(id_.startswith(f"{chapter.number}.") for id_ in self.by_id):
            return False
        ids = second_edition.required_ids(chapter.number, self.path)
        ids = self._applicable([id_ for id_ in ids if id_ not in RETIRED_EXERCISES])
        return bool(ids) and all(map(self.is_done_or_skipped, ids))

    @contextmanager
    def updating(self) -> Iterator[None]:
        """Lock the folder, reread the file and save the changes, so that no update is lost."""
        with lock_folder(self.folder):
            self.refresh()
            yield
            self.save()

    def save(self) -> None:
        """Write the file atomically, so that other processes never read a partial file."""
        plain = {id_: state.to_dict() for id_, state in sorted(self.by_id.items())}
        optional: dict[str, object] = {
            "path": self.path,
            "gathered": self.gathered,
            "cells": self.cells,
            "incidents": sorted(self.incidents),
            "skipped_endings": sorted(self.skipped_endings),
            "settled_as_optional": sorted(self.settled_as_optional),
        }
        given = {name: value for name, value in optional.items() if value}
        given["finished_earlier"] = sorted(self.finished_earlier)  # even if there are none
        text = json.dumps(plain | given | self.later, indent=1)
        write(self.folder / PROGRESS_FILE, f"{text}\n")

    def for_exercise(self, id_: str) -> ExerciseProgress:
        """Return the progress in one exercise, adding an empty record if there is none."""
        return self.by_id.setdefault(id_, ExerciseProgress())

    def add_result(self, id_: str, verdict: ExerciseResult) -> bool:
        """Add a result; returns whether it is the best so far."""
        if verdict.timed_out:
            return False
        state = self.for_exercise(id_)
        if not state.done:
            state.tries += 1
        if verdict.score and not state.first_score and not verdict.unanswered:
            state.first_score = verdict.score
        if not verdict.passed:
            return False
        fewer = verdict.acts is not None and (state.acts is None or verdict.acts < state.acts)
        if fewer:
            state.acts = verdict.acts
        is_best = fewer or not state.done
        self._note_if_optional(id_)
        state.done = True
        state.skipped = False
        return is_best

    def skip(self, id_: str) -> None:
        """Leave an exercise for later."""
        self._note_if_optional(id_)
        self.for_exercise(id_).skipped = True

    def _note_if_optional(self, id_: str) -> None:
        """An exercise that is settled in this version no longer replaces its method."""
        is_predecessor = id_ in map(predecessor_of, ids_of(chapter_by_id(id_)))
        if is_predecessor and not self.is_done_or_skipped(id_):
            self.settled_as_optional.add(id_)

    def record(self, id_: str, verdict: ExerciseResult) -> bool:
        """Add a result to the file; return whether it is the best so far."""
        with self.updating():
            return self.add_result(id_, verdict)

    def next_hint(self, id_: str, levels: Sequence[str]) -> str:
        """The next hint; after the last one, the last one again."""
        with self.updating():
            state = self.for_exercise(id_)
            state.hints = min(state.hints + 1, len(levels))
        return f"Hint {state.hints} of {len(levels)} for {name_of(id_)}: {levels[state.hints - 1]}"

    def ids(self) -> list[str]:
        """Return all exercise and quiz IDs in order, starting with those of the selected path."""
        first = PATHS.get(self.path, PATHS["main"]).ids()
        return list(dict.fromkeys([*first, *all_ids()]))

    def chapters(self) -> list[Chapter]:
        """Return the chapters to complete. The optional part counts once it has been begun."""
        optional = INSIDE_ROUTE.chapters()
        has_begun = any(map(self._has_begun, optional))
        return [chapter for chapter in chapters() if has_begun or chapter not in optional]

    def _has_begun(self, chapter: Chapter) -> bool:
        return any(self.by_id.get(id_) not in (None, ExerciseProgress()) for id_ in ids_of(chapter))

    def next_ending(self) -> Ending | None:
        """Return the ending that comes before the next exercise, if there is one."""
        return next((each for each in (*ENDINGS, FINISH) if self._is_due(each)), None)

    def left_behind(self) -> list[str]:
        """Return what the main path still requires of a learner who has reached its end."""
        if not (self.builds_etcd() and (self.has_reached(KUBECTL) or self.has_reached(FINISH))):
            return []
        ids = [id_ for chapter in MAIN_ROUTE.chapters() for id_ in self.required_ids(chapter)]
        return [id_ for id_ in ids if not self.is_done_or_skipped(id_)]

    def has_reached(self, ending: Ending) -> bool:
        """Whether the learner's etcd has done an ending's job."""
        return (self.folder / OWN_FOLDER / ending.marker).is_file()

    def _is_due(self, ending: Ending) -> bool:
        """An ending is due after its chapter, or sooner for one who writes only the methods."""
        has_moved_on = any(self._has_begun(chapter_by_number(each)) for each in ending.beyond)
        if ending is KUBECTL and self.has_reached(FINISH):  # the recording has replaced it
            return False
        if self.has_reached(ending) or has_moved_on or ending.name in self.skipped_endings:
            return False
        next_id = self.next_id()
        position = chapter_by_id(next_id).number if next_id else inf
        if position not in MAIN_ROUTE.numbers:
            position = inf
        if position > ending.chapter and self.builds_etcd():
            return True
        if ending is FINISH and self.builds_etcd():  # it waits for every required step
            return False
        ids = [id_ for id_ in ending.method_ids() if can_run_here(exercise_or_none(id_))]
        is_on_the_way = chapter_by_id(ids[-1]).number <= position <= ending.chapter
        has_methods = all(self.by_id.get(id_, ExerciseProgress()).done for id_ in ids)
        return has_methods and not is_on_the_way

    def methods_before(self, ending: Ending) -> list[str]:
        """Return the methods that an ending waits for: none that a finished chapter has gained."""
        return [id_ for id_ in ending.method_ids() if not self._is_gained(id_)]

    def _is_gained(self, id_: str) -> bool:
        """Whether an exercise has become required after the learner had finished its chapter."""
        number = chapter_by_id(id_).number
        earlier = second_edition.required_ids(number, self.path)
        return number in self.finished_earlier and id_ not in earlier

    def builds_etcd(self) -> bool:
        """Whether the learner builds an etcd, as on the main path."""
        return self.path not in PATHS or PATHS[self.path].has_tutorials

    def next_id(self, after: str = "") -> str | None:
        """The next open exercise: after the given one, or else from the start of the path."""
        ids = self.ids()
        start = ids.index(after) + 1 if after else 0
        pending = [id_ for id_ in ids[start:] + ids[:start] if not self.is_done_or_skipped(id_)]
        if after in (path := set(PATHS.get(self.path, PATHS["main"]).ids())):
            pending.sort(key=lambda id_: id_ not in path)  # complete the path before leaving it
        series = self._series(after)
        if following := next((id_ for id_ in pending if id_ in series), None):
            return following
        needed = [each for each in self.chapters() if not self._has_done_alternative(each)]
        required = {id_ for chapter in needed for id_ in self.required_ids(chapter)}
        return next((id_ for id_ in pending if id_ in required), None)

    def _series(self, after: str) -> list[str]:
        """The exercises that go before all others: the Raft lab's later stages, or the methods."""
        if after and isinstance(stage := exercise_or_none(after), LabStage):
            chapter = chapter_by_id(after)
            later = chapter.exercises[chapter.exercises.index(stage) :]
            is_in_lab = self.for_exercise(after).done and not stage.has_own_file
            stages = [each for each in later if isinstance(each, LabStage) and is_in_lab]
            return [chapter.id_of(each) for each in stages if not each.has_own_file]
        if not self.follows_methods():
            return []
        methods = {chapter.id_of(each): each for each, chapter in method_exercises().items()}
        written = {
            each.qualified_name
            for id_, each in methods.items()
            if each.is_final and self.is_done_or_skipped(id_)
        }
        return [
            id_
            for id_, each in methods.items()
            if can_run_here(each) and each.qualified_name not in written
        ]

    def follows_methods(self) -> bool:
        """Whether the learner, before their last method, has ignored most other work."""
        methods = {chapter.id_of(each) for each, chapter in method_exercises().items()}
        solved = {id_ for id_, state in self.by_id.items() if state.done}
        ids = [id_ for chapter in MAIN_ROUTE.chapters() for id_ in self.required_ids(chapter)]
        last = max(map(ids.index, solved & methods & set(ids)), default=0)
        ignored = {id_ for id_ in ids[:last] if not self.is_done_or_skipped(id_)} - methods
        return self.builds_etcd() and len(ignored) > len(solved - methods)

    def _has_done_alternative(self, chapter: Chapter) -> bool:
        """Whether another chapter has replaced this one, which the selected path does not list."""
        is_on_path = self.path in PATHS and chapter.number in PATHS[self.path].numbers
        if is_on_path or chapter.number not in ALTERNATIVES:
            return False
        ids = self.required_ids(chapter_by_number(ALTERNATIVES[chapter.number]))
        return bool(ids) and all(self.by_id.get(id_, ExerciseProgress()).done for id_ in ids)

    def required_ids(self, chapter: Chapter) -> list[str]:
        """Return the IDs that complete a chapter.

        A chapter that was completed in an earlier version stays complete when it gains exercises.
        """
        path = PATHS.get(self.path)
        selected = path.ids() if path and path.exercises else []  # it requires what it lists
        ids = [id_ for id_ in ids_of(chapter) if id_ in selected or not is_optional(id_, self.path)]
        ids = self._applicable(ids)
        ids = [id_ for id_ in ids if self.is_done_or_skipped(id_) or not self._is_gained(id_)]
        if EDITION in self.later:  # the folder is newer than the first edition
            return ids
        earlier = first_edition_ids(chapter)
        if earlier and all(map(self.is_done_or_skipped, earlier)):
            return [id_ for id_ in ids if id_ in earlier]
        return ids

    def _applicable(self, ids: list[str]) -> list[str]:
        """Leave out the exercises that cannot run here, or that an earlier exercise replaces."""
        ids = [id_ for id_ in ids if can_run_here(exercise_or_none(id_))]
        return [id_ for id_ in ids if not self._has_predecessor_instead(id_)]

    def has_completed_path(self) -> bool:
        """Whether the selected path is complete, if only as an earlier version had it."""
        if self.path == "main" and self.finished_earlier.issuperset(second_edition.MAIN_PATH):
            return True
        return self.path in PATHS and self.next_id() not in PATHS[self.path].ids()

    def _has_predecessor_instead(self, id_: str) -> bool:
        """Whether an exercise is open, but an earlier version settled the one that it required."""
        earlier = predecessor_of(id_)
        if not earlier or earlier in self.settled_as_optional:
            return False
        return self.is_done_or_skipped(earlier) and not self.is_done_or_skipped(id_)

    def tutorial_before(self, id_: str) -> UnnumberedPage | None:
        """Return the tutorial to open for this next exercise, if there is one.

        That is the one with the exercise in it. One without exercises is next until the learner
        has begun the chapter after it.
        """
        exercise = exercise_or_none(id_)
        if exercise and exercise.shown_in in PAGES:
            return PAGES[exercise.shown_in]
        chapter = chapter_by_id(id_)
        page = tutorial_after(chapter.number - 1)
        if (
            page is None
            or page.has_exercise
            or page in (ETCDCTL.page, KUBECTL.page)
            or isinstance(exercise, Method)
        ):
            return None
        return page if self.builds_etcd() and not self._has_begun(chapter) else None

    def solved_retired_ids(self) -> list[str]:
        """Return the solved exercises that the course no longer has."""
        return [id_ for id_ in RETIRED_EXERCISES if id_ in self.by_id and self.by_id[id_].done]

    def is_done_or_skipped(self, id_: str) -> bool:
        """Whether it is done or skipped."""
        state = self.by_id.get(id_, ExerciseProgress())
        return state.done or state.skipped


def parse_exercise_progress(data: dict[str, object]) -> ExerciseProgress:
    """The progress of one exercise from the file; a `TypeError` if a value has a wrong type."""
    names = {field_.name for field_ in fields(ExerciseProgress)}
    later = {name: value for name, value in data.items() if name not in names}
    given = {name: value for name, value in data.items() if name in names}
    state = ExerciseProgress(**given, later=later)  # type: ignore[arg-type]  # checked below
    defaults = ExerciseProgress()
    for field_ in fields(ExerciseProgress):
        value = getattr(state, field_.name)
        default = getattr(defaults, field_.name)
        # A field has the type of its default, except `acts`, whose default is None.
        kinds = (int, NoneType) if field_.name == "acts" else (type(default),)
        if not isinstance(value, kinds):
            raise TypeError(f"{field_.name} is {value!r}")
    return state
