"""Whether the lecture's terminal shows the notes, or the lecture itself.

The notes contain the answers, so the terminal switches to them only while a projector page is
connected. Without one, the class may be looking at the terminal.
"""

from learnetcd.views.controller.controller import Controller
from learnetcd_lectures.lecturer.projector_window import ProjectorWindow, State

OPENING_NOTICE = "Opening the projector page. Once it is open, v shows your notes here."
NO_BROWSER_NOTICE = "No browser opened, so the lecture runs here. `class --notes` has the address."
NO_NOTES_NOTICE = "The class would see your notes. Press J first, to open the projector page."


class NotesMode:
    """Follows the lecturer's choice, and the projector page."""

    def __init__(self, window: ProjectorWindow, controller: Controller, *, is_on: bool) -> None:
        self.window = window
        self.is_on = is_on
        self._controller = controller
        self._is_wanted = is_on
        """Whether to return to the notes if a slow browser connects after all."""
        self._state: State = "unused"

    def toggle(self) -> None:
        """Switch between the notes and the lecture, if the class cannot see the notes."""
        if self.is_on or self.window.state == "connected":
            self.is_on = not self.is_on
            self._is_wanted = self.is_on
        else:
            self._controller.notice = NO_NOTES_NOTICE

    def open_page(self) -> None:
        """Open the projector page in a browser."""
        self.window.open()
        self._state = "opening"
        if not self.is_on:
            self._controller.notice = OPENING_NOTICE

    def follow_page(self) -> bool:
        """React to what has become of the page, and return whether that is new."""
        state = self.window.state
        if state == self._state:
            return False
        self._state = state
        if state == "failed":
            self.is_on = False
            self._controller.notice = NO_BROWSER_NOTICE
        elif state == "connected":
            self.is_on = self._is_wanted
            if self._controller.notice == NO_BROWSER_NOTICE:
                self._controller.notice = ""
        return True
