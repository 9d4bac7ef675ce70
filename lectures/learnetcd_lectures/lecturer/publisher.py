"""The publisher: copies the state of a lecture to its record and to its pages, and keeps its time.

The record lets a restarted lecture resume, and lets the notes in a second terminal follow.
"""

from time import monotonic
from typing import NamedTuple

from learnetcd_lectures.lecturer.projector import (
    Overlays,
    build_outline,
    build_screen,
    preview_next_screen,
    speaker_notes,
)
from learnetcd_lectures.lecturer.scene_boards import film_boards, scene_boards
from learnetcd_lectures.parts import AnswerPart
from learnetcd_lectures.presentation import Presentation

UNCOVERING = {"kind": "message", "title": "The projector returns to the lecture"}
"""What the next press does while the projector is blank, or shows the QR code."""


class _Preview(NamedTuple):
    """What the next key press will show, and the place in the lecture for which it was built."""

    place: tuple[int, bool, str]
    screen: object


class Publisher:
    """Keeps the record and the pages of one presentation up to date."""

    def __init__(self, presentation: Presentation, address: str) -> None:
        self._presentation = presentation
        self._address = address
        self.began = monotonic() - presentation.record.seconds
        """The time on the monotonic clock from which the class's duration is counted."""
        self._was_on_title_card = presentation.position == 0
        self._preview: _Preview | None = None
        self._scene_boards: dict[int, object] = {}
        self._film_boards = film_boards(presentation.parts)
        self._has_warned = False
        """Whether the lecturer knows that the record cannot be written."""

    def publish(self, overlays: Overlays) -> None:
        """Write the record, and update all pages."""
        presentation = self._presentation
        record = presentation.record
        if self._was_on_title_card or record.place == 0:  # the clock starts after the title card
            self.began = monotonic()
        self._was_on_title_card = record.place == 0
        record.seconds = monotonic() - self.began
        record.line = presentation.part.number
        record.is_at_answer = isinstance(presentation.part, AnswerPart)
        record.is_away = not presentation.is_on_script
        presentation.publish()
        self._write_record()
        self.publish_notes()
        screen = build_screen(presentation, self._address, overlays)
        ahead = {
            "next": UNCOVERING if overlays.cover else self._next_screen(),
            "scenes": [*self._nearby_scenes(), *self._film_boards],
            "outline": build_outline(presentation.rehearsed),
        }
        presentation.room.set_screen(screen | ahead)

    def publish_notes(self) -> None:
        """Update the notes and the clock on the presenter page."""
        presentation = self._presentation
        elapsed_s = monotonic() - self.began if presentation.position else 0
        presentation.room.set_notes(speaker_notes(presentation, elapsed_s))

    def _write_record(self) -> None:
        """Write the record's file. If that fails, warn once and let the class continue."""
        try:
            self._presentation.record.write()
        except OSError as error:
            if not self._has_warned:
                notice = f"This class is not being saved: {error.strerror}."
                self._presentation.controller.notice = notice
            self._has_warned = True

    def _nearby_scenes(self) -> list[object]:
        """The boards of this scene, and of any that is one key press away."""
        rehearsed = self._presentation.rehearsed
        if not rehearsed.runs:
            return []
        position = self._presentation.position
        scenes = range(
            rehearsed.scene_at(max(0, position - 1)), rehearsed.scene_at(position + 1) + 1
        )
        for scene in scenes:
            if scene not in self._scene_boards:
                self._scene_boards[scene] = scene_boards(rehearsed, scene)
        return [self._scene_boards[scene] for scene in scenes]

    def _next_screen(self) -> object:
        """Preview the next key press, only once for each move, since it may replay a scene."""
        presentation = self._presentation
        what_if = presentation.what_if
        picture = what_if.picture if what_if else presentation.controller.stage.chosen_picture
        place = (presentation.position, presentation.record.is_away, picture)
        if self._preview is None or self._preview.place != place:
            self._preview = _Preview(place, preview_next_screen(presentation))
        return self._preview.screen
