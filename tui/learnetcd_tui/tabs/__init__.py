"""The pane of tabs beside the picture: Why, Code, Store, Disk and More.

Each page is filled by a function of a subject, so `--narrate` prints the same words without
Textual. Only `pane` and `rows` are widgets.

Modules, in reading order: `subject`, `page`, `catalog` (what a page is, and which there are);
`why`, `code`, `store`, `disk` (the first four tabs); `progress`, `members`, `traffic` (the sections
of More); `pane`, `rows` (the widgets).
"""

from learnetcd_tui.tabs.subject import Subject

__all__ = ["Subject"]
