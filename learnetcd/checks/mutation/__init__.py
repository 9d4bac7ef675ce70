"""Mutation testing: classic bugs, planted one at a time to show that the checks find them.

Modules, in reading order: `mutant`, `raft_mutants`, `crash_mutants`, `disk_mutants`,
`store_mutants`, `server_mutants`, `access_mutants`, `v3_mutants`, `etcd_mutants`,
`guarantee_mutants`, `mutants`, `patching`.
"""
