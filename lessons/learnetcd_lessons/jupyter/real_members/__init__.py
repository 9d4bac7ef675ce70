"""Run a chapter's terminal sessions from notebook cells, on real processes. This needs Unix.

Modules, in reading order: `spare_ports`, `launchers`, `other_programs`, `bash`, `members`,
`cell_commands`, `shell`, `sessions`.
"""
