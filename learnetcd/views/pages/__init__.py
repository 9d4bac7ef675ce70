"""The pages that describe a step or the selection: Why, Code, Store, Disk and More.

    page = catalog.build("store", Subject.of(controller))

A page is data. The TUI wraps it, `--narrate` prints it, and the browser makes HTML of it.

Modules, in reading order: `subject`, `page`, `catalog` (what a page is, and which there are);
`why`, `causes`, `messages`, `code` (for any run). The others need the full edition:
`session_pages`, `attached`; `reruns`, `stages`, `session_why`, `editions`, `session_code`, `store`,
`disk` (the first four tabs); `progress`, `members`, `traffic` (the sections of More); `dump`
(bytes); `places`, `menu` (the search for pages and actions); `branches` (the comparison of two).
"""

from learnetcd.views.pages.subject import Subject

__all__ = ["Subject"]
