"""The stage for a real member's files: its keys and its lines, independent of the terminal."""

from __future__ import annotations

from learnetcd.data_files.browser import Browser
from learnetcd.data_files.report import report_lines
from learnetcd.errors import UserError
from learnetcd.text import printable
from learnetcd_tui.canvas import Line, split_to_width, visible_lines, width_of, wrap
from learnetcd_tui.stage.board import draw_board
from learnetcd_tui.stage.grid import clip_text
from learnetcd_tui.stage.keys import HELP, QUIT, KeyHint
from learnetcd_tui.stage.screen import MARGIN, MAX_TEXT_WIDTH, draw_key_hints

KEYS = (
    "→ ←        the next or previous log entry, or stored version",
    "↓ ↑        disk: another term, membership change, snapshot or damage",
    "           store: another version of this key",
    "PgDn PgUp  100 steps forward or back",
    "Home End   the first or last step",
    "g          go to a log index or a revision",
    "/          show only the keys that contain a text; Esc shows all again",
    "Enter      the whole value, with a Kubernetes object decoded",
    "v          show or hide the values, which may be secret",
    "Tab        switch between the disk and the store",
    "i          the summary that `learnetcd replay` prints",
    "q          quit",
    "",
    "A filled tile is a committed entry, or a key's latest version.",
)

ALL_THE_WAY = 1 << 62
MOVES = {
    "right": 1,
    "n": 1,
    "space": 1,
    "left": -1,
    "b": -1,
    "pagedown": 100,
    "pageup": -100,
    "home": -ALL_THE_WAY,
    "end": ALL_THE_WAY,
}
PAGE_MOVES = MOVES | {"down": 1, "up": -1, "pagedown": 15, "pageup": -15, " ": 15}
"""How many lines each key scrolls a page of text."""
MAX_DIGITS = 20
"""The length of the largest 64-bit index or revision."""
TEXT_ROWS = 5
"""The rows for the caption and the note."""


class DataFilesScreen:
    """The browser, and the prompt or the page of text that is open over it."""

    def __init__(self, browser: Browser) -> None:
        """Start with the picture or, if there is none, with the summary."""
        self.browser = browser
        self.page = [] if browser.pictures else report_lines(browser.files, browser.redaction)
        self.prompt = ""
        """The key that opened the prompt: `g` or `/`."""
        self.typed = ""
        self.notice = ""
        self.has_quit = False
        self._scroll = 0

    # --- keys -----------------------------------------------------------------------------------

    def press(self, key: str) -> None:
        """Handle a printable character, or another key by Textual's name for it."""
        self.notice = ""
        try:
            if self.prompt:
                self._edit_prompt(key)
            elif self.page:
                self._scroll_page(key)
            elif key == " ":
                self._act("space")
            else:
                self._act(key)
        except UserError as error:
            self.notice = str(error)

    def _act(self, key: str) -> None:
        browser = self.browser
        picture = browser.picture
        item = browser.item
        if key in MOVES:
            before = browser.step
            browser.seek(before + MOVES[key])
            if browser.step == before:
                end = "last" if MOVES[key] > 0 else "first"
                self.notice = f"This is the {end} step."
        elif key == "down":
            browser.jump(+1)
        elif key == "up":
            browser.jump(-1)
        elif key == "tab":
            browser.switch_picture()
        elif key in ("g", "/"):
            self.prompt = key
            self.typed = ""
        elif key == "enter":
            self.page = [picture.caption(item), picture.note(item), "", *picture.details(item)]
            if not browser.redaction.shows_values:
                self.page += ["", "Values are hidden. To show them, press Esc and then v."]
        elif key == "i":
            self.page = report_lines(browser.files, browser.redaction, lists_all_events=True)
        elif key == "v":
            browser.redaction.shows_values = not browser.redaction.shows_values
        elif key in ("f1", "?"):
            self.page = list(KEYS)
        elif key == "escape":
            if browser.filter:
                browser.find("")
        elif key == "q":
            self.has_quit = True
        else:
            self.notice = f"{key!r} does nothing here. F1 lists all keys."

    def _edit_prompt(self, key: str) -> None:
        if key == "backspace":
            self.typed = self.typed[:-1]
        elif len(key) == 1:
            self.typed += key
        elif key == "enter":
            self._submit_prompt()
        elif key == "escape":
            self.prompt = ""

    def _submit_prompt(self) -> None:
        is_search = self.prompt == "/"
        self.prompt = ""
        if is_search:
            self.browser.find(self.typed)
        elif number := self.typed.strip().replace(",", ""):
            if not number.isdecimal() or len(number) > MAX_DIGITS:
                raise UserError(f"Expected a number, not {self.typed!r}.")
            self.browser.go_to(int(number))

    def _scroll_page(self, key: str) -> None:
        if key in PAGE_MOVES:
            self._scroll = max(0, self._scroll + PAGE_MOVES[key])
        elif self.browser.pictures:
            self.page = []
            self._scroll = 0
        else:
            self.has_quit = key in ("q", "escape")

    # --- drawing --------------------------------------------------------------------------------

    def draw(self, width: int, height: int) -> list[Line]:
        """All rows of the screen."""
        room = max(20, min(width - 2 * MARGIN, MAX_TEXT_WIDTH))
        rows = max(height - 3, TEXT_ROWS + 4)
        body = self._draw_page(room, rows) if self.page else self._draw_step(room, rows)
        body += [Line()] * (rows - len(body))
        indent = " " * ((width - room) // 2)
        lines = [Line(indent).append(line) for line in (*body, self._draw_footer(room))]
        return [self._draw_title(width), Line(), *lines]

    def _draw_title(self, width: int) -> Line:
        files = self.browser.files
        corner = Line()
        if files.damage:
            worst = max(files.damage, key=lambda damage: not damage.is_harmless)
            style = "warn" if files.is_usable else "bad"
            corner.add(f" ✗ {worst.kind}: press i ", style).add(" ")
        elif not files.is_usable or files.alarmed("NOSPACE"):
            corner.add(" ✗ problem: press i ", "bad").add(" ")
        if self.browser.redaction.shows_values:
            corner.add("values shown  ", "warn")
        elif self.browser.pictures and corner.width + 80 <= width:
            corner.append(draw_key_hints("", [("v", "v", "show values")], width)).add("  ")
        corner.append(draw_key_hints("", [HELP], width)).add(" ")
        line = Line(" learnetcd  ", "dim")
        path = printable(str(files.paths.given))
        room = max(2, width - line.width - corner.width - len(" (read-only) "))
        if len(path) > room:
            path = f"…{path[1 - room :]}"
        line.add(path, "strong")
        return line.add(" (read-only)", "dim").pad_to(width - corner.width).append(corner)

    def _draw_page(self, width: int, height: int) -> list[Line]:
        """Draw the open page, and limit the scroll position now that its length is known."""
        is_help = self.page[0] == KEYS[0]
        lines = []
        for text in map(printable, self.page):
            style = "" if is_help or text.startswith(" ") else "strong"
            lines += [Line(part, style) for part in _wrap_indented(text, width)]
        self._scroll = min(self._scroll, max(0, len(lines) - height))
        return visible_lines(lines, self._scroll, height)

    def _draw_step(self, width: int, height: int) -> list[Line]:
        browser = self.browser
        picture = self.browser.picture
        caption = wrap(printable(picture.caption(browser.item)), width)
        note = wrap(printable(self.notice or picture.note(browser.item)), width)
        if len(caption) > 3:
            caption[2:] = [clip_text(" ".join(caption[2:]), width)]
        text = [Line(row, "strong") for row in caption]
        note_style = "warn" if self.notice else ""
        text += [Line(row, note_style) for row in note]
        text += [Line()] * (TEXT_ROWS - len(text))
        rows = max(2, height - len(text) - 2)
        columns = max(2, min(width // 15, rows - 3))
        board = draw_board(browser.board(columns), width, rows)
        return [*board, Line(), *text, self._draw_track(width)]

    def _draw_track(self, width: int) -> Line:
        """Draw a progress bar with the number of the current step."""
        browser = self.browser
        total = len(browser.picture.steps)
        suffix = ""
        if browser.filter and browser.picture.name == "store":
            suffix = f" matching {clip_text(browser.filter, 20)!r}"
        widest_label = f"  {total:,} of {total:,}{suffix}"
        length = max(2, width - width_of(widest_label))
        done = browser.step * (length - 1) // (total - 1) if total > 1 else length - 1
        line = Line("━" * done, "link").add("◉", "key").add("─" * (length - 1 - done), "rule")
        return line.add(f"  {browser.step + 1:,} of {total:,}{suffix}", "dim")

    def _draw_footer(self, width: int) -> Line:
        browser = self.browser
        if self.prompt:
            label = "Keys that contain" if self.prompt == "/" else f"Go to {browser.picture.unit}"
            typed = self.typed[-max(1, width - len(label) - 3) :]
            return Line(f"{label}: ", "key").add(typed).add("▏", "key")
        keys: list[KeyHint]
        if self.page:
            close = ("escape", "Esc", "back") if browser.pictures else QUIT
            return draw_key_hints("", [("down", "↓ ↑", "scroll"), close], width)
        jump = "events" if browser.picture.name == "disk" else "this key"
        keys = [("right", "← →", "step"), ("up", "↑ ↓", jump), ("enter", "Enter", "value")]
        keys += [("tab", "Tab", other.name) for other in browser.pictures[1:]]
        keys.append(("i", "i", "summary"))
        if browser.files.keys:
            keys.append(("/", "/", "find"))
        if width >= 90 or len(keys) < 6:
            keys.append(("g", "g", "go to"))
        return draw_key_hints("", [*keys, QUIT], width)


def _wrap_indented(text: str, width: int) -> list[str]:
    """Wrap a long line at its spaces, and keep its indentation."""
    if width_of(text) <= width:
        return [text]
    indent = " " * min(len(text) - len(text.lstrip()), width // 2)
    if len(text) > 20 * width:
        return [indent + part for part in split_to_width(text.lstrip(), width - len(indent))]
    return [indent + part for part in wrap(text, width - len(indent))]
