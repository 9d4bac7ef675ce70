"""A run: the user's commands and the moment after each, as a view moves through them.

Modules, in reading order: `run`, `rounds`, `rewind`, `lazy_run`, `replay`, `saved_run`, `old_runs`.
"""
