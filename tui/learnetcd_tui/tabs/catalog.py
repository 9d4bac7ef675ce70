"""The table of pages: the tabs, and the sections that open from them."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import cast, get_args

from learnetcd.figures.cluster_map import safety_status
from learnetcd.stage.run import Topic
from learnetcd_tui.canvas import Line, Target, fit
from learnetcd_tui.tabs import (
    clients,
    code,
    disk,
    members,
    messages,
    progress,
    settings,
    store,
    why,
)
from learnetcd_tui.tabs.page import Page
from learnetcd_tui.tabs.subject import Subject

PROSE_WIDTH = 46
TABLE_WIDTH = 72
CODE_WIDTH = 100


@dataclass(frozen=True, slots=True)
class Section:
    """A tab, or a page that opens from one."""

    title: str
    draw: Callable[[Subject, int], Page]
    key: str = ""
    about: str = ""
    """What the list in More says about it."""
    enter: str = ""
    """What Enter does with a row."""
    width: int = PROSE_WIDTH
    """The columns that the pane needs for it."""
    parent: str = "more"
    """The tab that it opens from; empty for a tab."""


def _draw_more(subject: Subject, width: int) -> Page:
    """The list of sections."""
    cluster = subject.cluster
    lines = []
    for name, section in SECTIONS.items():
        if section.parent != "more" or (name == "proxy" and cluster.proxy is None):
            continue
        target = Target("section", name=name)
        about = section.about or safety_status(cluster)
        style = "bad" if name == "safety" and cluster.violated else "dim"
        line = Line(f"{section.key:2}", "key", target).cell(section.title, 12, "", target)
        lines.append(line.add(fit(about, width - line.width).rstrip(), style, target))
    return Page("", lines)


SECTIONS = {
    "why": Section("Why", why.draw, "?", parent=""),
    "code": Section("Code", code.draw, "??", width=CODE_WIDTH, parent=""),
    "store": Section("Store", store.draw, "k", enter="explain", parent=""),
    "disk": Section("Disk", disk.draw, "d", enter="bytes", parent=""),
    "more": Section("More", _draw_more, "I", enter="open", parent=""),
    "record": Section("Record", disk.draw_record, width=TABLE_WIDTH, parent="disk"),
    "events": Section("Events", progress.draw_events, "", "all that has happened", "explain"),
    "next": Section("Next", progress.draw_choices, "", "choose the next step", "take"),
    "members": Section("Members", members.draw_members, "", "votes, timers, indexes", "explain"),
    "log": Section("Raft log", members.draw_log, "", "a member's entries", "explain"),
    "messages": Section("Messages", messages.draw_messages, "", "those in flight", "deliver"),
    "wire": Section("Bytes", messages.draw_bytes, "b", "a message on the wire", width=TABLE_WIDTH),
    "clients": Section("Clients", clients.draw_clients, "", "requests and outcomes", "explain"),
    "http": Section(
        "HTTP", clients.draw_http, "h", "a request and its response", width=TABLE_WIDTH
    ),
    "safety": Section("Invariants", progress.draw_invariants, "!", enter="go to its step"),
    "tasks": Section("Tasks", members.draw_tasks, "i", "of a real member", width=CODE_WIDTH),
    "proxy": Section("Proxy", members.draw_proxy, "", "endpoints and requests", "explain"),
    "watched": Section("Watched", settings.draw_watched, "", "an expression's value"),
    "branches": Section("Branches", settings.draw_branches, "", "other histories", "switch"),
    "run": Section("This run", settings.draw_settings, "", "seed, profile, your code"),
}

TABS = ("why", "code", "store", "disk", "more", "tasks")
"""A run without a session has Tasks in place of More."""


def tabs_of(subject: Subject) -> list[str]:
    """The tabs that have something to show."""
    if subject.controller is not None:
        return [name for name in TABS if name != "tasks"]
    return ["why", "code", *(topic for topic in get_args(Topic) if subject.lines_about(topic))]


def draw(name: str, subject: Subject, width: int) -> Page:
    """Draw a tab or a section."""
    section = SECTIONS[name]
    if subject.controller is not None or name not in get_args(Topic):
        return section.draw(subject, width)
    lines = [Line(text) for text in subject.lines_about(cast(Topic, name))]
    anchor = len(lines) - 1 if name == "disk" else None
    return Page(f"{subject.name_of(subject.member)}'s {name}", lines, anchor)
