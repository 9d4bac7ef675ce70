"""The pane of tabs beside the picture: Why, Code, Store, Disk and More.

Each page is a function from a subject and a width to lines, so `--narrate` prints the same words
without Textual. Only `pane` and `bodies` are widgets.

Modules, in reading order: `subject`, `page`, `catalog` (what a page is, and which there are);
`why`, `code`, `store`, `disk` (the first four tabs); `progress`, `members`, `messages`, `clients`,
`settings` (the sections of More); `pane`, `bodies` (the widgets).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from learnetcd_tui.tabs.subject import Subject

if TYPE_CHECKING:
    from learnetcd_tui.tabs.pane import DetailsPane

__all__ = ["DetailsPane", "Subject"]


def __getattr__(name: str) -> type[DetailsPane]:
    """Import the widget on first use, because `--narrate` needs only the pages."""
    if name != "DetailsPane":
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    from learnetcd_tui.tabs.pane import DetailsPane

    return DetailsPane
