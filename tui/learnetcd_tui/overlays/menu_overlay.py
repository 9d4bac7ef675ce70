"""The menu of what is possible now. The search line also takes a command.

┌─ Actions ───────────────────────────────────────────────────┐
│  › promote▏                                                 │
│                                                             │
│  ▸ promote the learner S4 to a voter             promote S4 │
│    add S5 as a learner, to promote it later      learner S5 │
└─ ↑↓ move   Enter do it   Tab edit   Esc close ──────────────┘
"""

from __future__ import annotations

import re
from collections.abc import Callable

from learnetcd.controller.acts import membership
from learnetcd.controller.acts.commands import is_command
from learnetcd.controller.arguments import is_scene_command
from learnetcd.controller.controller import Controller
from learnetcd.controller.keys import KEYS_BY_NAME, Key
from learnetcd.controller.lists import LISTS
from learnetcd.controller.menu import FILTERS, menu_items
from learnetcd.controller.menu.cluster import QUOTA_ITEM
from learnetcd.controller.menu.item import Group, MenuItem
from learnetcd.controller.menu.search import explain_no_match, find_items, similar_items
from learnetcd.core.tracing import member_name
from learnetcd.simulator.disks.disk_faults import DISK_FAULTS
from learnetcd_tui.canvas import Line, Target, fill, fit, width_of, wrap
from learnetcd_tui.line_editor import LineEditor
from learnetcd_tui.overlays.builders import comparison_overlay
from learnetcd_tui.overlays.list_overlay import MAX_WIDTH, MOVES, draw_search_field
from learnetcd_tui.overlays.overlay import Overlay, OverlayClosed, draw_frame

HINT = "↑↓ move   Enter do it   Tab edit   Esc close"
PLACEHOLDER = " type what you want: kill the leader, snapshot, lease, learner"
DETAIL_ROWS = 3
MAX_ROWS = 24

VIEW_KEY = Key("I", "I", "switch_view", "open", "switch between the stage and Inspect")
INSPECT_ITEMS = [MenuItem(Group.VIEWS, "I", VIEW_KEY.help, "inspect detail view", key=VIEW_KEY)]
LOGS_KEY = Key("", "tab", "show_logs", "open", "show the logs side by side")
STAGE_ITEMS = [
    *INSPECT_ITEMS,
    MenuItem(
        Group.VIEWS,
        "tab",
        LOGS_KEY.help,
        "see view compare log entries matchIndex nextIndex",
        key=LOGS_KEY,
    ),
    MenuItem(
        Group.VIEWS, "tab", "show the next picture", "view raft ring", key=KEYS_BY_NAME["tab"]
    ),
]
"""The items that only the TUI has."""


class MenuOverlay:
    """The menu, as it was when it was opened."""

    def __init__(
        self,
        controller: Controller,
        press: Callable[[MenuItem], None],
        run: Callable[[str], None],
        filter_name: str,
        *,
        on_stage: bool,
    ) -> None:
        """Show all groups, or those of one of the `FILTERS`.

        `press` presses an item's key, and `run` runs its command.
        """
        controller.pause()
        self.controller = controller
        self.press = press
        self.run = run
        self.filter_name = filter_name
        items = menu_items(controller) + (STAGE_ITEMS if on_stage else INSPECT_ITEMS)
        # A search shows each action on the selected member before those on other members.
        self.items = sorted(items, key=lambda item: not item.concerns(controller.member))
        self.editor = LineEditor()
        self.cursor = 0
        self.shown = self._search("")

    def handle_key(self, pressed: str, character: str | None) -> OverlayClosed | None:
        """Handle a key by selecting, closing, moving or editing."""
        typed = self.editor.text
        match pressed:
            case "enter" if self.shown:
                return OverlayClosed(str(self.cursor))
            case "escape":
                return OverlayClosed()
            case "tab" if self.shown and self.shown[self.cursor].key is None:
                self.editor = LineEditor()
                self.editor.handle_key("", self.shown[self.cursor].command)
            case "home" | "end" if typed:
                self.editor.handle_key(pressed, character)
            case _ if pressed in MOVES:
                self.cursor = max(0, min(len(self.shown) - 1, self.cursor + MOVES[pressed]))
            case _:
                self.editor.handle_key(pressed, character)
        if self.editor.text != typed:
            self.shown = self._search(self.editor.text.strip())
            self.cursor = 0
        return None

    def handle_selection(self, picked: str) -> Overlay | None:
        """Perform the item at this position."""
        item = self.shown[int(picked)]
        controller = self.controller
        if not item.command:
            return self
        if item.key is not None:
            self.press(item)
        elif item.command == membership.TWO_AT_ONCE:
            controller.do("change_members", item.command)
            if controller.session.view().scene == membership.SCENE:
                _, safe_branch = membership.branch_names(controller)
                return comparison_overlay(safe_branch, controller)
        elif item is QUOTA_ITEM:
            controller.do("play", item.command)
        elif item.command in DISK_FAULTS:
            controller.do("fail_disk", item.command)
        else:
            self.run(item.command)
        return None

    def _search(self, typed: str) -> list[MenuItem]:
        """The items to show. A whole command comes first, so that Enter runs it as it was typed."""
        groups = FILTERS.get(self.filter_name, tuple(Group))
        filtered = [item for item in self.items if item.group in groups]
        if not typed:
            member = self.controller.member
            return [item for item in filtered if item.is_listed and item.concerns(member)]
        if write := re.fullmatch(r"(?:put|write|set) (\S+=\S*)", typed):
            name = member_name(self.controller.member)
            command = f"{self.controller.session.view().api} put {name} {write[1]}"
            return [MenuItem(Group.REQUESTS, command, f"write {write[1]} at {name}")]
        found = find_items(typed, filtered) or find_items(typed, self.items)
        if found and found[0].command == typed:
            return found
        if self._is_command(typed, has_matches=bool(found)):
            return [MenuItem(Group.MEMBER, typed, "run this command"), *found]
        if found:
            return found
        # Enter must not perform an action that is merely similar. It gets the parser's advice if
        # the text may be a mistyped command, and otherwise does nothing.
        command = typed if self.filter_name or is_scene_command(typed) else ""
        no_match = MenuItem(Group.MEMBER, command, explain_no_match(typed, self.items))
        return [no_match, *similar_items(typed, self.items)]

    def _is_command(self, typed: str, *, has_matches: bool) -> bool:
        if self.filter_name == "disk_faults" and typed in DISK_FAULTS:
            return True
        # `pause`, `delete key` and `snapshot S3` are valid commands, but more likely searches.
        may_be_search = " " not in typed or typed.startswith(("delete ", "snapshot "))
        if has_matches and may_be_search and not self.filter_name:
            return False
        return is_command(typed)

    # --- drawing --------------------------------------------------------------------------------

    def draw(self, width: int, height: int) -> list[Line]:
        """Draw the search line, the items around the highlighted one, and that item's details."""
        inner = min(MAX_WIDTH, width - 4)
        room = min(MAX_ROWS, height - 5 - DETAIL_ROWS)
        lines, highlighted = self._draw_items(inner)
        top = max(0, min(highlighted - room // 2, len(lines) - room))
        body = [
            draw_search_field(self.editor, PLACEHOLDER),
            Line(),
            *fill(lines[top : top + room], room),
            Line(),
            *fill(self._draw_detail(inner), DETAIL_ROWS),
        ]
        title = LISTS[self.filter_name].title if self.filter_name else "Actions"
        below = max(0, len(lines) - top - room)
        return draw_frame(title, HINT, body, below, inner, (width, height))

    def _draw_items(self, width: int) -> tuple[list[Line], int]:
        """Return the items under their headings, and the line of the highlighted one."""
        lines: list[Line] = []
        group = None
        highlighted = 0
        for index, item in enumerate(self.shown):
            if item.group is not group and not self.editor.text.strip():
                group = item.group
                lines.append(Line(f" {group.value}", "title"))
            if index == self.cursor:
                highlighted = len(lines)
            lines.append(self._draw_item(index, width))
        return lines, highlighted

    def _draw_item(self, index: int, width: int) -> Line:
        item = self.shown[index]
        target = Target("row", name=str(index))
        command = item.command if _fits_on_one_line(item, width) else ""
        text = fit(item.text, width - width_of(command) - 4)
        if index == self.cursor:
            return Line(f" ▸ {text}{command} ", "focus", target)
        return Line(f"   {text}", "", target).add(command, "key" if item.key else "dim", target)

    def _draw_detail(self, width: int) -> list[Line]:
        if not self.shown:
            return [Line(" None of these actions is possible now. Type to search all.", "dim")]
        item = self.shown[self.cursor]
        rows = wrap(item.detail, width - 1)
        if not _fits_on_one_line(item, width):
            rows += wrap(item.command, width - 1)
        return [Line(f" {row}", "dim") for row in rows[:DETAIL_ROWS]]


def _fits_on_one_line(item: MenuItem, width: int) -> bool:
    return width_of(f" ▸ {item.text}  {item.command} ") <= width
