"""The lab's stage on retries (§8): a student's `Client` and `Server` on the tiny edition's Raft.

Modules, in reading order: `model`, `network`, `oracle`, `clock`, `sharing`, `service`, `evidence`,
`runner`, `reporter`,
`film`.
"""
