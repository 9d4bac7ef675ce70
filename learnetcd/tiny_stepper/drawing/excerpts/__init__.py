"""A call of the tiny edition as a pane shows it. `stepping.tiny_code` uses these too.

Modules, in reading order: `excerpt` (which lines), `notes` (the words on them).
"""
