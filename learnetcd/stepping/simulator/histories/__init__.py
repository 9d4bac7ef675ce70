"""Client histories, and the models by which `learnetcd.util.linearizability` judges them.

Modules, in reading order: `history`, `v3_operation`, `v3_writes`, `v3_history`,
`v3_linearizability`, `leased_keys`, `informed_clients`.
"""
