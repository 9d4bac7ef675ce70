"""What the dialogs ask of the application."""

from __future__ import annotations

from typing import Protocol

from learnetcd.controller.target import Target
from learnetcd_tui.guide import Lesson


class Host(Protocol):
    """The application. A dialog has always closed before one of these methods is called."""

    def press(self, name: str) -> None:
        """Act as if the key with this Textual name was pressed."""

    def run_command(self, command: str) -> None:
        """Run a command that was typed or chosen in the menu."""

    def perform(self, action: str, text: str = "") -> None:
        """Perform an action of the controller, and redraw."""

    def select(self, target: Target) -> None:
        """Select a member, a message or another part of the run."""

    def open_tab(self, name: str) -> None:
        """Open the pane at a tab, or at one of the subjects under More."""

    def show_picture(self, name: str) -> None:
        """Switch to a picture."""

    def open_scene(self, name: str) -> None:
        """Open a scene, ready to step through."""

    def open_lesson(self, lesson: Lesson) -> None:
        """Open a lesson beside its cluster."""

    def open_new_cluster(self, *, tour: bool) -> None:
        """Start a new cluster, with or without the tour."""

    def redraw(self) -> None:
        """Show the controller's state."""
