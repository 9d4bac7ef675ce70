"""The path of a v3 request through a member: from the client, through the log, to the watchers.

Modules, in reading order: `v3_descriptions`, `v3_request`, `v3_execution`, `v3_clients`,
`v3_reads`, `v3_watches`, `v3_backlog`, `v3_apply`.
"""
