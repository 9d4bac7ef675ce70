"""Which pages a session has, and the function that builds each."""

from collections.abc import Callable
from dataclasses import replace

from learnetcd.view_model.target import Target
from learnetcd.views.figures.exported.cluster_text import safety_status
from learnetcd.views.pages import (
    attached,
    disk,
    members,
    progress,
    session_code,
    session_why,
    store,
    traffic,
)
from learnetcd.views.pages.catalog import SECTIONS, TABS
from learnetcd.views.pages.page import Page, Style, TableRow
from learnetcd.views.pages.subject import Subject


def _build_more(subject: Subject, page: Page) -> None:
    """The list of the sections that this run can fill."""
    cluster = subject.cluster
    is_filled = {"proxy": cluster.proxy is not None, "tasks": subject.session.is_live}
    for name, section in SECTIONS.items():
        if section.parent != "more" or not is_filled.get(name, True):
            continue
        if not attached.is_offered(name, subject.session):
            continue
        row = TableRow(section.title, target=Target("section", name=name), note=section.about)
        if subject.has_keys:
            row = replace(row, label=section.key, label_style="key")
        if name == "safety":
            style: Style = "bad" if cluster.violated else "dim"
            row = replace(row, note=safety_status(cluster), note_style=style)
        page.add(row)


BUILDERS: dict[str, Callable[[Subject, Page], None]] = {
    "why": session_why.build,
    "code": session_code.build,
    "store": store.build,
    "disk": disk.build,
    "more": _build_more,
    "record": disk.build_record,
    "events": progress.build_events,
    "next": progress.build_choices,
    "state": members.build_state,
    "messages": traffic.build_messages,
    "clients": traffic.build_clients,
    "safety": progress.build_invariants,
    "tasks": members.build_tasks,
    "proxy": members.build_proxy,
    "run": progress.build_settings,
}


def tabs_of(subject: Subject) -> list[str]:
    """The tabs that have something to show."""
    return [name for name in TABS if name != "tasks" and attached.is_offered(name, subject.session)]


def build(name: str, subject: Subject, page: Page) -> None:
    """Fill a page, or say why attached servers cannot."""
    if unknown := attached.why_unknown(name, subject):
        page.say(unknown, "dim")
    else:
        BUILDERS[name](subject, page)
