"""Memory: one member's memory and disk along the log index, and its recovery from that disk.

Each edition describes a member in `facts`, and `board` draws them.

Modules, in reading order: `facts`, `board`, `drawing`, `memory_rows`, `disk_rows`, `peer_row`,
`arrows`.
"""
