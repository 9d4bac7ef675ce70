"""What a line is for: shown at the cause of a failure, and in place of a run if none fails.

Each paragraph of `reasons.txt` has a text as a comment, and then the statements that it is about:

    Raft.tick: self.election_elapsed += 1                 any edit of it
    Raft.count_vote: self.propose('')  ->  pass           an edit that is harmless, if made alone
    Wal.close: os.close(self.directory)  !>  pass         one whose harm no scenario can reach

The text is about the original line, so it stays true whatever the edit. A line that the file
does not list gets its text from `purposes`.
"""

import ast
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Literal, NamedTuple

from learnetcd.tiny_stepper.frontends.scenarios.purposes import describe_line, functions
from learnetcd.tiny_stepper.simulator.loading.changes import Change
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.util.edits import RELEASED

Kind = Literal["harmless", "out of reach", "unknown"]

FILE = Path(__file__).with_name("reasons.txt")
ARROWS: dict[str, Kind] = {"->": "harmless", "!>": "out of reach"}
MEMBERSHIP = re.compile(
    r"set_voters|changes_after|(saved?|recover)_commit|Commit\b|CHANGE|propose: return|without_sync"
)
"""The statements of the core that only a whole member needs."""
REORDERED = (
    "raft.py only queues its records and messages. The loop in member.py decides their order: "
    "it saves, and then sends."
)


class Reason(NamedTuple):
    """A text about a statement, and what is known about one edit of it."""

    text: str = ""
    statement: str = ""
    kind: Kind = "unknown"
    edit: str = ""


def read_reasons() -> Iterator[Reason]:
    """Yield a reason for each statement or edit that the file lists."""
    for paragraph in FILE.read_text("utf-8").split("\n\n"):
        lines = paragraph.splitlines()
        text = " ".join(line.removeprefix("# ") for line in lines if line.startswith("#"))
        for line in lines:
            if match := re.fullmatch(r"(.*)  ([-!]>)  (.*)", line):
                statement, arrow, edit = match.groups()
                yield Reason(text, statement, ARROWS[arrow], edit)
            elif not line.startswith("#"):
                yield Reason(text, line)


def find_purpose(sources: Sources, change: Change) -> str:
    """What the line that a change has replaced is for, or ""."""
    gone, _ = _compare(sources, change)
    listed = next((reason.text for reason in read_reasons() if reason.statement in gone), "")
    return listed or describe_line(sources, change)


def latest_change(sources: Sources, earlier: Sequence[Change]) -> Change:
    """A change that is not among the `earlier` ones, if there is one."""
    known = {change.deleted for change in earlier}
    return min(sources.changes, key=lambda change: change.deleted in known)


def find_reason(sources: Sources, earlier: Sequence[Change] = ()) -> Reason:
    """Why no run fails after the latest edit."""
    if not sources.changes:
        return Reason()
    change = latest_change(sources, earlier)
    if change.path == sources.paths["raft"] and _is_reordered(sources):
        return Reason(REORDERED)
    gone, added = _compare(sources, change)
    # Two harmless edits may be harmful together, as each line can stand in for the other.
    if len(sources.changes) == len(change.deleted) == gone.total() == 1 and added.total() <= 1:
        edit = next(iter(added), ": pass").partition(": ")[2]
        for reason in read_reasons():
            if reason.statement in gone and reason.edit == edit:
                return reason
    return Reason(find_purpose(sources, change))


def edits_membership(sources: Sources) -> bool:
    """Whether the core has an edit that only a change of members may reveal."""
    compared = (_compare(sources, change) for change in sources.changes)
    return any(MEMBERSHIP.search(one) for gone, added in compared for one in gone + added)


def _compare(sources: Sources, change: Change) -> tuple[Counter[str], Counter[str]]:
    """The statements that a change has removed, and those that it has added."""
    if file_name(change.path) not in RELEASED:  # v3's `Store` has a listed name
        return Counter(), Counter()
    new = statements(sources.texts[change.path])
    try:
        old = statements(sources.without(change).texts[change.path])
    except SyntaxError:  # another change depends on it
        old = new
    return old - new, new - old


def _is_reordered(sources: Sources) -> bool:
    """Whether a statement that saves or sends has only been moved."""
    path = sources.paths["raft"]
    moved = "\n".join(line for change in sources.changes for line in change.deleted)
    is_same = statements(sources.texts[path]) == statements(sources.original().texts[path])
    return is_same and bool(re.search(r"self\.(save|send|broadcast)", moved))


def statements(text: str) -> Counter[str]:
    """The first line of each statement, in a form that ignores its layout."""
    module = ast.parse(text)
    found: list[tuple[str, ast.AST]] = [("module", node) for node in module.body]
    for place, function in functions(module):
        found += [(place, node) for node in ast.walk(function)]
    return Counter(
        f"{place}: {ast.unparse(node).splitlines()[0]}"
        for place, node in found
        if isinstance(node, ast.stmt | ast.match_case)
    )
