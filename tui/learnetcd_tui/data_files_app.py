"""`learnetcd tui --recording PATH` for a real data directory, WAL or snapshot."""

import argparse
import asyncio
import signal
import sys
from collections.abc import Iterable
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.util.platforms import IS_WINDOWS
from learnetcd.util.progress import show_elapsed
from learnetcd.util.text import printable
from learnetcd.views.data_files.browser import Browser
from learnetcd.views.data_files.contents import read_data_files
from learnetcd.views.data_files.findings import ReadingProgress
from learnetcd.views.data_files.paths import DataPaths
from learnetcd.views.data_files.redaction import Redaction
from learnetcd_tui.app.layout import Parts
from learnetcd_tui.app.stage_app import StageApp
from learnetcd_tui.canvas import preformatted
from learnetcd_tui.dialogs.help import show_help
from learnetcd_tui.drawing import TextView
from learnetcd_tui.option_names import flag_for_attribute
from learnetcd_tui.options import reject_conflicting_options
from learnetcd_tui.painters.keys import CLOSE, QUIT
from learnetcd_tui.painters.state import KeyHint, StageState
from learnetcd_tui.players.data_files import DataFilesPlayer
from learnetcd_tui.recovery import EXIT_CODES, INTERNAL_ERROR_EXIT_CODE
from learnetcd_tui.terminal import is_ascii_only

HELP = (
    ("→ ←", "the next or previous log entry, or stored version"),
    ("↓ ↑", "disk: another term, membership change, snapshot or damage"),
    ("", "store: another version of this key"),
    ("PgDn PgUp", "100 steps forward or back"),
    ("Home End", "the first or last step"),
    ("g", "go to a log index or a revision"),
    ("/", "show only the keys that contain a text; Esc shows all again"),
    ("Enter", "the whole value, with a Kubernetes object decoded"),
    ("v", "show or hide the values, which may be secret"),
    ("Tab", "switch between the disk and the store"),
    ("i", "the summary that `learnetcd replay` prints"),
    ("q", "quit"),
    ("", "A filled tile is a committed entry, or a key's latest version."),
)
SCROLL_ROWS = {"down": 1, "up": -1, "pagedown": 15, "pageup": -15, "space": 15}
SCROLL_ROWS |= {"home": -1 << 30, "end": 1 << 30}
"""While a text is open, these keys scroll it."""
SIDE_BY_SIDE_WIDTH = 120
VALUE_WIDTH = 48
TILE_WIDTH = 15


def run_data_files(paths: DataPaths, args: argparse.Namespace) -> int:
    """Step through a real data directory, WAL or snapshot."""
    reject_conflicting_options(args)
    for name in ("scene", "own", "members", "profile", "seed"):
        if getattr(args, name) is not None:
            raise UserError(f"{flag_for_attribute(name)} cannot be used with etcd's files.")
    progress = ReadingProgress()
    with show_elapsed(progress.describe):
        files = read_data_files(paths, progress)
    browser = Browser(files, Redaction(shows_keys=True, shows_values=args.show_secrets))
    if args.step is not None and browser.pictures:
        browser.go_to(args.step)
    player = DataFilesPlayer(browser)
    if args.narrate:
        narrate_data_files(player, sys.stdin)
        return 0
    application = DataFilesApplication(player, light=args.light, ascii_only=is_ascii_only())
    if code := application.run():
        return code
    # Textual sets `return_code` after an unhandled exception.
    return INTERNAL_ERROR_EXIT_CODE if application.return_code else 0


class WrappedText(TextView, can_focus=False):
    """A value or the summary, wrapped to the widget's width."""

    DEFAULT_CSS = "WrappedText { height: 1fr; padding-left: 1; }"

    def __init__(self) -> None:
        super().__init__()
        self._lines: list[str] = []

    def show(self, lines: list[str]) -> None:
        """Show another text, from its start."""
        if lines != self._lines:
            self._lines = lines
            self.scroll_home(animate=False, immediate=True)
        self.on_resize()

    def on_resize(self) -> None:
        """Wrap the text. Lines that are not indented are headings."""
        width = max(20, (self.size.width or self.app.size.width) - 2)
        rows = []
        for text in self._lines:
            rows += preformatted(text, width, "" if text.startswith(" ") else "strong")
        self.set_lines(rows)


class DataFilesApplication(StageApp[DataFilesPlayer]):
    """The TUI for a member's files. A value is beside the picture if it fits there."""

    def __init__(self, player: DataFilesPlayer, *, light: bool, ascii_only: bool) -> None:
        super().__init__(player, light=light, ascii_only=ascii_only)
        self._page = WrappedText()
        self._cover = WrappedText()

    def on_mount(self) -> None:
        """Restore the terminal if a signal ends the program. There is nothing to save."""
        if IS_WINDOWS:  # its event loop handles no signals
            return
        for number in (signal.SIGTERM, signal.SIGINT):
            asyncio.get_running_loop().add_signal_handler(number, self.exit, EXIT_CODES[number])

    @property
    def _is_value_beside(self) -> bool:
        return self.player.topic == "value" and self.size.width >= SIDE_BY_SIDE_WIDTH

    @property
    def _text(self) -> WrappedText:
        return self._page if self._is_value_beside else self._cover

    def screen_state(self) -> StageState:
        """As many steps as the picture has room for, even if each needs a row of its own."""
        width, height = self.size
        if self._is_value_beside:
            width -= VALUE_WIDTH
        self.player.columns = max(2, min(min(width, 130) // TILE_WIDTH, height - 12))
        state = replace(self.player.state(), keys=self._footer_keys(), help_key="? ")
        is_covered = self.player.topic and not self._is_value_beside
        return replace(state, hint="") if is_covered else state

    def screen_parts(self) -> Parts:
        """The open text, if any."""
        if not self.player.topic:
            return Parts()
        self._text.show(self.player.text(with_caption=not self._is_value_beside))
        return Parts(page=self._page) if self._is_value_beside else Parts(cover=self._cover)

    def _footer_keys(self) -> tuple[KeyHint, ...]:
        browser = self.player.browser
        step = KeyHint("right", "← →", "step")
        scroll = KeyHint("down", "↑ ↓", "scroll")
        values = KeyHint("v", "v", "hide" if browser.redaction.shows_values else "reveal")
        if not browser.pictures:
            return scroll, QUIT
        if self.player.topic == "summary":
            return scroll, CLOSE, QUIT
        if self.player.topic == "value":
            return step, scroll, values, CLOSE, QUIT
        keys = [step, KeyHint("enter", "Enter", "value")]
        keys += [KeyHint("tab", "Tab", other.name) for other in browser.pictures[1:]]
        keys += [KeyHint("i", "i", "summary"), values]
        if browser.files.keys:
            keys.append(KeyHint("slash", "/", "find"))
        jump = KeyHint("up", "↑ ↓", "events" if browser.picture.name == "disk" else "this key")
        return *keys, jump, KeyHint("g", "g", "go to"), QUIT

    def press(self, name: str) -> None:
        """Handle a key."""
        player = self.player
        if name == "q" or (name == "escape" and not player.browser.pictures):
            self.exit(0)
        elif name in ("f1", "question_mark"):
            show_help(self, keys=HELP)
        elif name == "t":
            self.toggle_theme()
        elif player.topic and name in SCROLL_ROWS:
            self._text.scroll_relative(y=SCROLL_ROWS[name], animate=False, immediate=True)
        elif not player.browser.pictures:
            player.notice = "These files have no entries or keys to step through."
        elif name == "slash":
            self.ask("Show only the keys that contain:", player.find)
        elif name == "g":
            self.ask(f"Go to {player.browser.picture.unit}:", player.go_to)
        else:
            player.press(name)


def narrate_data_files(player: DataFilesPlayer, lines: Iterable[str]) -> None:
    """`--narrate`: read one key per line, such as `left`, `g 40` or `/ pods`, and print text."""
    _print_lines(_describe(player))
    for line in lines:
        key, _, argument = line.strip().partition(" ")
        if len(key) > 1:  # a key's name, such as `Enter`
            key = key.lower()
        if key == "q" or not player.browser.pictures:
            return
        player.topic = ""  # it has been printed
        if key in ("f1", "?"):
            _print_lines(f"{label:10} {text}" for label, text in HELP)
            continue
        if key == "g":
            player.go_to(argument)
        elif key == "/":
            player.find(argument)
        else:
            player.press(key or "right")
        _print_lines(_describe(player))


def _describe(player: DataFilesPlayer) -> list[str]:
    """The open text, or else the notice, or else the current step's caption."""
    if player.topic:
        return player.text()
    picture = player.browser.picture
    item = player.browser.item
    return [player.notice or f"{picture.caption(item)} {picture.note(item)}"]


def _print_lines(lines: Iterable[str]) -> None:
    print("\n".join(printable(line.rstrip()) for line in lines), flush=True)
