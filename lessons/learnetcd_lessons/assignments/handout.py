"""The folder that a student receives.

    ann/
        README.md                       what counts, and for how many points
        assignment.json                 the same for programs, and the seed of Ann's fault schedules
        predictions/votes.txt           Ann's own questions
        03_leader_election/             the assigned exercises, as in any lessons folder
        .github/workflows/check.yml     if the assignment says how to install learnetcd

The folder contains neither the teacher's seed nor any answer. Grading does not trust its contents.
"""

import json
import shlex
import shutil
from collections.abc import Iterator
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd import __version__
from learnetcd.errors import UserError
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.text import read_text
from learnetcd.util.versions import upgrade_advice
from learnetcd_lessons.assignments import predictions, services
from learnetcd_lessons.assignments.assignment import Assignment, exercise_heading, parse_points
from learnetcd_lessons.assignments.predictions import TOPICS
from learnetcd_lessons.checks.exercise import OwnMember, Predict
from learnetcd_lessons.content.chapter import (
    LAB_FILE,
    QUIZ,
    chapter_by_id,
    exercise_by_id,
    exercise_or_none,
    exercises_by_part,
    ids_of,
)
from learnetcd_lessons.grading import folder

FILE = "assignment.json"
README = """\
# {title}

This folder belongs to {student}. Edit the files below, and hand in the whole folder.

| exercise | file | points |
|---|---|---|
{rows}

You need Python 3.14 or later, and your teacher's version of learnetcd, {version}:

```
python3 -m venv .venv && source .venv/bin/activate
pip install {source}

learnetcd lesson {chapter:<16} read a chapter
learnetcd lesson check            check everything that counts
```

On Windows, replace the first line with `py -m venv .venv` and `.venv\\Scripts\\activate`.

For an answer sheet, the check only tells you whether it is complete. Your programs may import the
standard library and the modules that their original files import. A program that uses other code
from learnetcd earns no points. Hand in files, not notebooks, and only one version of each.
"""


@dataclass(frozen=True, slots=True)
class Handout:
    """What a student's folder says about its assignment."""

    title: str
    student: str
    points: dict[str, float]
    fault_seed: str
    version: str = __version__
    """The learnetcd version that first wrote the folder. Those up to 0.4.0 left it empty."""


def is_sheet(id_: str) -> bool:
    """Whether an exercise consists of multiple-choice questions."""
    return id_ in TOPICS or id_.endswith(QUIZ) or isinstance(exercise_by_id(id_)[1], Predict)


def file_of(lessons_dir: Path, id_: str) -> Path:
    """Return the file of anything that can be assigned."""
    locate = predictions.sheet_path if id_ in TOPICS else folder.path_of
    return locate(lessons_dir, id_)


def chapter_number(id_: str) -> int:
    """Return the chapter of anything that can be assigned."""
    return TOPICS[id_].chapter if id_ in TOPICS else chapter_by_id(id_).number


def personal_questions(
    assignment: Assignment, student: str, id_: str
) -> list[predictions.Question]:
    """Return a student's questions on a topic."""
    return predictions.draw_questions(id_, assignment.personal_seed(student, id_))


def with_existing_names(assignment: Assignment, parent: Path) -> Assignment:
    """Return the assignment with each student named as their existing folder is, if they have one.

    Raise `UserError` if a row of the roster may have been misread, and has no folder yet.
    """
    for name, doubt in assignment.roster.doubts:
        if not (parent / name / FILE).is_file():
            raise UserError(doubt)
    kept = {
        name: former
        for name, former in assignment.roster.former_names.items()
        if (parent / former / FILE).is_file() and former not in assignment.students
    }
    return replace(assignment, students=tuple(kept.get(name, name) for name in assignment.students))


def write_handouts(assignment: Assignment, parent: Path) -> Iterator[Path]:
    """Write and yield each student's folder. Existing work is never replaced."""
    with TemporaryDirectory(prefix="learnetcd-handout-") as common:
        write_common_files(assignment, Path(common))
        for student in assignment.students:
            target = parent / student
            write_personal_files(assignment, student, target, Path(common))
            _copy_missing_files(Path(common), target)
            yield target


def _copy_missing_files(source: Path, target: Path) -> None:
    for path in source.rglob("*"):
        copy = target / path.relative_to(source)
        if path.is_file() and not copy.exists():
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(path, copy)


def write_common_files(assignment: Assignment, common: Path) -> None:
    """Write the assigned chapters, without the files of the exercises that are not needed."""
    ids = [id_ for id_ in assignment.points if id_ not in TOPICS]
    if any(isinstance(exercise_or_none(id_), OwnMember) for id_ in ids):
        # The student's own member is assembled from the solutions to these exercises.
        for exercises in exercises_by_part().values():
            ids += [chapter.id_of(exercise) for chapter, exercise in exercises]
    chapters = [chapter_by_id(id_) for id_ in ids]
    folder.start(common, chapters)
    for id_ in ids:  # a new folder has no file for the student's own member
        path = folder.path_of(common, id_)
        if not path.exists():
            folder.write(path, folder.initial_text(id_))
    all_files = {folder.path_of(common, id_) for chapter in chapters for id_ in ids_of(chapter)}
    needed_files = {folder.path_of(common, id_) for id_ in ids}
    for path in all_files - needed_files:
        path.unlink(missing_ok=True)
        if path.match(LAB_FILE):
            shutil.rmtree(path.parent)


def write_personal_files(assignment: Assignment, student: str, target: Path, common: Path) -> None:
    """Write the files that a plain lessons folder, `common`, does not have."""
    earlier = read_handout(target)
    points = dict(assignment.points)
    handout = Handout(assignment.title, student, points, assignment.fault_seed(student))
    if earlier is not None and earlier.fault_seed != handout.fault_seed:
        raise UserError(f"{target} was made with another seed. Restore that seed, or use --output.")
    if earlier is not None:  # its exercise files stay as they are
        handout = replace(handout, version=earlier.version)
    folder.write(target / FILE, f"{json.dumps(asdict(handout), indent=1)}\n")
    folder.write(target / "README.md", readme_text(assignment, student, common))
    for id_ in points:
        if id_ in TOPICS and not (path := file_of(target, id_)).exists():
            questions = personal_questions(assignment, student, id_)
            folder.write(path, predictions.format_sheet(id_, student, questions))
    if assignment.install:
        folder.write(target / services.WORKFLOW_FILE, services.workflow(assignment.install))


def readme_text(assignment: Assignment, student: str, common: Path) -> str:
    """Return a student's README, which lists the assigned files and their points."""
    rows = []
    for id_, points in assignment.points.items():
        file = file_of(common, id_).relative_to(common)
        rows.append(f"| {exercise_heading(id_)} | `{file}` | {points:g} |")
    source = shlex.quote(assignment.install) if assignment.install else "FOLDER_OF_LEARNETCD"
    return README.format(
        title=assignment.title,
        student=student,
        rows="\n".join(rows),
        chapter=min(map(chapter_number, assignment.points)),
        source=source,
        version=__version__,
    )


def read_handout(lessons_dir: Path) -> Handout | None:
    """Read a folder's assignment, if it has one; raise `UserError` if the file is corrupt."""
    path = lessons_dir / FILE
    if not path.is_file():
        return None
    version = ""
    try:
        data = parse_nested(json.loads, read_text(path, "assignment"), path)
        version = str(data.get("version", ""))
        points = dict(parse_points(data["points"]))
        return Handout(
            title=str(data["title"]),
            student=str(data["student"]),
            points=points,
            fault_seed=str(data["fault_seed"]),
            version=version,
        )
    except (UserError, ValueError, TypeError, AttributeError, LookupError) as error:
        if advice := upgrade_advice(version):
            raise UserError(f"Cannot read {FILE}. {advice}") from None
        if isinstance(error, UserError):
            raise
        raise UserError(f"{FILE} is corrupt. Restore the file that you received.") from None
