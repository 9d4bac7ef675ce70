"""The full edition's facts and captions for the picture Memory, which `view_model.memory` draws.

Modules, in reading order: `board`, `reader`, `outside`, `database_rows`, `captions`, `recovery`,
`recovery_story`.
"""
