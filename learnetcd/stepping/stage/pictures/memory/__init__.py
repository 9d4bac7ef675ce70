"""Memory: one member's memory and disk along the log index, and its recovery from that disk.

Modules, in reading order: `board`, `captions`, `recovery`, `recovery_story`, `recovery_arrows`.
"""
