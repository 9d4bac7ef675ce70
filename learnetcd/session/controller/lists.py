"""The lists to choose from: scenes, profiles, rules, conditions, exports, branches.

    S -> scenes -> a name -> controller.do("scene", name)

The screen shows a list as rows that can be filtered, `--narrate` says it line by line, a notebook
gives it to the browser.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from learnetcd.session.controller import words
from learnetcd.session.controller.acts import changing_members, exporting
from learnetcd.session.controller.controller import Controller
from learnetcd.session.controller.differences import DIFFERENCES
from learnetcd.session.controller.glossary import ENTRIES
from learnetcd.session.controller.start_here import START_HERE
from learnetcd.session.session import Session
from learnetcd.simulator.disks.disk_faults import DISK_FAULTS, fault_sentence
from learnetcd.simulator.language import library


@dataclass(frozen=True, slots=True)
class Row:
    """One line of a list."""

    name: str
    """What is chosen by it."""
    sign: str
    """A few letters before it: `on`, `OFF`, `here`."""
    text: str
    """What it is, in a sentence."""
    group: str = ""
    """What it is about; rows of one group stand together, under that word."""
    keywords: tuple[str, ...] = ()
    """Other terms that a search finds it by; they are not shown."""

    def __str__(self) -> str:
        """As `--narrate` says it."""
        sign = f" ({self.sign})" if self.sign else ""
        return f"{self.name}{sign}: {self.text}"


@dataclass(frozen=True, slots=True)
class Choosable:
    """A list, and what is done with the name that is chosen from it."""

    title: str
    act: str
    rows: Callable[[Controller], list[Row]]
    is_free: bool = False
    """Something else than a row may be typed, too: the rows are examples."""


def scene_rows(controller: Controller) -> list[Row]:
    """The scenes and their claims, by topic."""
    return [Row(one.name, "", one.claim, one.topic, one.keywords) for one in library.scenes()]


def start_rows(controller: Controller) -> list[Row]:
    """The scenes for the first hour."""
    return [Row(name, "", sentence) for name, sentence in START_HERE.items()]


def glossary_rows(controller: Controller) -> list[Row]:
    """The words of the field."""
    return [Row(entry.name, "", entry.meaning, "", entry.keywords) for entry in ENTRIES]


def profile_rows(controller: Controller) -> list[Row]:
    """The profiles, one of them ours; and what differs between them, each with a scene."""
    ours = controller.session.view().profile
    profiles = {
        "paper": "the extended paper, to the letter",
        "etcd-3.3": "as etcd 3.3 and 3.4 do it",
        "etcd-3.5": "the same with pre-vote, as etcd does it since 3.5",
    }
    return [
        *(Row(name, here(name == ours), text, "profiles") for name, text in profiles.items()),
        *(Row(name, "", one.sentence, "see what differs") for name, one in DIFFERENCES.items()),
    ]


def rule_rows(controller: Controller) -> list[Row]:
    """The safety rules, on or off, and what breaks without each."""
    return [
        Row(
            rule.name,
            "on" if rule.on else "OFF",
            f"when off: {rule.sentence} Breaks: {rule.breaks}",
        )
        for rule in controller.session.rules()
    ]


def condition_rows(controller: Controller) -> list[Row]:
    """What can be waited for."""
    own = controller.expression
    rows = [Row(own, "", "the expression that you watch is true")] if own else []
    return rows + [Row(example, "", meaning) for example, meaning in Session.conditions()]


def branch_rows(controller: Controller) -> list[Row]:
    """The branches; ours is the last one: it is the others that it can be compared with."""
    rows = []
    for branch in sorted(controller.session.branches(), key=lambda branch: branch.current):
        origin = f", parts from {branch.parent} after step {branch.parts_at}"
        text = "1 step" if branch.length == 1 else f"{branch.length} steps"
        text += origin if branch.parent else ""
        rows.append(Row(branch.name, here(branch.current), text))
    return rows


def export_rows(controller: Controller) -> list[Row]:
    """What can be written to a file, each in a few words."""
    return [Row(name, "", exporting.MEANINGS[name]) for name in exporting.names(controller)]


def more_rows(controller: Controller) -> list[Row]:
    """The acts that have no key of their own, each as it is typed."""
    return [Row(example, "", meaning, group) for example, meaning, group in words.SIDE_ACTS_SHOWN]


def member_rows(controller: Controller) -> list[Row]:
    """The changes of members; the unsafe one comes first, to be looked at."""
    unsafe = "look at what two changes at the same time break, beside the safe way"
    return [Row(changing_members.AT_ONCE, "", unsafe), *rows_of(words.MEMBERS)]


def rows_of(group: str) -> list[Row]:
    """Some of those acts."""
    return [
        Row(example, "", meaning) for example, meaning, one in words.SIDE_ACTS_SHOWN if one == group
    ]


def disk_rows(controller: Controller) -> list[Row]:
    """The faults of a disk, and what each breaks or keeps."""
    return [Row(fault, "", fault_sentence(controller.member, fault)) for fault in DISK_FAULTS]


def v3_rows(controller: Controller) -> list[Row]:
    """Examples of requests for the v3 interface."""
    return [Row(example, "", meaning) for example, meaning in words.V3_REQUESTS]


def lost_rows(controller: Controller) -> list[Row]:
    """Examples of messages that can be lost."""
    return [Row(example, "", meaning) for example, meaning in words.NEXT_LOST]


def here(is_ours: bool) -> str:
    """A word beside the one that we have."""
    return "here" if is_ours else ""


LISTS = {
    "start": Choosable("Start here: five scenes, each with its run ahead", "play", start_rows),
    "glossary": Choosable("Glossary", "glossary", glossary_rows),
    "scenes": Choosable("Scenes", "scene", scene_rows),
    "profiles": Choosable("Whose Raft?", "profile", profile_rows),
    "rules": Choosable("Safety rules: Enter switches one off, or on again", "rule", rule_rows),
    "conditions": Choosable("Run until", "until", condition_rows, is_free=True),
    "more": Choosable("More, at the chosen member", "more", more_rows, is_free=True),
    "v3": Choosable("Ask the v3 store, at the chosen member", "ask_v3", v3_rows, is_free=True),
    "next_lost": Choosable("Lose the next messages", "lose_next", lost_rows, is_free=True),
    "disk_faults": Choosable("Let the disk of the chosen member fail", "fail_disk", disk_rows),
    "members": Choosable("Change the members", "change_members", member_rows, is_free=True),
    "exports": Choosable("Write to a file", "export", export_rows),
    "branches": Choosable("Compare with a branch, or go there", "branch", branch_rows),
}
