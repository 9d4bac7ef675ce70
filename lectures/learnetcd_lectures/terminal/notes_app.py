"""`learnetcd class --notes`: the notes in a second terminal, which follow the latest class."""

import time
from pathlib import Path
from typing import ClassVar

from textual.app import ComposeResult
from textual.binding import BindingType

from learnetcd.errors import UserError
from learnetcd_lectures.class_record import ClassRecord, read_records, record_paths
from learnetcd_lectures.lecture import parse
from learnetcd_lectures.rehearsal import RehearsedLecture, rehearse
from learnetcd_lectures.terminal.notes import address_lines, note_lines
from learnetcd_lectures.terminal.page import Page
from learnetcd_tui.canvas import Line, prose
from learnetcd_tui.terminal import is_ascii_only
from learnetcd_tui.terminal_app import TerminalApp

POLLS_PER_SECOND = 5

NO_CLASS = "No class has started yet. Start one with `learnetcd class election`."
STOPPED = "This class is not running. To resume it, repeat the command that started it."
KEYS = "These notes only follow: press keys in the lecture's terminal. q quits."


class NotesApp(TerminalApp[int]):
    """The second terminal."""

    TITLE = "notes"
    BINDINGS: ClassVar[list[BindingType]] = [
        ("q,ctrl+c,ctrl+q", "quit", "Quit"),
        ("t", "light", "Light or dark"),
    ]

    def __init__(self, *, light: bool = False) -> None:
        super().__init__(light=light, ascii_only=is_ascii_only())
        self._page = Page()
        self._lectures: dict[str, RehearsedLecture] = {}
        """The lectures by their text, so that each is rehearsed only once."""

    def compose(self) -> ComposeResult:
        """The notes."""
        yield self._page

    def on_mount(self) -> None:
        """Start polling the record."""
        self.set_interval(1 / POLLS_PER_SECOND, self.redraw)
        self.redraw()

    def action_light(self) -> None:
        """Toggle between the light and dark themes."""
        self.theme = "dark" if self.is_light else "light"

    def redraw(self) -> None:
        """Show the notes for the most recently updated class."""
        try:
            record = _latest_record()
            rehearsed = self._rehearse(record)
        except UserError as error:
            message = str(error)
            self._page.show(lambda width: prose(message, width))
            return
        self._page.show(
            lambda width: note_lines(rehearsed, record, width, time.time),
            lambda width: _footer_lines(record, width),
        )

    def _rehearse(self, record: ClassRecord) -> RehearsedLecture:
        if record.text not in self._lectures:
            lecture = parse(record.lecture, record.text)
            self._lectures[record.text] = rehearse(lecture, Path(record.folder))
        return self._lectures[record.text]


def _latest_record() -> ClassRecord:
    paths = [path for path in record_paths() if path.is_file()]
    paths.sort(key=lambda path: path.stat().st_mtime, reverse=True)
    record = next(read_records(paths), None)
    if record is None:
        raise UserError(NO_CLASS)
    if not record.is_running:
        record.pid = 0  # after a crash, the clock stops too
    return record


def _footer_lines(record: ClassRecord, width: int) -> list[Line]:
    if record.pid:
        return [*address_lines(record, width), *prose(KEYS, width, "dim")]
    return [] if record.is_over else prose(STOPPED, width, "warn")
