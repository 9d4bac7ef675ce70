"""Exports a figure, screencast, log or share code to a file in the current directory.

x, space-time.svg   ->   first-leader-25-space-time.svg: recent steps, up to the current one
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import TYPE_CHECKING

from learnetcd.errors import UserError, unknown_name
from learnetcd.session.figures import exports

if TYPE_CHECKING:
    from learnetcd.session.controller.controller import Controller

LATEST = 60
"""How many recent steps a figure includes."""

FILM, CODE = "run.cast", "share.code"

WISHES = {
    "space-time.svg": ("svg", "space-time"),
    "space-time.txt": ("text", "space-time"),
    "now.svg": ("svg", "now"),
    "now.txt": ("text", "now"),
    "causes.svg": ("svg", "causes"),
    "causes.txt": ("text", "causes"),
    "causes.dot": ("dot", "causes"),
    "path.svg": ("svg", "path"),
    "path.txt": ("text", "path"),
    "operations.svg": ("svg", "operations"),
    "operations.txt": ("text", "operations"),
    "roles.svg": ("svg", "roles"),
    "quorums.svg": ("svg", "quorums"),
    "run.shiviz": ("shiviz", ""),
}
"""The format and figure for each name, except the screencast and the share code."""

MEANINGS = {
    "space-time.svg": f"the messages of the last {LATEST} steps",
    "space-time.txt": "the same, as text: looked at before it is written",
    "now.svg": "members, messages and logs as they are here",
    "now.txt": "the same, as text: looked at before it is written",
    "causes.svg": "what led to the chosen sentence, or to the last mark of the timeline",
    "causes.txt": "the same, as text: looked at before it is written",
    "causes.dot": "the same, for graphviz",
    "path.svg": "which part of which member worked for the last request, in order",
    "path.txt": "the same, as text: looked at before it is written",
    "operations.svg": "what clients asked about a key, and whether it is linearizable",
    "operations.txt": "the same, as text: looked at before it is written",
    "roles.svg": "the roles, what makes one of them another, and who is in which",
    "quorums.svg": "the members that each two majorities share",
    "run.shiviz": "all steps with vector clocks, for ShiViz",
    FILM: "the last 200 steps up to here as a film of the screen, for asciinema",
    CODE: "the whole run in one line, for another user of learnetcd",
}
"""A short description of each export."""


def export(controller: Controller, words: str) -> None:
    """Write an export to a file and report its name."""
    name, view = words.strip(), controller.session.view()
    if name not in names(controller):
        raise unknown_name("export", name, names(controller))
    content = content_of(controller, name, view.step)
    title = re.sub(r"[^\w.]+", "-", view.scene).strip("-") or "run"
    path = free_path(controller, f"{title}-{view.step}-{name}")
    try:
        Path(path).write_text(content, encoding="utf-8")
    except OSError as error:
        raise UserError(f"{path} cannot be written: {error.strerror}.") from error
    controller.own_files.add(path)
    controller.notice = f"Written: {path}"
    if name == CODE and (warning := controller.session.full().sharing_warning()):
        controller.notice += f". {warning}"


def names(controller: Controller) -> list[str]:
    """List the available exports; a screencast requires the TUI."""
    return [name for name in MEANINGS if name != FILM or controller.film is not None]


def content_of(controller: Controller, name: str, step: int) -> str:
    """Return the contents of the exported file."""
    session = controller.session
    if name == CODE:
        return session.full().share_code() + "\n"
    if step == 0:
        raise UserError("Nothing has happened yet, so there is nothing to draw: go a step first.")
    if name == FILM:
        assert controller.film is not None, "offered only where there is a screen"
        return controller.film(session.full(), step)
    form, picture = WISHES[name]
    first, of = max(1, step - LATEST + 1) if picture else 1, ""
    chosen = controller.chosen
    if picture == "causes" and chosen is not None and chosen.kind == "event":
        first, step, of = chosen.index, chosen.index, str(chosen.index)
    return exports.export(session, exports.Wish(form, picture, first, step, of))


def free_path(controller: Controller, path: str) -> str:
    """Return `path`, or a numbered variant if that would overwrite a file that isn't ours."""
    number, free = 1, path
    while free not in controller.own_files and Path(free).exists():
        number += 1
        free = f"{number}-{path}"
    return free


ACTS = {export.__name__: export}
