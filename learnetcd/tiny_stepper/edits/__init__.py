"""What an edit changes: its lines, and the first step of a run that differs.

Modules, in reading order: `changes`, `difference`, `watcher`.
"""
