"""Client histories, and the checker that decides whether they are linearizable.

Modules, in reading order: `linearizability`, `history`, `v3_operation`, `v3_writes`, `v3_history`,
`v3_linearizability`, `leased_keys`, `informed_clients`.
"""
