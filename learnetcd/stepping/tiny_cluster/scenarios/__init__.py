"""Fixed scenarios that test a whole copy of the tiny edition, with its WAL and its server.

`learnetcd check tiny` runs them all, and `learnetcd tui --tiny --scenario NAME` opens one. A run of
the whole program is too slow for a search, which `checks.tiny` does on Raft and the loop.

Modules, in reading order: `driver`, `catalog`, `trial`, `watcher`.
"""
