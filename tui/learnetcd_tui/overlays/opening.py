"""The overlays that keys open: the controller's lists, the key help and the command palette.

Branches and text exports are previewed first. Enter then switches to the branch or writes the
export to a file.
"""

from __future__ import annotations

import textwrap
from collections.abc import Callable, Iterator, Sequence
from functools import partial

from learnetcd.errors import UserError
from learnetcd.session.controller.acts import changing_members, exporting
from learnetcd.session.controller.controller import Controller
from learnetcd.session.controller.keys import GROUPS, KEYS, Key
from learnetcd.session.controller.lists import LISTS, Choosable, Row
from learnetcd_tui.canvas import Line, fit
from learnetcd_tui.guide import Lesson
from learnetcd_tui.overlays.comparing import comparison_text
from learnetcd_tui.overlays.help import help_text
from learnetcd_tui.overlays.overlay import Overlay
from learnetcd_tui.overlays.picking import Picking
from learnetcd_tui.overlays.reading import Reading


def all_keys(lessons: Sequence[Lesson] = ()) -> Reading:
    """Build the F1 help, which lists all keys and the available lessons."""
    return Reading("Keys", partial(help_text, lessons=lessons))


def lessons(offered: Sequence[Lesson], open_lesson: Callable[[Lesson], None]) -> Picking:
    """Build the list of lessons, which open next to the cluster."""
    by_name = {f"{one.number} {one.title}": one for one in offered}
    rows = [Row(name, "", one.summary) for name, one in by_name.items()]
    return Picking("Lessons", rows, lambda picked: open_lesson(by_name[picked]))


def list_of(choosable: Choosable, controller: Controller) -> Picking:
    """Build a list that passes its selection to the controller, previewing branches and texts."""

    def follow(picked: str) -> Overlay | None:
        if choosable is LISTS["exports"] and picked.endswith(".txt"):
            return text_of(picked, controller)
        if choosable is not LISTS["branches"]:
            controller.do(choosable.act, picked)
            if picked == changing_members.AT_ONCE:
                return comparison_with(changing_members.both_branches(controller)[1], controller)
        elif picked != controller.session.view().branch:
            return comparison_with(picked, controller)
        else:
            controller.notice = (
                f"You are on {picked}. To start another branch, step back and take a different "
                "action."
            )
        return None

    return Picking(choosable.title, choosable.rows(controller), follow, choosable.is_free)


def text_of(name: str, controller: Controller) -> Overlay | None:
    """Preview a text export; Enter writes it to a file."""
    try:
        text = exporting.content_of(controller, name, controller.session.view().step)
    except UserError as error:
        controller.notice = str(error)
        return None
    return Reading(
        name,
        lambda width: [Line(fit(row, width)) for row in folded(text, width)],
        "Enter writes it to a file, Esc closes",
        partial(controller.do, "export", name),
    )


def folded(text: str, width: int) -> Iterator[str]:
    """Yield the lines of a text, wrapping long ones with a hanging indent."""
    for row in text.splitlines():
        inner = len(row) - len(row.lstrip()) + 4
        yield from textwrap.wrap(row, width, subsequent_indent=" " * inner) or [""]


def comparison_with(branch: str, controller: Controller) -> Reading:
    """Compare another branch with the current one; Enter switches to it."""
    comparison = controller.session.full().compare(controller.session.view().branch, branch)
    return Reading(
        "Side by side",
        partial(comparison_text, comparison),
        f"Enter switches to {branch}, Esc cancels",
        partial(controller.do, "branch", branch),
    )


def palette(press: Callable[[Key], None]) -> Picking:
    """Build the command palette, which searches the key help and presses the selected key."""
    offered = {key.label: key for key in KEYS if key.act not in NOT_OFFERED}
    rows = [Row(key.label, "", key.help, GROUPS[key.group]) for key in offered.values()]
    rows.sort(key=lambda row: list(GROUPS.values()).index(row.group))
    return Picking("All actions", rows, lambda picked: press(offered[picked]))


NOT_OFFERED = ("", "command_palette", "escape", "enter")
"""The actions that only navigate within whatever is open."""
