"""The pane of tabs beside the picture, which shows the pages of `learnetcd.views.pages`.

Modules, in reading order: `layout`, `code`, `dump` (a page as lines, also for `--narrate`);
`outline` (the tasks above the code); `pane`, `companion`, `rows`, `messages` (the widgets).
"""
