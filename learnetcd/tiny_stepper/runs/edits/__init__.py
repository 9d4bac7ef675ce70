"""What an edit changes: the first step of a run that differs.

Modules, in reading order: `difference`, `watcher`.
"""
