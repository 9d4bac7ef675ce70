"""Certificates: a page that lists a learner's solved exercises and embeds the solutions.

    $ learnetcd lesson certificate --name "Ann Lee"     checks all solutions, and writes the page
    $ learnetcd lesson verify certificate.html          checks them again, on any machine

A certificate is a printable web page. Because it embeds the solutions, anyone's copy of learnetcd
can grade them again, regenerate the page from the results, and compare the two line by line. This
also detects lines that were edited by hand.

Titles are embedded too, so a certificate stays valid when a chapter or an exercise is renamed. The
first format did not embed them, and is verified with the first edition's titles.

Left out: proof of identity. There is no way to compute who wrote a solution.
"""

import json
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import asdict, dataclass, field, replace
from datetime import date
from html import escape, unescape
from itertools import groupby, zip_longest
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING

from learnetcd import __version__
from learnetcd.errors import UserError
from learnetcd.util.input_limits import SAVED_WORK, parse_nested
from learnetcd.util.platforms import require_unix
from learnetcd.util.text import printable, read_text
from learnetcd.util.versions import upgrade_advice
from learnetcd_lessons.belief_test.answers import Answers
from learnetcd_lessons.belief_test.findings import format_score, grade_answers
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt, Predict
from learnetcd_lessons.checks.verdict import ExerciseResult, headline
from learnetcd_lessons.content.chapter import (
    QUIZ,
    all_ids,
    chapter_by_id,
    chapters,
    exercise_or_none,
    first_edition_ids,
    heading_of,
    name_of,
    title_of,
)
from learnetcd_lessons.content.endings import ENDINGS, ETCDCTL, KUBECTL
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.folder import RECORDING_SUFFIX
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.old_files.changed_tests import added_test_note
from learnetcd_lessons.old_files.retired_exercises import RETIRED_EXERCISES

if TYPE_CHECKING:
    from learnetcd_lessons.assignments.sandbox import Sandbox

FILE = "certificate.html"
EMBEDDED_DATA = re.compile(r'^<script type="application/json" id="work">(.*)</script>$', re.M)
STYLE = """\
body { font: 11pt/1.4 Georgia, serif; margin: 2cm auto; max-width: 17cm; padding: 0 1em; }
h1 { border-bottom: 2px solid; font-size: 24pt; font-weight: normal; }
h2 { font-size: 11pt; margin: 0 0 .2em; }
ul { list-style: none; margin: 0; padding: 0; }
.name { font-size: 18pt; margin: .5em 0 0; }
.chapters { columns: 2; }
section { break-inside: avoid; padding-bottom: 1em; }
footer { border-top: 1px solid; font-size: 9pt; margin-top: 2em; padding-top: .5em; }
@page { margin: 1.5cm; }
@media print { body { margin: 0; } }"""


@dataclass(frozen=True, slots=True)
class CertificateWording:
    """The fixed text of one certificate format. Issued certificates depend on every character."""

    solved: str
    test: str
    commands: str
    footer: str
    shows_ids: bool = True
    jobs: str = ""


FORMATS = {
    1: CertificateWording(
        solved="Exercises of the learnetcd lessons, solved by {date}: {count}.",
        test="Right answers in the test: {score}.",
        commands=" (acts: {count})",
        footer="This page holds the solutions. <code>learnetcd lesson verify FILE</code> checks "
        "them again. That proves that they are right, not who wrote them, or when.",
    ),
    2: CertificateWording(
        solved="Exercises completed in the learnetcd course as of {date}: {count}.",
        test="Correct answers in the test: {score}.",
        commands="",
        footer="The solutions are embedded in this page, and "
        "<code>learnetcd lesson verify FILE</code> regrades them. This proves that they are "
        "correct, but not who wrote them or when.",
    ),
}
FORMATS[3] = replace(FORMATS[2], shows_ids=False)  # IDs are not always in reading order
FORMATS[4] = replace(
    FORMATS[3],
    jobs="By the learner's own record, which is not checked again, their etcd has {jobs}.",
)
JOBS = {ETCDCTL.name: "passed the fault test", KUBECTL.name: "run Kubernetes"}
"""These are a part of the fixed text, too."""


@dataclass(frozen=True, slots=True)
class CertificateData:
    """The data embedded in a certificate."""

    solutions: dict[str, dict[str, str]]
    """The contents of each solution's files, by exercise ID and file extension."""
    answers: dict[str, dict[str, int | str]]
    """The answers to the belief test."""
    name: str
    date: str
    version: str = __version__
    """The learnetcd version that wrote the certificate."""
    format: int = max(FORMATS)
    titles: dict[str, str] = field(default_factory=dict)
    """The titles of the chapters and exercises when the certificate was written, by ID."""
    endings: list[str] = field(default_factory=list)
    """The names of the real jobs that the learner's etcd has done."""


@dataclass(frozen=True, slots=True)
class VerificationReport:
    """The result of verifying a certificate."""

    checked: int
    not_run: int
    """The number of solutions skipped because the reader did not allow programs to run."""
    error: str = ""
    """The first line that failed verification, and why."""
    renamed: tuple[str, ...] = ()
    """A note on each title on the page that the course does not use."""
    outdated: tuple[str, ...] = ()
    """A note on each solution that is retired, or fails a test newer than the certificate."""


# --- writing --------------------------------------------------------------------------------------


def write(lessons_dir: Path, name: str, out: Path, on_line: Callable[[str], None]) -> int:
    """Regrade completed exercises, write the page, and return the number that passed."""
    if out.exists() and not EMBEDDED_DATA.search(read_text(out, "certificate")):
        raise UserError(f"{out} already exists and is not a certificate. Use another name.")
    if not out.resolve().parent.is_dir():
        raise UserError(f"Cannot write the certificate: the folder {out.parent} does not exist.")
    progress = Progress.read(lessons_dir)
    solutions: dict[str, dict[str, str]] = {}
    left_out = [
        f"Left out: {heading_of(id_)}, which is no longer in the course."
        for id_ in progress.solved_retired_ids()
    ]
    for id_ in all_ids():
        if not progress.for_exercise(id_).done:
            continue
        title = heading_of(id_)
        result = grade(lessons_dir, id_)
        if result.passed:
            solutions[id_] = solution_files(lessons_dir, id_)
            on_line(title)
        else:
            left_out.append(
                f"Left out: {title}, which passed earlier but not now.\n"
                f"  {printable(headline(result.sentence))}\n"
                f"  For the details, run `learnetcd lesson check {name_of(id_)}`."
            )
    for note in left_out:  # last, where they cannot scroll away
        for line in ["", *note.split("\n")]:
            on_line(line)
    if left_out and not solutions:
        raise UserError("No exercise passes now, so there is no certificate.")
    if not solutions:
        raise UserError("No exercise is complete yet. Run `learnetcd lesson` to see what is next.")
    answers = Answers.read(lessons_dir).by_form
    today = date.today().isoformat()
    titles = current_titles(solutions)
    endings = [ending.name for ending in ENDINGS if progress.has_reached(ending)]
    work = CertificateData(
        solutions, answers, printable(name), today, titles=titles, endings=endings
    )
    page = render_page(work, {id_: titles[id_] for id_ in solutions})
    if len(page.encode(errors="replace")) > SAVED_WORK.maximum:  # `verify` would not open it
        raise UserError(f"A certificate can hold at most {SAVED_WORK}. Shorten the largest answer.")
    folder.write(out, page)
    return len(solutions)


def current_titles(ids: Iterable[str]) -> dict[str, str]:
    """Return the titles of some exercises and of their chapters, by ID."""
    titles = dict[str, str]()
    for id_ in ids:
        chapter = chapter_by_id(id_)
        titles |= {str(chapter.number): chapter.title, id_: title_of(id_)}
    return titles


def first_edition_titles() -> dict[str, str]:
    """Return the first edition's titles by ID, in the order in which it listed them."""
    titles = dict[str, str]()
    for chapter in chapters():
        names = [*chapter.released.exercises.values(), "Quiz"]
        titles[str(chapter.number)] = chapter.released.title
        # If the chapter had no quiz, the last name is left over.
        titles |= dict(zip(first_edition_ids(chapter), names, strict=False))
    return titles


def solution_files(lessons_dir: Path, id_: str) -> dict[str, str]:
    """Return a solution's files: the exercise file and any recording saved in the TUI."""
    path = folder.path_of(lessons_dir, id_)
    paths = [path] if grading_executes_code(id_) else [path, path.with_suffix(RECORDING_SUFFIX)]
    return {file.suffix: read_text(file, "answer") for file in paths if file.is_file()}


def grading_executes_code(id_: str) -> bool:
    """Whether grading executes the learner's work, rather than just reading or simulating it."""
    return not isinstance(exercise_or_none(id_), Predict | MakeIt | BreakIt | None)


def solution_line(id_: str, verdict: ExerciseResult, work: CertificateData) -> str:
    """Return the line that lists a correct solution under its chapter's title."""
    if not FORMATS[work.format].shows_ids:
        return work.titles[id_]
    if id_.endswith(QUIZ):
        return f"{id_.partition('.')[0]} Quiz"
    line = f"{id_} {work.titles[id_]}"
    if verdict.acts is not None:
        line += FORMATS[work.format].commands.format(count=verdict.acts)
    return line


def render_page(work: CertificateData, lines: Mapping[str, str]) -> str:
    """Render the certificate as a web page. The same work and results give the same page.

    Certificates that have already been issued are compared with this output. To change the text or
    `STYLE`, add a new format and keep this one.
    """
    marks = grade_answers([Answers(Path(), work.answers)])
    wording = FORMATS[work.format]
    summary = []
    if work.name:
        summary.append(f'<p class="name">{escape(work.name)}</p>')
    summary.append(f"<p>{wording.solved.format(date=escape(work.date), count=len(lines))}</p>")
    if marks:
        summary.append(f"<p>{wording.test.format(score=format_score(marks))}</p>")
    if wording.jobs and work.endings:
        jobs = " and ".join(JOBS[name] for name in work.endings)
        summary.append(f"<p>{wording.jobs.format(jobs=jobs)}</p>")
    chapters_done = []
    for chapter, ids in groupby(lines, chapter_by_id):
        title = escape(f"{chapter.number} {work.titles[str(chapter.number)]}")
        items = [f"<li>{escape(lines[id_])}</li>" for id_ in ids]
        chapters_done += ["<section>", f"<h2>{title}</h2>", "<ul>", *items, "</ul>", "</section>"]
    data = asdict(work)
    if not wording.jobs:
        del data["endings"]
    if work.format == 1:
        del data["format"], data["titles"]
    # Without the escape, a `</script>` in a solution would end the element.
    payload = json.dumps(data, ensure_ascii=False).replace("<", "\\u003c")
    return "\n".join(
        [
            '<!DOCTYPE html>\n<html lang="en">\n<head>\n<meta charset="utf-8">',
            f"<title>How etcd works: a certificate</title>\n<style>\n{STYLE}\n</style>\n</head>",
            "<body>\n<h1>How etcd works</h1>",
            *summary,
            '<div class="chapters">',
            *chapters_done,
            "</div>",
            f"<footer>{wording.footer}</footer>",
            f'<script type="application/json" id="work">{payload}</script>',
            "</body>\n</html>\n",
        ]
    )


# --- checking -------------------------------------------------------------------------------------


def load_sandbox(*, allow_none: bool = False) -> Sandbox:
    """Import the teacher's grader, which a learner does not need, and return its sandbox."""
    require_unix("Running a certificate's programs")
    from learnetcd_lessons.assignments.sandbox import require_sandbox

    return require_sandbox(allow_none=allow_none)


def verify(path: Path, runs_programs: bool, sandbox: Sandbox | None = None) -> VerificationReport:
    """Check all solutions again, and compare the page with the results."""
    if runs_programs and sandbox is None:
        sandbox = load_sandbox()
    text = read_text(path, "certificate")
    work = read(path, text)
    lines: dict[str, str] = {}
    not_run = 0
    outdated = []
    with TemporaryDirectory(prefix="learnetcd-certificate-") as work_dir:
        for id_ in work.solutions:
            if id_ in RETIRED_EXERCISES:
                outdated.append(f"{heading_of(id_)}: it is no longer in the course")
                lines[id_] = solution_line(id_, _claimed_result(id_, text), work)
                continue
            if grading_executes_code(id_) and not runs_programs:
                verdict = ExerciseResult(True, "")
                not_run += 1
            else:
                verdict = grade_solution(Path(work_dir), id_, work.solutions[id_], sandbox)
            if verdict.is_inconclusive and grading_executes_code(id_):
                why = headline(verdict.sentence)
                raise UserError(f"{heading_of(id_)} could not be checked. {why}")
            if note := added_test_note(verdict, work.version):
                outdated.append(f"{heading_of(id_)}: {note}")
            elif not verdict.passed:
                why = headline(verdict.sentence)
                error = f"{heading_of(id_)}: {why}{version_note(work)}"
                return VerificationReport(checked=0, not_run=0, error=error)
            lines[id_] = solution_line(id_, verdict, work)
    if difference := first_difference(text, render_page(work, lines)):
        return VerificationReport(checked=0, not_run=0, error=difference + version_note(work))
    checked = len(lines) - not_run - len(outdated)
    return VerificationReport(checked, not_run, renamed=title_notes(work), outdated=tuple(outdated))


def _claimed_result(id_: str, page: str) -> ExerciseResult:
    """Take the page's word for a retired exercise. The first format counts its commands."""
    acts = re.search(rf"^<li>{re.escape(id_)} .*\(acts: (\d{{1,9}})\)</li>$", page, re.M)
    return ExerciseResult(True, "", acts=int(acts[1]) if acts else None)


def first_difference(page: str, expected_page: str) -> str:
    """Describe the first line in which two pages differ, or return ""."""
    for actual, expected in zip_longest(page.split("\n"), expected_page.split("\n"), fillvalue=""):
        if actual != expected:
            return f"{visible_text(actual)}\nExpected: {visible_text(expected)}"
    return ""


def title_notes(work: CertificateData) -> tuple[str, ...]:
    """Return a note on each title that no edition of the course has used."""
    earlier = first_edition_titles()
    former = {str(chapter.number): chapter.former_title for chapter in chapters()}
    return tuple(
        f"The page calls {id_} {printable(work.titles[id_])!r}, but the course calls it {title!r}."
        for id_, title in current_titles(work.solutions).items()
        if work.titles[id_] not in (title, earlier.get(id_), former.get(id_))
    )


def read(path: Path, text: str) -> CertificateData:
    """Extract the work embedded in a certificate; raise `UserError` if there is none."""
    try:
        return _parse_embedded_data(text)
    except ValueError, TypeError, AttributeError, LookupError:
        version = re.search(r'"version": "([^"]*)"', text)
        if version and (advice := upgrade_advice(version[1])):
            raise UserError(f"Cannot read {path}. {advice}") from None
        raise UserError(
            f"{path} contains no solutions that this version can read. Expected a complete file "
            "written by `learnetcd lesson certificate`."
        ) from None


def _parse_embedded_data(page: str) -> CertificateData:
    """Parse a page's JSON. Data of the wrong shape raises one of the errors that `read` catches."""
    match = EMBEDDED_DATA.search(page)
    if match is None:
        raise ValueError("it has no embedded data")
    payload = parse_nested(json.loads, match[1], "The certificate")
    solutions = {
        id_: {extension: str(contents) for extension, contents in files.items()}
        for id_, files in payload["solutions"].items()
    }
    if not set(solutions) <= {*all_ids(), *RETIRED_EXERCISES}:
        raise ValueError("it has exercises that are not in these lessons")
    format_ = payload.get("format", 1)
    if format_ not in FORMATS:
        raise ValueError("it has a newer format")
    titles = first_edition_titles() if format_ == 1 else payload["titles"]
    return CertificateData(
        solutions=solutions,
        answers={form: dict(given) for form, given in payload["answers"].items()},
        name=str(payload["name"]),
        date=str(payload["date"]),
        version=str(payload["version"]),
        format=format_,
        titles={id_: str(titles[id_]) for id_ in current_titles(solutions)},
        endings=[name for name in JOBS if name in payload.get("endings", ())],
    )


def grade_solution(
    work_dir: Path, id_: str, files: dict[str, str], sandbox: Sandbox | None = None
) -> ExerciseResult:
    """Grade a solution in a separate folder. A program runs in the sandbox."""
    path = folder.path_of(work_dir, id_)
    for extension in (path.suffix, RECORDING_SUFFIX):
        if extension in files:
            folder.write(path.with_suffix(extension), files[extension])
    if sandbox and grading_executes_code(id_):
        from learnetcd_lessons.assignments.runner import check_exercises

        return check_exercises(sandbox, work_dir, [id_], reviews_programs=False)[id_].result
    return grade(work_dir, id_)


def version_note(work: CertificateData) -> str:
    """Return a note if the certificate was written by another version."""
    if work.version == __version__:
        return ""
    if advice := upgrade_advice(work.version):
        return f"\n{advice}"
    by = printable(work.version)
    return f"\nlearnetcd {by} wrote it, and this is {__version__}. An exercise may have changed."


def visible_text(line: str) -> str:
    """Return the visible text of a line of HTML."""
    without_tags = re.sub("<[^>]*>", "", line)
    return printable(unescape(without_tags))[:200] or "(empty line)"
