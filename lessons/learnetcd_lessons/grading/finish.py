"""The course's ending: say what the learner has built, and make `my_etcd` fit to be shown.

    print(finish(Path("raft")))     writes README.md and kubectl.html into raft/my_etcd

Each of those files ends with a checksum of its text. One that does not match it is the learner's
own, and is never replaced.
"""

from collections.abc import Iterator
from pathlib import Path
from textwrap import fill
from typing import NamedTuple

from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_stepper.frontends.kubectl.comparison import find_difference
from learnetcd.tiny_stepper.frontends.kubectl.recording import read_recording
from learnetcd.util.edits import passed_projects
from learnetcd_lessons.checks.exercise import LabStage
from learnetcd_lessons.cli import store_lab
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER
from learnetcd_lessons.content.course import LAB_CHAPTER
from learnetcd_lessons.content.endings import ETCDCTL, FINISH, KUBECTL, STEP_COMMAND
from learnetcd_lessons.content.unnumbered import FINALE
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.grading.recorded_kubectl import render_kubectl_page

README_FILE = "README.md"
PAGE_FILE = "kubectl.html"
CHECK_COMMAND = f"learnetcd check tiny {OWN_FOLDER}"
SIGNATURE = f"<!-- `{FINISH.run_command}` updates this file, unless you edit it. {{}} -->\n"
FINAL_PROJECTS = ("pre-vote", "index", "learners")
"""The manual has others, which are listed once they have passed."""
PASSED, FAILED, OPEN = "passed", "failed", "not yet"
AUTHORS: dict[my_etcd.Status, str] = {
    "answered": "me; it passed its exercise's tests",
    "outdated": "me; it passed its exercise's tests",
    "edited": "me; edited since any test",
    "waiting": "me; edited since any test",
    "left out": "learnetcd",
    "unsolved": "learnetcd",
    "broken": "nobody; it is missing or does not load",
}
README = """\
# My etcd

A small etcd in Python: a key-value store that is replicated with Raft, and has a write-ahead log,
snapshots, transactions, watches and leases. It began as the tiny edition of learnetcd, in whose
course I wrote {own} of the {total} methods below.

**Open [{page}]({page}) in a browser** to step through what a real Kubernetes asked of etcd,
and the lines of this store that respond. That page needs nothing installed.

## Who wrote what

| method | file | written by |
|---|---|---|
{methods}

## Checks

The first one ran when this file was written. The others may have passed on earlier code.

| check | result | to run it |
|---|---|---|
{checks}

## Run it

With learnetcd installed, run these in the folder above this one:

```
python -m {folder} --v3                # three real members, for etcdctl
learnetcd tui --tiny {folder}          # step through it, and crash members
{check}          # all simulated tests
```
"""


class Check(NamedTuple):
    """Something that the learner's etcd can pass."""

    title: str
    result: str
    command: str


def finish(lessons_dir: Path) -> str:
    """Write the README and the page, and return the ending's text."""
    my_etcd.update(lessons_dir)
    program = lessons_dir / OWN_FOLDER
    progress = Progress.read(lessons_dir)
    statuses = my_etcd.statuses(program)
    own = sum(status in my_etcd.OWN_STATUSES for status in statuses.values())
    difference = find_difference(read_recording(), load(program))
    checks = [
        Check("The recorded kubectl", FAILED if difference else PASSED, STEP_COMMAND),
        Check("The fault test", _result(progress.has_reached(ETCDCTL)), ETCDCTL.run_command),
        Check("A live Kubernetes", _result(progress.has_reached(KUBECTL)), KUBECTL.run_command),
    ]
    projects = list(_projects(program))
    added = [each._replace(title=f"Project {each.title}") for each in projects]
    readme = _readme(statuses, own, checks + [each for each in added if each.result == PASSED])
    files = [
        _write(program / README_FILE, readme, "what is yours, and how to run it"),
        _write(program / PAGE_FILE, render_kubectl_page(program), "kubectl on your code"),
    ]
    built = (
        "Your etcd elects a leader, replicates a log, recovers from crashes, and serves "
        "transactions, watches and leases."
    )
    if difference:
        built = f"Your store gives Kubernetes a wrong response. {difference.blame}"
    else:
        folder.write(program / FINISH.marker, "")
    sections = [
        [fill(f"{built} You wrote {own} of its {len(statuses)} key methods.", 80)],
        _rows(checks),
        ["To show it to someone:", *files],
        ["Labs, in which you write whole modules from their signatures:", *_rows(_labs(progress))],
        [f"Projects, which add what your etcd lacks (see learnetcd lesson {FINALE.name}):"],
    ]
    sections[-1] += _rows(projects)
    return "\n\n".join("\n".join(lines) for lines in sections)


def _result(has_passed: bool) -> str:
    return PASSED if has_passed else OPEN


def _projects(program: Path) -> Iterator[Check]:
    passed = passed_projects(program)
    for name in dict.fromkeys([*FINAL_PROJECTS, *passed]):
        yield Check(name, _result(name in passed), f"{CHECK_COMMAND} --scenario {name}")


def _labs(progress: Progress) -> list[Check]:
    chapter = chapter_by_number(LAB_CHAPTER)
    stages = [chapter.id_of(each) for each in chapter.exercises if isinstance(each, LabStage)]
    done = sum(progress.for_exercise(id_).done for id_ in stages)
    raft = f"Raft ({done} of {len(stages)} stages)"
    has_store = (progress.folder / store_lab.FOLDER / store_lab.PASSED_FILE).exists()
    return [
        Check(raft, _result(done == len(stages)), f"learnetcd lesson {LAB_CHAPTER}"),
        Check("The store", _result(has_store), store_lab.COMMAND),
    ]


def _rows(checks: list[Check]) -> list[str]:
    """A tick for each that has passed, and the command for each of the others."""
    width = max(len(check.title) for check in checks)
    symbols = {PASSED: "✓", FAILED: "✗", OPEN: "○"}
    return [
        f"  {symbols[result]} {title:<{width}}  {'' if result == PASSED else command}".rstrip()
        for title, result, command in checks
    ]


def _readme(statuses: dict[str, my_etcd.Status], own: int, checks: list[Check]) -> str:
    methods = []
    for id_, method in my_etcd.methods().items():
        link = f"[{method.module}.py]({method.module}.py)"
        methods.append(f"| `{method.qualified_name}` | {link} | {AUTHORS[statuses[id_]]} |")
    return README.format(
        own=own,
        total=len(methods),
        page=PAGE_FILE,
        methods="\n".join(methods),
        checks="\n".join(f"| {title} | {result} | `{run}` |" for title, result, run in checks),
        folder=OWN_FOLDER,
        check=CHECK_COMMAND,
    )


def _write(path: Path, text: str, purpose: str) -> str:
    """Write a file unless the learner has their own, and return a line about it."""
    # `readme.txt` is a README too, but a `kubectl.py` is no page.
    pattern = "readme*" if path.name == README_FILE else path.name
    existing = path.parent.glob(pattern, case_sensitive=False)
    if theirs := next((each for each in existing if not _is_ours(each)), None):
        path, purpose = theirs, "your own, so it stays as it is"
    else:
        folder.write(path, _signed(f"{text}\n"))
    return f"  {f'{OWN_FOLDER}/{path.name}':<23} {purpose}"


def _signed(text: str) -> str:
    return text + SIGNATURE.format(folder.checksum(text))


def _is_ours(path: Path) -> bool:
    text = path.read_text(encoding="utf-8", errors="replace") if path.is_file() else ""
    return text == _signed(text.rpartition("<!--")[0])
