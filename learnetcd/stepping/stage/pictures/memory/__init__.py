"""Memory: one member's memory and disk along the log index, and its recovery from that disk.

Modules, in reading order: `board`, `drawing`, `memory_rows`, `disk_rows`, `database_rows`,
`outside_rows`, `captions`, `recovery`, `recovery_story`, `recovery_arrows`.
"""
