"""The table of pages: the tabs, and the sections that open from them."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import cast, get_args

from learnetcd.figures.cluster_map import safety_status
from learnetcd.stage.run import Topic
from learnetcd_tui.canvas import Line, Target, fit
from learnetcd_tui.tabs import code, disk, members, progress, store, traffic, why
from learnetcd_tui.tabs.page import Page
from learnetcd_tui.tabs.subject import Subject

PROSE_WIDTH = 46
TABLE_WIDTH = 72
CODE_WIDTH = 100


@dataclass(frozen=True, slots=True)
class Section:
    """A tab, or a page that opens from one."""

    title: str
    draw: Callable[[Subject, Page], None]
    about: str = ""
    """What the list in More, and the menu, say about it."""
    key: str = ""
    enter: str = "explain"
    """What Enter does with a row."""
    width: int = PROSE_WIDTH
    """The columns that the pane needs for it."""
    parent: str = "more"
    """The tab that it opens from; empty for a tab."""


def _draw_more(subject: Subject, page: Page) -> None:
    """The list of sections."""
    cluster = subject.cluster
    for name, section in SECTIONS.items():
        if section.parent != "more" or (name == "proxy" and cluster.proxy is None):
            continue
        target = Target("section", name=name)
        about = safety_status(cluster) if name == "safety" else section.about
        style = "bad" if name == "safety" and cluster.violated else "dim"
        line = Line(f"{section.key:2}", "key", target).cell(section.title, 12, "", target)
        page.lines.append(line.add(fit(about, page.width - line.width).rstrip(), style, target))


SECTIONS = {
    "why": Section("Why", why.draw, "explain what just happened, or the selection", "?", parent=""),
    "code": Section("Code", code.draw, "the code that just ran", "??", width=CODE_WIDTH, parent=""),
    "store": Section("Store", store.draw, "keys, leases and watchers", "k", parent=""),
    "disk": Section("Disk", disk.draw, "WAL records, bytes and files", "d", "bytes", parent=""),
    "more": Section("More", _draw_more, key="I", enter="open", parent=""),
    "record": Section("Record", disk.draw_record, width=TABLE_WIDTH, parent="disk"),
    "events": Section("Events", progress.draw_events, "all that has happened"),
    "next": Section("Next", progress.draw_choices, "choose the next step", enter="take"),
    "members": Section("Members", members.draw_members, "votes, timers, indexes"),
    "log": Section("Raft log", members.draw_log, "a member's entries"),
    "messages": Section("Messages", traffic.draw_messages, "those in flight", enter="deliver"),
    "wire": Section("Bytes", traffic.draw_bytes, "a message on the wire", "b", width=TABLE_WIDTH),
    "clients": Section("Clients", traffic.draw_clients, "requests and outcomes"),
    "http": Section("HTTP", traffic.draw_http, "request and response", "h", width=TABLE_WIDTH),
    "safety": Section("Invariants", progress.draw_invariants, "which hold", "!", "go to its step"),
    "tasks": Section("Tasks", members.draw_tasks, "inside a real member", "i", width=CODE_WIDTH),
    "proxy": Section("Proxy", members.draw_proxy, "endpoints and requests"),
    "run": Section("This run", progress.draw_settings, "seed, profile, watched value"),
}

TABS = ("why", "code", "store", "disk", "more", "tasks")
"""A run without a session has Tasks in place of More."""

NEWEST_LAST = ("disk", "events", "clients", "log")


def tabs_of(subject: Subject) -> list[str]:
    """The tabs that have something to show."""
    if subject.controller is not None:
        return [name for name in TABS if name != "tasks"]
    return ["why", "code", *(topic for topic in get_args(Topic) if subject.lines_about(topic))]


def draw(name: str, subject: Subject, width: int) -> Page:
    """Draw a tab or a section."""
    page = Page(width)
    if subject.controller is not None or name not in get_args(Topic):
        SECTIONS[name].draw(subject, page)
    else:
        page.heading = f"{subject.name_of(subject.member)}'s {name}"
        page.lines += map(Line, subject.lines_about(cast(Topic, name)))
    if name in NEWEST_LAST and page.anchor is None:
        page.anchor_here()
    return page
