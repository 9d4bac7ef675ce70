"""The overlays that keys open: the controller's lists, and the lessons.

Branches and text exports are previewed first. Enter then switches to the branch or writes the
export to a file.
"""

from __future__ import annotations

import textwrap
from collections.abc import Callable, Iterator, Sequence
from functools import partial

from learnetcd.controller.acts import file_export
from learnetcd.controller.controller import Controller
from learnetcd.controller.lists import LISTS, Row, SelectionList
from learnetcd.errors import UserError
from learnetcd_tui.canvas import Line, fit
from learnetcd_tui.guide import Lesson
from learnetcd_tui.overlays.comparison import comparison_text
from learnetcd_tui.overlays.list_overlay import ListOverlay
from learnetcd_tui.overlays.overlay import Overlay
from learnetcd_tui.overlays.text_overlay import TextOverlay


def lessons_overlay(
    offered: Sequence[Lesson], open_lesson: Callable[[Lesson], None]
) -> ListOverlay:
    """Build the list of lessons, which open next to the cluster."""
    by_name = {f"{lesson.number} {lesson.title}": lesson for lesson in offered}
    rows = [Row(name, "", lesson.summary) for name, lesson in by_name.items()]
    return ListOverlay("Lessons", rows, lambda picked: open_lesson(by_name[picked]))


def list_overlay(choosable: SelectionList, controller: Controller) -> ListOverlay:
    """Build a list that passes its selection to the controller, previewing branches and texts."""

    def handle_selection(picked: str) -> Overlay | None:
        if choosable is LISTS["exports"] and picked.endswith(".txt"):
            return export_preview(picked, controller)
        if choosable is LISTS["branches"]:
            return _branch_preview(picked, controller)
        controller.do(choosable.action, picked)
        return None

    return ListOverlay(
        choosable.title, choosable.rows(controller), handle_selection, choosable.allows_free_text
    )


def _branch_preview(branch: str, controller: Controller) -> Overlay | None:
    if branch != controller.session.view().branch:
        return comparison_overlay(branch, controller)
    controller.notice = (
        f"You are on {branch}. To start another branch, step back and take a different action."
    )
    return None


def export_preview(name: str, controller: Controller) -> Overlay | None:
    """Preview a text export; Enter writes it to a file."""
    try:
        text = file_export.render_export(controller, name, controller.session.view().step)
    except UserError as error:
        controller.notice = str(error)
        return None
    return TextOverlay(
        name,
        lambda width: [Line(fit(row, width)) for row in wrap_lines(text, width)],
        "Enter writes it to a file, Esc closes",
        partial(controller.do, "export", name),
    )


def wrap_lines(text: str, width: int) -> Iterator[str]:
    """Yield the lines of a text, wrapping long ones with a hanging indent."""
    for row in text.splitlines():
        indent = len(row) - len(row.lstrip()) + 4
        yield from textwrap.wrap(row, width, subsequent_indent=" " * indent) or [""]


def comparison_overlay(branch: str, controller: Controller) -> TextOverlay:
    """Compare another branch with the current one; Enter switches to it."""
    comparison = controller.session.full().compare(controller.session.view().branch, branch)
    return TextOverlay(
        "Side by side",
        partial(comparison_text, comparison),
        f"Enter switches to {branch}, Esc cancels",
        partial(controller.do, "branch", branch),
    )
