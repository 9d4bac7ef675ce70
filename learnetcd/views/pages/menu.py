"""The menu of what is possible now, and its search, which also takes a command."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import cache, cached_property, partial

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.disks.disk_faults import DISK_FAULTS
from learnetcd.stepping.simulator.language.scene_index import TERMS
from learnetcd.views.controller.acts.commands import is_command
from learnetcd.views.controller.arguments import is_scene_command
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.glossary import QUESTION
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd.views.controller.menu.common import ALL, LIST_ALL, common_items, term_places
from learnetcd.views.controller.menu.item import Group, MenuItem, Place
from learnetcd.views.controller.menu.obstacles import (
    describe_unknown_member,
    is_supported,
    item_obstacle,
    typed_obstacle,
)
from learnetcd.views.controller.menu.search import (
    explain_no_match,
    find_items,
    find_obstacle,
    is_about,
    similar_items,
)
from learnetcd.views.controller.menu.session_items import FILTERS, menu_items
from learnetcd.views.pages.catalog import SECTIONS
from learnetcd.views.pages.places import library_places, view_places

MAX_MATCHES = 60
MAX_LIBRARY_RESULTS = 8

WRITE = re.compile(r"(?:put|write|set) (\S+?)=(\S*)")
ETCDCTL_PUT = re.compile(r"put (?!(?:[Ss]\d|a|at|key) )(\w+) (?![Ss]\d$)(\w+)")
"""`put x 1`, but not the searches `put a key` and `put on S2`."""

SCREEN_ITEMS = [
    MenuItem(Group.VIEWS, key.label, key.help, keywords, key=key)
    for key, keywords in ((KEYS_BY_NAME["I"], "inspect"), (KEYS_BY_NAME["tab"], "next switch"))
]
"""The keys that only the TUI has."""


class Menu:
    """The items at one moment of a run, and the search among them."""

    def __init__(
        self, controller: Controller, filter_name: str = "", extra: Sequence[Place] = ()
    ) -> None:
        self.controller = controller
        self.filter_name = filter_name
        places = view_places(controller)
        replaced_keys = {"p", *(section.key for section in SECTIONS.values() if section.key)}
        actions = [
            item
            for item in menu_items(controller)
            if item.command not in replaced_keys and is_supported(controller, item)
        ]
        groups = list(Group)
        self.items = sorted(
            [*places, *SCREEN_ITEMS, *actions, *extra],
            # A search shows each action on the selected member before those on other members.
            key=lambda item: (not item.concerns(controller.member), groups.index(item.group)),
        )
        """What suits the run. Trying an item takes time, so only those to be shown are tried."""
        self._obstacle = cache(partial(item_obstacle, controller))

    @cached_property
    def library(self) -> list[Place]:
        """Loading the scenes is slow, so it waits for the first search."""
        return [] if self.filter_name else library_places(self.controller)

    def find(self, typed: str) -> list[MenuItem]:
        """The items to show. A whole command comes first, so that Enter runs it as it was typed."""
        if not typed or typed == ALL:
            return self._browse(lists_all=bool(typed))
        found = self._search(typed)
        if obstacle := typed_obstacle(self.controller, typed):
            command = typed if is_command(typed) else ""
            others = (item for item in found if item.command != typed)
            found = [MenuItem(Group.MEMBER, command, "", obstacle=obstacle), *others]
        return [_with_obstacle(item) for item in found]

    def has_headings(self, typed: str) -> bool:
        """Whether `find` lists the items by group, rather than the best first."""
        return typed == ALL or (not typed and bool(self.filter_name))

    @property
    def _filtered(self) -> list[MenuItem]:
        groups = FILTERS.get(self.filter_name, tuple(Group))
        return [item for item in self.items if item.group in groups]

    def _browse(self, *, lists_all: bool) -> list[MenuItem]:
        """What is possible for the selected member and the cluster: the common actions, or all."""
        items = [item for item in self._filtered if item.concerns(self.controller.member)]
        if lists_all:
            return self._possible(items)
        if self.filter_name:
            return self._possible(item for item in items if item.is_listed)
        return [*self._possible(common_items(items)), LIST_ALL]

    def _possible(self, items: Iterable[MenuItem]) -> list[MenuItem]:
        return [item for item in items if not self._obstacle(item)]

    def _matches(self, typed: str, items: Sequence[MenuItem]) -> list[MenuItem]:
        """The possible matches, and then the best of the others, which says what it needs first."""
        matches = find_items(typed, items)[:MAX_MATCHES]
        possible = self._possible(matches)
        if not matches or matches[0] in possible:
            return possible
        refused = replace(matches[0], obstacle=self._obstacle(matches[0]))
        # Enter must not take a worse match for the key that the user meant.
        return [refused, *possible] if refused.key else [*possible, refused]

    def _search(self, typed: str) -> list[MenuItem]:
        filtered = self._filtered
        if write := WRITE.fullmatch(typed) or ETCDCTL_PUT.fullmatch(typed):
            pair = "=".join(write.groups())
            name = member_name(self.controller.member)
            command = f"{self.controller.session.view().api} put {name} {pair}"
            return [MenuItem(Group.REQUESTS, command, f"write {pair} at {name}")]
        question = QUESTION.fullmatch(typed)
        if question and (definitions := term_places(question["term"])):
            return [*definitions, *self._related(question["term"])]
        found = self._matches(typed, filtered) or self._matches(typed, self.items)
        related = [*self._related(typed), *term_places(typed)]
        if found and found[0].command == typed:
            return found + related
        if self._is_command(typed, has_matches=bool(found)):
            return [MenuItem(Group.MEMBER, typed, "run this command"), *found, *related]
        if found and not is_about(typed, found[0]):
            # `queue` means the scene with that keyword, and not an action that mentions a queue.
            wanted = [place for place in self.library if place.name in TERMS.get(typed.lower(), ())]
            return list(dict.fromkeys([*wanted, *found, *related]))
        if found:
            return found + related
        similar = self._possible(similar_items(typed, self.items))
        if related and not find_obstacle(typed, similar):
            return related
        # Enter must not perform an action that is merely similar. It gets the parser's advice if
        # the text may be a mistyped command, and otherwise does nothing.
        command = typed if self.filter_name or is_scene_command(typed) else ""
        obstacle = describe_unknown_member(self.controller, typed) or explain_no_match(
            typed, similar
        )
        no_match = MenuItem(Group.MEMBER, command, "", obstacle=obstacle)
        return [no_match, *(related or similar)]

    def _related(self, typed: str) -> list[MenuItem]:
        return find_items(typed, self.library)[:MAX_LIBRARY_RESULTS]

    def _is_command(self, typed: str, *, has_matches: bool) -> bool:
        if self.filter_name == "disk_faults" and typed in DISK_FAULTS:
            return True
        # `pause`, `delete key` and `snapshot S3` are valid commands, but more likely searches.
        may_be_search = " " not in typed or typed.startswith(("delete ", "snapshot "))
        if has_matches and may_be_search and not self.filter_name:
            return False
        return is_command(typed)


def _with_obstacle(item: MenuItem) -> MenuItem:
    return replace(item, text=item.obstacle) if item.obstacle else item
