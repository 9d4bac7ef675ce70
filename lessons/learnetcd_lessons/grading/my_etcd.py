"""`my_etcd/`: a copy of the tiny edition, with the methods that the student has written in it.

The folder is built from our modules and from the latest passing answer to each `Method`. A hidden
file in it keeps those answers, so that further attempts at an exercise do not break the program.
It also has a checksum of each module, because one that the student has edited is never replaced.
"""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass, field
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.platforms import lock_folder
from learnetcd.text import read_text
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.content.chapter import chapters, tiny_edition_files
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER
from learnetcd_lessons.content.splice import method_spans, splice
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress

STATE_FILE = ".answers.json"
MARK = "    # Yours, from exercise {id_}."


@dataclass(slots=True)
class _State:
    answers: dict[str, str] = field(default_factory=dict)
    """By the exercise's ID."""
    checksums: dict[str, str] = field(default_factory=dict)
    """Of each module as it was written, by its file name."""


def methods() -> dict[str, Method]:
    """Return the exercises whose answers become a part of the program, by ID."""
    return {
        chapter.id_of(exercise): exercise
        for chapter in chapters()
        for exercise in chapter.exercises
        if isinstance(exercise, Method) and exercise.is_final
    }


def add(parent: Path, id_: str, answer: str) -> str:
    """Put a passing answer into the program in `parent`, and say what came of that."""
    try:
        problems = build(parent, {id_: answer})
    except OSError as error:
        return f"It is not in {OWN_FOLDER}, which cannot be written ({error.strerror})."
    return problems.get(
        id_, f"It is now a part of your etcd, in {OWN_FOLDER}/{methods()[id_].module}.py."
    )


def add_file(lessons_dir: Path, id_: str) -> str:
    """Add the answer in an exercise's file, which has just passed."""
    return add(lessons_dir, id_, _answer_in_file(lessons_dir, id_))


def update(lessons_dir: Path) -> None:
    """Create or complete the program, also with the answers that were checked on the site."""
    progress = Progress.read(lessons_dir)
    known = _read_state(lessons_dir / OWN_FOLDER).answers
    solved = [id_ for id_ in methods() if progress.for_exercise(id_).done and id_ not in known]
    passing = [id_ for id_ in solved if grade(lessons_dir, id_).passed]
    build(lessons_dir, {id_: _answer_in_file(lessons_dir, id_) for id_ in passing})


def build(parent: Path, new_answers: dict[str, str]) -> dict[str, str]:
    """Write the modules. For each answer that had to be left out, return the reason by its ID."""
    directory = parent / OWN_FOLDER
    directory.mkdir(exist_ok=True)
    with lock_folder(directory):
        state = _read_state(directory)
        for id_, answer in new_answers.items():
            state.answers.pop(id_, None)  # last, so that it is the one to yield if two names clash
            state.answers[id_] = answer
        texts, problems = _modules_with(state.answers)
        for name, text in texts.items():
            path = directory / name
            wanted = folder.checksum(text)
            found = folder.checksum(path.read_bytes()) if path.exists() else None
            if found not in (None, wanted, state.checksums.get(name)):
                ids = [id_ for id_, each in methods().items() if each.module == path.stem]
                problems |= dict.fromkeys(ids, _describe_edited(name))
                continue
            if found != wanted:
                folder.write(path, text)
            state.checksums[name] = wanted
        folder.write(directory / STATE_FILE, json.dumps(asdict(state), indent=1))
    return problems


def describe(parent: Path) -> str:
    """Say whose each method is, going by the files that would run."""
    directory = parent / OWN_FOLDER
    state = _read_state(directory)
    ours = _our_modules()
    lines = []
    for id_, exercise in methods().items():
        name = f"{exercise.module}.py"
        text = read_text(directory / name, "Python file")
        if MARK.format(id_=id_) in text or _method_text(ours[name], exercise) not in text:
            whose = "yours"
        elif id_ in state.answers:
            whose = f"ours: check exercise {id_} again to see why"
        else:
            whose = f"ours, until you solve exercise {id_}"
        lines.append(f"{exercise.class_name + '.' + exercise.function:26}{whose}")
    for name in ours:
        if folder.checksum((directory / name).read_bytes()) != state.checksums.get(name):
            lines.append(f"{OWN_FOLDER}/{name} also has edits of yours, which no check has tested.")
    return "\n".join(lines)


def _modules_with(answers: dict[str, str]) -> tuple[dict[str, str], dict[str, str]]:
    """Return the text of each module, and why any answer is not in it."""
    texts = _our_modules()
    problems = {}
    for id_, answer in answers.items():
        exercise = methods()[id_]
        name = f"{exercise.module}.py"
        try:
            text = splice(texts[name], exercise.class_name, exercise.function, answer).text
        except (UserError, SyntaxError) as error:
            reason = re.sub(r"^Line \d+: ", "", str(error))
            problems[id_] = f"But it does not fit with your other methods in {OWN_FOLDER}: {reason}"
            continue
        method = _method_text(text, exercise)
        texts[name] = text.replace(method, f"{MARK.format(id_=id_)}\n{method}")
    return texts, problems


def _our_modules() -> dict[str, str]:
    return {Path(path).name: text for path, text in tiny_edition_files().items()}


def _method_text(module: str, exercise: Method) -> str:
    span = method_spans(module)[exercise.class_name][exercise.function]
    return "".join(module.splitlines(keepends=True)[span])


def _answer_in_file(lessons_dir: Path, id_: str) -> str:
    return read_text(folder.path_of(lessons_dir, id_), "Python file")


def _describe_edited(name: str) -> str:
    return (
        f"You have edited {OWN_FOLDER}/{name}, so it was left as it is. "
        "Copy your method into it, or move the file away and check again."
    )


def _read_state(directory: Path) -> _State:
    """Without a readable state, every module that differs from a new one counts as edited."""
    try:
        stored = json.loads((directory / STATE_FILE).read_bytes())
        answers = {id_: str(text) for id_, text in stored["answers"].items() if id_ in methods()}
        return _State(answers, dict(stored["checksums"]))
    except (OSError, ValueError, LookupError, TypeError, AttributeError):
        return _State()
