"""Jobs: running checks in other processes and on other machines, and reporting the results.

Modules, in reading order: `searches`, `findings`, `seeds`, `child`, `pool`, `workers`, `runner`.
"""
