"""Run a chapter's terminal sessions from notebook cells, on real processes. This needs Unix.

Modules, in reading order: `spare_ports`, `launchers`, `members`, `cell_commands`,
`other_programs`, `shell`, `sessions`.
"""
