"""The full edition's side of the picture Data, which `view_model.store` draws.

Modules, in reading order: `versions`, `exchanges`, `timers`, `surprises`, `clients`, `v2_grid`,
`captions`.
"""
