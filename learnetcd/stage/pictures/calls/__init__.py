"""The parts of the picture `history`.

Modules, in reading order: `call`, `verdicts`, `columns`, `wording`.
"""
