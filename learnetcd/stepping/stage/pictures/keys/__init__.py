"""The parts of the store picture: what is true, what clients believe, and how both are drawn.

Modules, in reading order: `versions`, `exchanges`, `clients`, `beliefs`, `timers`, `grid`,
`cards`, `transactions`, `surprises`, `activity`, `captions`.
"""
