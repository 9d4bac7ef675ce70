"""Selection lists: scenes, profiles, rules, conditions, exports and branches.

    S -> scenes -> a name -> controller.do("scene", name)

The TUI shows a list as filterable rows, `--narrate` prints it line by line, and a notebook sends it
to the browser.
"""

from collections.abc import Callable
from functools import partial

from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language import library
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import count
from learnetcd.views.controller import arguments
from learnetcd.views.controller.acts import file_export
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.differences import DIFFERENCES
from learnetcd.views.controller.glossary import ENTRIES
from learnetcd.views.controller.menu.item import ListRow
from learnetcd.views.controller.menu.session_items import FILTERS, menu_items
from learnetcd.views.controller.start_here import START_HERE

NO_STATUS = ""


@fast_dataclass(frozen=True, slots=True)
class SelectionList:
    """A list, and the action to perform with the selected name."""

    title: str
    action: str
    rows: Callable[[Controller], list[ListRow]]
    allows_free_text: bool = False
    """Whether the rows are only examples, so that the user may type other text."""


def scene_rows(controller: Controller) -> list[ListRow]:
    """The scenes and their claims, by topic."""
    return [
        ListRow(scene.name, NO_STATUS, scene.claim, scene.topic, scene.keywords)
        for scene in library.scenes()
    ]


def start_rows(controller: Controller) -> list[ListRow]:
    """The introductory scenes."""
    return [ListRow(name, NO_STATUS, sentence) for name, sentence in START_HERE.items()]


def glossary_rows(controller: Controller) -> list[ListRow]:
    """The glossary terms."""
    return [
        ListRow(entry.name, NO_STATUS, entry.meaning, keywords=entry.keywords) for entry in ENTRIES
    ]


def profile_rows(controller: Controller) -> list[ListRow]:
    """The profiles, with the current one marked, and their differences, each with a scene."""
    current = controller.session.view().profile
    profiles = {
        "paper": "basic Raft, as in the extended paper",
        "etcd-3.3": "as in etcd 3.3 and 3.4",
        "etcd-3.5": "the same with PreVote, as in etcd 3.5 and later",
    }
    rows = []
    for name, text in profiles.items():
        rows.append(ListRow(name, current_marker(name == current), text, "profiles"))
    for name, difference in DIFFERENCES.items():
        rows.append(ListRow(name, NO_STATUS, difference.sentence, "differences"))
    return rows


def size_rows(controller: Controller) -> list[ListRow]:
    """The sizes of a new cluster. Only their names have digits, so typing one selects it."""
    tolerated = ("no failure", "one failure", "two failures", "three failures")
    rows = []
    for size in range(1, 8):
        failures = tolerated[size - majority(size)]
        rows.append(ListRow(count(size, "member"), NO_STATUS, f"tolerates {failures}"))
    return rows


def rule_rows(controller: Controller) -> list[ListRow]:
    """The safety rules, on or off, and what breaks without each."""
    rows = []
    for rule in controller.session.rules():
        status = "on" if rule.on else "OFF"
        text = f"when off: {rule.sentence} Violates: {rule.breaks_title}"
        rows.append(ListRow(rule.name, status, text))
    return rows


def condition_rows(controller: Controller) -> list[ListRow]:
    """The conditions and events that a run can wait for."""
    from learnetcd.stepping.cluster.breakpoints import (
        BREAKPOINTS,  # lazy: they would delay every start
    )

    expression = controller.expression
    rows = [ListRow(expression, NO_STATUS, "the watched expression is true")] if expression else []
    rows += [ListRow(example, NO_STATUS, meaning) for example, meaning in Session.conditions()]
    for name, event_type in BREAKPOINTS.items():
        docstring = event_type.__doc__ or ""
        summary, _, _ = docstring.partition(".")
        rows.append(ListRow(name, NO_STATUS, summary[:1].lower() + summary[1:]))
    return rows


def branch_rows(controller: Controller) -> list[ListRow]:
    """The branches, with the current one last because the user compares it with the others."""
    rows = []
    for branch in sorted(controller.session.branches(), key=lambda branch: branch.current):
        text = "1 step" if branch.length == 1 else f"{branch.length} steps"
        if branch.parent:
            text += f", forked from {branch.parent} after step {branch.parts_at}"
        rows.append(ListRow(branch.name, current_marker(branch.current), text))
    return rows


def export_rows(controller: Controller) -> list[ListRow]:
    """The available exports, each with a short description."""
    return [
        ListRow(name, NO_STATUS, file_export.DESCRIPTIONS[name])
        for name in file_export.available_exports(controller)
    ]


def menu_rows(filter_name: str, controller: Controller) -> list[ListRow]:
    """The commands in one of the menu's `FILTERS`."""
    return [
        ListRow(item.command, NO_STATUS, item.detail or item.text, item.group.value)
        for item in menu_items(controller)
        if item.group in FILTERS[filter_name] and item.concerns(controller.member)
        if item.command and not item.key and not controller.obstacle("more", item.command)
    ]


def message_loss_rows(controller: Controller) -> list[ListRow]:
    """Examples of messages to drop. Those on one link need a leader and a follower."""
    rows = [ListRow(example, NO_STATUS, text) for example, text in arguments.MESSAGE_LOSS_EXAMPLES]
    members = controller.stage.view().beat.after.members
    leaders = [one.id for one in members if one.role == "leader" and not one.outdated]
    followers = [one.id for one in members if one.up and one.role != "leader"]
    if leaders and followers:
        names = {"leader": member_name(leaders[0]), "follower": member_name(followers[-1])}
        for example, text in arguments.LINK_LOSS_EXAMPLES:
            rows.append(ListRow(example.format_map(names), NO_STATUS, text.format_map(names)))
    return rows


def current_marker(is_current: bool) -> str:
    """Return the marker for the current item."""
    return "here" if is_current else NO_STATUS


LISTS = {
    "start": SelectionList("Start here: five scenes to step through", "play", start_rows),
    "glossary": SelectionList("Glossary", "glossary", glossary_rows),
    "scenes": SelectionList("Scenes", "scene", scene_rows),
    "profiles": SelectionList("Raft profiles", "profile", profile_rows),
    "sizes": SelectionList("A new cluster", "new_cluster", size_rows),
    "rules": SelectionList("Safety rules: Enter disables or enables one", "rule", rule_rows),
    "conditions": SelectionList("Run until", "until", condition_rows, allows_free_text=True),
    "more": SelectionList("Faults", "more", partial(menu_rows, "more"), allows_free_text=True),
    "next_lost": SelectionList(
        "Drop the next messages", "lose_next", message_loss_rows, allows_free_text=True
    ),
    "disk_faults": SelectionList("Disk faults", "fail_disk", partial(menu_rows, "disk_faults")),
    "members": SelectionList(
        "Membership changes", "change_members", partial(menu_rows, "members"), allows_free_text=True
    ),
    "exports": SelectionList("Export to a file", "export", export_rows),
    "branches": SelectionList("Compare or switch branches", "branch", branch_rows),
}
