"""The etcdctl prompt, and the incident that a user repairs at it.

In reading order: `console` (the transcript and its keys), `command_line` (history and completion),
`editor` (nano), and `incident` (the alert, the goals and the debrief).
"""

from learnetcd_tui.console.console import Console

__all__ = ["Console"]
