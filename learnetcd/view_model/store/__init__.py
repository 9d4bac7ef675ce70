"""The picture Data: what a store holds, what its clients believe, and where the two differ.

An edition describes one beat as a `StoreRun`, and `board.draw_run` draws it.

Modules, in reading order: `versions`, `exchanges`, `run`, `beliefs`, `grid`, `cards`,
`transactions`, `activity`, `board`.
"""
