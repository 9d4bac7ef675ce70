"""The `{terminal}` blocks of a chapter that can run in place, at the stage's prompt.

A block qualifies if the prompt can run all of its commands. It continues the chapter's earlier
blocks for the same cluster, so those must qualify too. Blocks for the v2 API don't count, because
that API has a store of its own.
"""

from __future__ import annotations

import re
from functools import cache

from learnetcd.session.prompt import can_run
from learnetcd.session.transcript_format import parse_steps
from learnetcd.widgets.transcript import Transcript
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.lesson import Prose, TerminalPart, strip_markup_roles

MEMBERS = {"alone": 1, "three": 3}
"""The size of each kind of cluster that can be simulated."""
REAL_THINGS = re.compile(r"\$(m\d|leader|followers)\b|\.etcd\b|member/|\b[0-9a-f]{15,16}\b")
"""The processes, files and IDs of real members, which simulated ones don't have."""
HEADING = re.compile(r"^#+ (?:\d+ )?(.+)", re.M)


@cache
def transcripts(chapter: Chapter) -> dict[TerminalPart, Transcript]:
    """The blocks that run in place, in reading order. Each is titled after its section."""
    found: dict[TerminalPart, Transcript] = {}
    earlier = {server: list[str]() for server in MEMBERS}
    title = chapter.title
    for part in chapter.body():
        if isinstance(part, Prose):
            title = [title, *HEADING.findall(strip_markup_roles(part.text))][-1].replace("`", "")
        if not isinstance(part, TerminalPart) or part.apis == ("v2",) or part.server not in earlier:
            continue
        steps = parse_steps(part.text)
        commands = tuple(step.line for step in steps)
        before = tuple(earlier[part.server])
        script = "\n".join([*before, *commands])  # it may call a function of an earlier block
        has_comment = any(step.kind != "command" for step in steps)
        if has_comment or REAL_THINGS.search(part.text) or not can_run(script):
            del earlier[part.server]
            continue
        goals = tuple(" ? ".join(goal) for goal in part.goals)
        found[part] = Transcript(title, commands, before, MEMBERS[part.server], goals)
        earlier[part.server] += commands
    return found


def transcript_number(chapter: Chapter, part: TerminalPart) -> int:
    """The position of a block among those that run in place, counted from 1."""
    return [*transcripts(chapter)].index(part) + 1
