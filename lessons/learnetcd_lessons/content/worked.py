"""The worked version of the Raft lab, which is kept apart from the lab's instructions.

Each stage has a text, `lab/STAGE.md`, whose code grows the lab's stub into the tiny edition's
`raft.py`, without its membership changes. A listed method replaces the one of the same name, or
else is added to its class.

    ```python                        methods that a later step replaces, under `class Raft:`
    ```{methods} Raft tick send      methods in their final form, from `learnetcd/tiny/raft.py`
    ```{test} a vote arrives twice   the result of a test of the lab, on the file so far
"""

import ast
import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from textwrap import fill

from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.chapter.programs import LAB_FILE, tiny_edition_files
from learnetcd_lessons.content.lesson import WorkedPart
from learnetcd_lessons.content.source_file import BLANK, Line, SourceFile, span_of
from learnetcd_lessons.content.syntax import Function

BLOCK = re.compile(r"^```(python|\{methods\}|\{test\}) *([^\n]*)\n(.*?)^```$", re.M | re.S)
"""One of these fenced blocks. The groups are its kind, its arguments and its body."""
WIDTH = 76
WITHOUT_MEMBERSHIP = {
    r"  # `set_voters` .*": "",
    r".*self\.saved_commit = .*\n": "",
    r".*case Commit\(\):\n": "",
    r" \| Commit\b": "",
    r"self\.recover_commit\(\)": "self.log.snapshot.index",
    r".*if command\.startswith\(CHANGE\).*\n.*\n": "",
}
"""What the listed methods have for the sake of membership changes, and what replaces it."""


@dataclass(frozen=True, slots=True)
class Step:
    """A piece of a stage's text, and the file as it is afterward."""

    markdown: str
    program: str
    test: str = ""
    """The test whose result follows the text."""


def stages(chapter: Chapter) -> list[str]:
    """Return the names of the exercises that have a worked version, in reading order."""
    return [part.exercise for part in chapter.body() if isinstance(part, WorkedPart)]


def warning(chapter: Chapter, stage: str) -> str:
    """Return what a reader must know before opening a stage's worked version."""
    title = chapter.exercise(stage).title
    return f"Spoiler: the worked version of “{title}” shows the code that you are to write."


def command(chapter: Chapter, stage: str) -> str:
    """Return the command that prints a stage's worked version."""
    return f"learnetcd lesson solution {chapter.name_of(chapter.exercise(stage))} --worked"


@cache
def markdown(chapter: Chapter, stage: str) -> str:
    """Return a stage's text, with its listings and the results of its tests."""
    texts = []
    for step in steps(chapter, stage):
        if step.test:
            texts.append(f"```text\n{run_test(step.program, step.test)}\n```")
        elif step.markdown:
            texts.append(step.markdown)
    texts.append(f"To print the whole file so far:\n\n```text\n{command(chapter, stage)}-file\n```")
    return "\n\n".join(texts)


def program_after(chapter: Chapter, stage: str) -> str:
    """Return the file that the listings add up to, at the end of a stage."""
    return [*steps(chapter, stage)][-1].program


def steps(chapter: Chapter, stage: str) -> Iterator[Step]:
    """Yield the steps of a stage, which starts from the file that the previous one left."""
    names = stages(chapter)
    earlier = names[: names.index(stage)]
    program = program_after(chapter, earlier[-1]) if earlier else chapter.text("lab/stub.py")
    text = chapter.text(f"lab/{stage}.md")
    position = 0
    for block in BLOCK.finditer(text):
        yield Step(text[position : block.start()].strip(), program)
        position = block.end()
        kind, arguments, body = block.groups()
        if kind == "{test}":
            yield Step("", program, test=arguments)
        else:
            listing = body if kind == "python" else final_methods(*arguments.split())
            program = apply_listing(program, listing)
            yield Step(f"```python\n{listing}```", program)
    yield Step(text[position:].strip(), program)


def apply_listing(program: str, listing: str) -> str:
    """Put the methods of a listing into the program's classes of the same names."""
    lines = [Line(text) for text in listing.split("\n")]
    for class_ in (each for each in ast.parse(listing).body if isinstance(each, ast.ClassDef)):
        file = SourceFile(program, class_.name)
        for method in (each for each in class_.body if isinstance(each, Function)):
            if existing := file.members.get(method.name):
                file.replace(span_of(existing), lines[span_of(method)])
            else:
                file.insert(span_of(file.class_).stop, [BLANK, *lines[span_of(method)]])
        program = file.text
    return program


def final_methods(class_name: str, *names: str) -> str:
    """Return a listing of some methods of the tiny edition's `raft.py`."""
    text = tiny_edition_files()[LAB_FILE]
    for pattern, replacement in WITHOUT_MEMBERSHIP.items():
        text = re.sub(pattern, replacement, text)
    file = SourceFile(text, class_name)
    methods = [file.text_at(span_of(file.members[name])) for name in names]
    return f"class {class_name}:\n" + "\n".join(methods)


def run_test(source: str, name: str) -> str:
    """Run one test of the lab on a program, and describe the result."""
    # Only a reader who opens the worked version waits for the lab to load.
    from learnetcd.checks.raft_lab.film import record
    from learnetcd.checks.raft_lab.guard import Program
    from learnetcd.checks.raft_lab.report import describe_failure
    from learnetcd.checks.raft_lab.runner import first_failure
    from learnetcd.checks.raft_lab.stages import STAGES

    tests = {test.name: test for stage in STAGES.values() for test in stage}
    with TemporaryDirectory(prefix="learnetcd-worked-") as directory:
        path = Path(directory, "raft.py")
        path.write_text(source, encoding="utf-8")
        program = Program.load(path)
        failure = first_failure(program, [tests[name]])
        if failure is None:
            return f"ok      {name}"
        text = f"FAILED  {name}\n\n{describe_failure(failure, record(program, failure))}"
    return "\n".join(fill(line, WIDTH) for line in text.split("\n"))
