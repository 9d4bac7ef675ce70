"""The commands of `learnetcd ctl` for the v3 API, one module per group.

Modules, in reading order: `keys`, `txn`, `watch_command`, `leases`, `locks`, `members`, `cluster`,
`maintenance`, `snapshot`, `restore`, `accounts`, `mirror`, `check`.
"""
