"""The `{terminal}` blocks of a chapter that can run in place, at the stage's prompt.

A block qualifies if the prompt can run all of its commands. It continues the chapter's earlier
blocks for the same cluster, so those must qualify too. Blocks for the v2 API don't count, because
that API has a store of its own.

A notebook runs the other blocks on real members, and also every block for a cluster of three.
"""

import re
from functools import cache

from learnetcd.stepping.prompt import can_run
from learnetcd.stepping.prompt.terminals import INTERRUPT, RESUME, SUSPEND
from learnetcd.view_model.transcript_format import COMMAND, ID, Step, parse_steps
from learnetcd.views.widgets.transcript import Transcript
from learnetcd_lessons.checks.exercise import OwnMember
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.lesson import Prose, TerminalPart, strip_markup_roles

MEMBERS = {"alone": 1, "three": 3}
"""The size of each kind of cluster that can be simulated."""
REAL_THINGS = re.compile(
    r"\$(m\d|leader|followers)\b"  # a shell variable that refers to members
    r"|^m\d\$"  # a member's own terminal
    r"|\.etcd\b|member/"  # its data directory
    r"|8e9e05c52164694d"  # the ID of a member with the default settings
    r"|\bcurl "
    r"|\b(member|endpoint|move-leader)\b(?s:.*)\b[0-9a-f]{15,16}\b",  # any other member ID
    re.M,
)
"""The processes, terminals, files, IDs and HTTP responses of real members."""
HEADING = re.compile(r"^#+ (?:\d+ )?(.+)", re.M)
PROMISES_REAL = re.compile(r"\breal\b", re.I)
"""A heading such as "Kill a real one" would be false as the title of a simulation."""


@cache
def transcripts(chapter: Chapter) -> dict[TerminalPart, Transcript]:
    """The blocks that run in place, in reading order. Each is titled after its section."""
    runnable: dict[TerminalPart, Transcript] = {}
    earlier = {server: list[Step]() for server in MEMBERS}
    title = chapter.title
    for part in chapter.body():
        if isinstance(part, Prose):
            title = _title_after(part, title)
        if not isinstance(part, TerminalPart) or part.apis == ("v2",) or part.server not in earlier:
            continue
        before = earlier[part.server]
        steps = parse_steps(part.text, {step.terminal for step in before})
        if REAL_THINGS.search(part.text) or not _can_run_all([*before, *steps]):
            del earlier[part.server]  # this also rules out the later blocks for that cluster
            continue
        runnable[part] = Transcript(
            title,
            tuple(step.line for step in steps),
            tuple(step.line for step in before),
            MEMBERS[part.server],
            tuple(goal.source() for goal in part.goals),
            tuple(map(id_lines, [*before, *steps])),
        )
        earlier[part.server] += steps
    return runnable


def _title_after(prose: Prose, previous_title: str) -> str:
    """The title for the blocks that follow some prose: its last heading, if it has one."""
    headings = HEADING.findall(strip_markup_roles(prose.text))
    heading = headings[-1] if headings else previous_title
    title = heading.replace("`", "")
    return "These commands on a simulated cluster" if PROMISES_REAL.search(title) else title


def _can_run_all(steps: list[Step]) -> bool:
    keys = (INTERRUPT, SUSPEND, RESUME)
    commands = [step.text for step in steps if step.kind == "command" and step.text not in keys]
    return all(step.kind != "comment" for step in steps) and can_run("\n".join(commands))


def terminal_blocks(chapter: Chapter) -> list[TerminalPart]:
    """The blocks that a notebook can run on real members, in reading order."""
    if any(isinstance(exercise, OwnMember) for exercise in chapter.exercises):
        return []  # their members run the reader's code, and the reader starts them
    blocks = (part for part in chapter.body() if isinstance(part, TerminalPart))
    return [block for block in blocks if block.server in MEMBERS and block.apis != ("v2",)]


def typed_lines(part: TerminalPart) -> str:
    """A block without its output."""
    lines: list[str] = []
    is_continued = False
    for line in part.text.splitlines():
        if is_continued or COMMAND.match(line) or line.startswith(">"):
            lines.append(line)
            is_continued = line.endswith(" \\")
    return "\n".join(lines)


def id_lines(step: Step) -> tuple[str, ...]:
    """The lines of a step's output that contain an ID."""
    return tuple(line for lines in step.output.values() for line in lines if ID.search(line))


def transcript_number(chapter: Chapter, part: TerminalPart) -> int:
    """The position of a block among those that run in place, counted from 1."""
    return [*transcripts(chapter)].index(part) + 1
