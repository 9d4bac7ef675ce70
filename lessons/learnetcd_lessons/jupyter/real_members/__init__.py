"""Run a chapter's terminal sessions from notebook cells, on real processes. This needs Unix.

Modules, in reading order: `members`, `shell`, `sessions`.
"""
