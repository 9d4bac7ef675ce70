"""The frames and the occurrences of the tiny edition, whose members emit no trace events.

Modules, in reading order: `drawing`, `journal`.
"""
