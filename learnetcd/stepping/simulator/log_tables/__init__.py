"""Tables of logs: a cluster that starts from one row of terms for each member.

    S1: 1 2 4        Can this happen?       `impossibility` proves that it cannot,
    S2: 1 2                                 or `search` finds a history, which `history` runs.
    S3: 1 2          Who can win?           `model.supporters`
    S4: 1            What can be lost?      `losses`; `outlook` answers these two in any run.
    S5: 1 3

Modules, in reading order: `model`, `table`, `notation`, `impossibility`, `search`, `driver`,
`history`, `losses`, `outlook`, `answers`, `commands`.
"""
