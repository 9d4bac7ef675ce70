"""The parts of the picture `history`.

Modules, in reading order: `single_key`, `call`, `wording`.
"""
