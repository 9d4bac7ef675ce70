"""Stepping through a member's files: the selected picture and step, and the ways to move.

A *picture* is a view of the log or of the store, and a *step* is one entry or one version in it.
Each picture keeps its own step, because the files do not say which entry produced which revision.
"""

from bisect import bisect_left
from collections.abc import Iterator

from learnetcd.errors import UserError
from learnetcd.view_model.model.board import Board
from learnetcd.views.data_files.contents import DataFiles
from learnetcd.views.data_files.disk_picture import DiskPicture
from learnetcd.views.data_files.redaction import Redaction
from learnetcd.views.data_files.store_picture import StorePicture


class Browser:
    """A position in a member's files. An impossible move raises `UserError`."""

    def __init__(self, files: DataFiles, redaction: Redaction) -> None:
        """Start at the end of each picture, or at the first damage in the WAL."""
        self.files = files
        self.redaction = redaction
        self._disk = DiskPicture(files, redaction)
        self._store = StorePicture(files.keys, redaction) if files.keys else None
        self.pictures: list[DiskPicture | StorePicture] = [
            picture for picture in (self._disk, self._store) if picture and picture.steps
        ]
        """The pictures that have something to show, the selected one first."""
        self._selected_steps = {picture.name: len(picture.steps) - 1 for picture in self.pictures}
        if files.wal.damage:
            self._selected_steps["disk"] = self._disk.first_damaged_step()
        self.filter = ""
        """The store picture shows only the keys that match this text."""

    @property
    def picture(self) -> DiskPicture | StorePicture:
        """The selected picture."""
        return self.pictures[0]

    @property
    def step(self) -> int:
        """The selected step, from 0."""
        return self._selected_steps[self.picture.name]

    @property
    def item(self) -> int:
        """The picture's number for the entry, damage or version at the selected step."""
        return self.picture.steps[self.step]

    def board(self, columns: int) -> Board:
        """The page of steps that contains the selected one. The last page is always full."""
        steps = self.picture.steps
        # Pages are counted from the end.
        later_pages = (len(steps) - 1 - self.step) // columns
        end = len(steps) - later_pages * columns
        first = max(0, end - columns)
        return self.picture.board(steps[first : first + columns], self.step - first)

    def all_captions(self) -> Iterator[str]:
        """The caption of every step of the selected picture."""
        return map(self.picture.caption, self.picture.steps)

    # --- moving ---------------------------------------------------------------------------------

    def seek(self, step: int) -> None:
        """Select a step, or the nearest one that exists."""
        self._selected_steps[self.picture.name] = max(0, min(step, len(self.picture.steps) - 1))

    def go_to(self, number: int) -> None:
        """Select a log index or a revision, or the next one that the files have."""
        picture = self.picture
        first = picture.number_of(picture.steps[0])
        last = picture.number_of(picture.steps[-1])
        if not first <= number <= last:
            raise UserError(f"There is no {picture.unit} {number} here, only {first} to {last}.")
        self.seek(bisect_left(picture.steps, number, key=picture.number_of))

    def jump(self, direction: int) -> None:
        """Move to the next or previous event in the log, or version of the selected key."""
        if self.picture is self._disk:
            steps = self._disk.landmarks()
            target = "term, membership change, snapshot or damage"
        else:
            assert self.files.keys is not None
            keys = self.files.keys.keys
            key = keys[self.item]
            steps = [step for step, item in enumerate(self.picture.steps) if keys[item] is key]
            target = "version of this key"
        if direction > 0:
            side = "later"
            ahead = [step for step in steps if step > self.step]
        else:
            side = "earlier"
            ahead = [step for step in reversed(steps) if step < self.step]
        if not ahead:
            raise UserError(f"There is no {side} {target}.")
        self.seek(ahead[0])

    def switch_picture(self) -> None:
        """Show the other picture."""
        if len(self.pictures) < 2:
            raise self._missing_picture_error()
        self.pictures.reverse()

    def find(self, text: str) -> None:
        """Show only the matching keys in the store picture, or all keys for an empty text."""
        if self._store is None:
            raise self._missing_picture_error()
        steps = self._store.matching(text)
        if not steps:
            raise UserError(f"No key contains {text!r}.")
        if self.picture is not self._store:
            self.switch_picture()
        item = self.item
        self._store.steps = steps
        self.filter = text
        if text:
            self.seek(len(steps) - 1)
        else:
            self.seek(item)  # without a filter, a version's position is also its step

    def _missing_picture_error(self) -> UserError:
        if self._store is not None:
            return UserError("These files have no log. For that, open a data directory or a WAL.")
        if self.files.database:
            return UserError("The database has no keys.")
        return UserError(
            "These files have no store. For that, open a data directory or a .db file."
        )
