"""The player for a real member's files. Each log entry or stored version is shown as one beat."""

from dataclasses import replace
from typing import Literal

from learnetcd.errors import UserError
from learnetcd.util.text import printable, shorten
from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.run import Film
from learnetcd.views.data_files.browser import Browser
from learnetcd.views.data_files.report import report_lines
from learnetcd_tui.painters.state import StageState
from learnetcd_tui.players.player import Player

Topic = Literal["", "value", "summary"]

ALL_THE_WAY = 1 << 62
MOVES = {
    **dict.fromkeys(("right", "n", "space"), 1),
    **dict.fromkeys(("left", "b"), -1),
    "pagedown": 100,
    "pageup": -100,
    "home": -ALL_THE_WAY,
    "end": ALL_THE_WAY,
}
TOPICS: dict[str, Topic] = {"enter": "value", "i": "summary"}
MAX_DIGITS = 20
"""The length of the largest 64-bit index or revision."""
MAX_PATH_LENGTH = 40
MAX_STOPS = 200
"""The places on the timeline. A log may have millions of entries."""

NO_CLUSTER = Frame(0, 0, (), (), (), (), (), (), first_index=0, last_index=0, violation="")
BLANK_BEAT = Beat(1, 0, "start", "", "", "", "", (), 0, NO_CLUSTER, NO_CLUSTER, NO_CLUSTER, ())


class DataFilesPlayer(Player):
    """The keys that move a browser, and the text that is open."""

    def __init__(self, browser: Browser) -> None:
        """Start with the picture or, if there is none, with the summary."""
        super().__init__(Film("", [BLANK_BEAT]), animates=False)
        self.browser = browser
        self.topic: Topic = "" if browser.pictures else "summary"
        self.columns = 2
        """How many steps the picture shows."""

    # --- keys -----------------------------------------------------------------------------------

    def press(self, key: str) -> None:
        """Handle a key that needs no argument."""
        self.move(lambda: self._act(key))

    def _act(self, key: str) -> None:
        browser = self.browser
        if key in MOVES:
            before = browser.step
            browser.seek(before + MOVES[key])
            if browser.step == before:
                raise UserError(f"This is the {'last' if MOVES[key] > 0 else 'first'} step.")
        elif key in ("down", "up"):
            browser.jump(+1 if key == "down" else -1)
        elif key == "tab":
            browser.switch_picture()
        elif key in TOPICS:
            self.topic = "" if self.topic == TOPICS[key] else TOPICS[key]
        elif key == "v":
            browser.redaction.shows_values = not browser.redaction.shows_values
        elif key != "escape":
            raise UserError(f"{key!r} does nothing here. ? lists all keys.")
        elif self.topic:
            self.topic = ""
        elif browser.filter:
            browser.find("")

    def find(self, text: str) -> None:
        """Show only the keys that contain a text."""
        self.move(lambda: self.browser.find(text))

    def go_to(self, text: str) -> None:
        """Go to the log index or the revision that the user has typed."""
        self.notice = ""
        number = text.strip().replace(",", "")
        if number.isdecimal() and len(number) <= MAX_DIGITS:
            self.move(lambda: self.browser.go_to(int(number)))
        elif number:
            self.notice = f"Expected a number, not {text!r}."

    def seek(self, number: int) -> None:
        """Go to a place on the timeline."""
        last = len(self.browser.picture.steps) - 1
        self.move(lambda: self.browser.seek(round(number * last / max(1, min(last, MAX_STOPS)))))

    # --- drawing --------------------------------------------------------------------------------

    def text(self, *, with_caption: bool = True) -> list[str]:
        """The lines of the open topic."""
        browser = self.browser
        if self.topic == "summary":
            is_requested = bool(browser.pictures)
            return report_lines(browser.files, browser.redaction, lists_all_events=is_requested)
        picture = browser.picture
        lines = list(picture.details(browser.item))
        if with_caption:
            lines = [picture.caption(browser.item), picture.note(browser.item), "", *lines]
        if not browser.redaction.shows_values:
            lines += ["", "Values are hidden. To show them, press v."]
        return lines

    def state(self) -> StageState:
        """The selected step, with its caption and its place among the others."""
        browser = self.browser
        path = printable(str(browser.files.paths.given))
        if len(path) > MAX_PATH_LENGTH:
            path = f"…{path[1 - MAX_PATH_LENGTH :]}"
        if not browser.pictures:
            self.run = Film(path, [BLANK_BEAT])
            return replace(super().state(), marks=self._marks(), clock="read-only")
        picture = browser.picture
        caption = printable(picture.caption(browser.item))
        beat = replace(BLANK_BEAT, caption=caption, board=browser.board(self.columns))
        last = len(picture.steps) - 1
        last_stop = min(last, MAX_STOPS)
        self.run = Film(path, [beat] * (last_stop + 1))
        self.run.seek(browser.step * last_stop // max(1, last))
        return replace(
            super().state(),
            marks=self._marks(),
            clock=f"read-only  {browser.step + 1:,} of {last + 1:,}",
            hint=printable(picture.note(browser.item)),
        )

    def _marks(self) -> tuple[str, ...]:
        browser = self.browser
        files = browser.files
        marks = []
        if files.damage:
            worst = max(files.damage, key=lambda damage: not damage.is_harmless)
            marks.append(f"✗ {worst.kind}: press i")
        elif not files.is_usable or files.alarmed("NOSPACE"):
            marks.append("✗ problem: press i")
        if browser.filter and browser.picture.name == "store":
            marks.append(f"matching {shorten(browser.filter, 20)!r}")
        if browser.redaction.shows_values:
            marks.append("values shown")
        return tuple(marks)
