"""Grade a method, and report its lines as the student's file numbers them."""

import re
import traceback
import warnings
from collections.abc import Container
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.checks.raft_lab.film import MISTAKE
from learnetcd.errors import UserError
from learnetcd.tiny_stepper.simulator.loading.folds import apply_folds, folds_in
from learnetcd.util.edits import write_released
from learnetcd.util.text import join_with_and, read_text
from learnetcd.view_model.model import Beat
from learnetcd.views.widgets.stage_script import build_film_script
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.answer import read_answer
from learnetcd_lessons.content.chapter.programs import fold_notes, method_exercises
from learnetcd_lessons.content.definitions import module_text
from learnetcd_lessons.content.splice import Spliced, splice
from learnetcd_lessons.grading.methods.cost import find_hint
from learnetcd_lessons.grading.methods.mistake import SAFETY_CHAPTER, Mistake
from learnetcd_lessons.old_files.tiny_texts import with_renewals


def grade_method(exercise: Method, path: Path, name: str) -> ExerciseResult:
    """Grade a student's file. A failure comes with its film, if it has one."""
    mistake = find_mistake(exercise, path)
    note = _note_on_skipped_code(exercise, path)
    if mistake is None:
        if hint := find_hint(exercise, read_text(path, "Python file")):
            note += f"\n{hint}"
        return ExerciseResult(True, f"Your `{exercise.function}` passes all of its tests.{note}")
    if not mistake.beats:
        return ExerciseResult(False, mistake.text + note)
    film = build_film_script(mistake.title, list(mistake.beats))
    film |= {"is_guided": True, "number": opening_step(mistake, path.name)}
    if not any(beat.after.last_index for beat in mistake.beats):
        film["layers"] = ["votes"]
    text = f"{mistake.text}{note}\nWatch it: learnetcd lesson film {name}"
    return ExerciseResult(False, text, film=film)


def _note_on_skipped_code(exercise: Method, path: Path) -> str:
    ours = module_text(exercise.module)
    text = read_text(path, "Python file")
    try:
        skipped = read_answer(ours, exercise.class_name, exercise.function, text).skipped
    except SyntaxError:  # the verdict reports it
        return ""
    if not skipped:
        return ""
    statements = join_with_and([f"`{each}`" for each in skipped])
    return (
        f"\nThe check and your etcd take only definitions, so they leave out {statements}. "
        "To set up a variable, assign it the result of a function."
    )


def find_mistake(exercise: Method, path: Path) -> Mistake | None:
    """Test the tiny edition with the method from a student's file in it."""
    answer = read_text(path, "Python file")
    ours = module_text(exercise.module)
    try:
        spliced = splice(ours, exercise.class_name, exercise.function, answer)
    except SyntaxError as error:
        code = f"\n    {error.text.strip()}" if error.text else ""
        return Mistake(f"Syntax error on line {error.lineno or 1}: {error.msg}.{code}")
    with TemporaryDirectory(prefix="learnetcd-method-") as directory:
        write_released(Path(directory))
        api = Path(directory, "v3/api.py")
        api.write_text(with_renewals(api.read_text("utf-8"), answer), encoding="utf-8")
        copy = Path(directory, f"{exercise.module}.py").resolve()
        copy.write_text(spliced.text, encoding="utf-8")
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always", RuntimeWarning)  # such as a missing `await`
            mistake = _run_tests(exercise, copy, spliced.answer_lines)
    if mistake is None:
        return None
    mistake = _without_later_chapters(mistake, exercise, spliced)
    numbering = _Numbering(spliced, copy.name, path.name)
    beats = [numbering.in_beat(beat) for beat in mistake.beats]
    own_warnings = {
        f"{copy.name}, line {warning.lineno}: {warning.message}."
        for warning in caught
        if warning.filename == str(copy)
    }
    text = "\n".join([*sorted(own_warnings), mistake.text])
    return replace(mistake, text=numbering.in_text(text), beats=beats)


def _without_later_chapters(mistake: Mistake, exercise: Method, spliced: Spliced) -> Mistake:
    """Fold the methods that the student writes later, and avoid the terms that they learn later."""
    places = {
        each: (chapter.number, chapter.text("lesson.md").find(f"{{exercise}} {each.name}\n"))
        for each, chapter in method_exercises().items()
    }
    # A film of the store has no other code to fold, and an exercise may not be in the course.
    if exercise.is_store or exercise not in places:
        return mistake
    number, _ = places[exercise]
    if number < SAFETY_CHAPTER:
        mistake = mistake.in_plain_words()
    later = [each for each in places if each.is_final and places[each] > places[exercise]]
    module_file = f"{exercise.module}.py"
    folds = list(folds_in(module_file, spliced.text, fold_notes(later).get(module_file, {})))
    beats = [
        replace(beat, code=beat.code and apply_folds(beat.code, folds)) for beat in mistake.beats
    ]
    return replace(mistake, beats=beats)


def _run_tests(exercise: Method, copy: Path, own_lines: Container[int]) -> Mistake | None:
    name = "store" if exercise.is_store else exercise.module.removeprefix("v3/")
    tests = import_module(f"{__package__}.{name}")  # some need trio
    try:
        mistake: Mistake | None = tests.find_mistake(exercise, copy)
    except UserError as error:
        return Mistake(str(error))
    except Exception as error:  # a student's code may raise anything
        frames = traceback.extract_tb(error.__traceback__)
        own = [each for each in frames if each.filename == str(copy) and each.lineno in own_lines]
        text = f"{type(error).__name__}: {error}"
        if own:
            text = f"{copy.name}, line {own[-1].lineno}: {text}\n    {own[-1].line}"
        return Mistake(text)
    return mistake


def opening_step(mistake: Mistake, file_name: str) -> int:
    """The step on which the player opens: the mistake, or the student's last before any crash."""
    own = []
    for number, beat in enumerate(mistake.beats):
        if beat.label == MISTAKE:
            return number
        has_crashed = any(earlier.kind == "crash" for earlier in mistake.beats[:number])
        if beat.code and beat.code.path == file_name and not has_crashed:
            own.append(number)
    return own[-1] if own else len(mistake.beats) - 1


class _Numbering:
    """Converts the places in a spliced module that are the student's to places in their file."""

    def __init__(self, spliced: Spliced, module_file: str, answer_file: str) -> None:
        self.lines = spliced.answer_lines
        self.module_file = module_file
        self.answer_file = answer_file

    def in_text(self, text: str) -> str:
        def convert(match: re.Match[str]) -> str:
            number = int(match[1])
            if number in self.lines:
                return f"{self.answer_file}, line {self.lines[number]}"
            return f"our {self.module_file}"

        return re.sub(
            rf"(?:(?:v3/)?{self.module_file}, |(?<=called from ))line (\d+)", convert, text
        )

    def in_beat(self, beat: Beat) -> Beat:
        code = beat.code
        if code and code.path.endswith(self.module_file) and code.lines[0].number in self.lines:
            lines = tuple(
                replace(line, number=self.lines.get(line.number, 0)) for line in code.lines
            )
            code = replace(code, path=self.answer_file, lines=lines)
        caption = self.in_text(beat.caption)
        return replace(beat, caption=caption, why=self.in_text(beat.why), code=code)
