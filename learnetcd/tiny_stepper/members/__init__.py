"""Stepping a change of members, a backup and a restore. They need `layers=True`.

`simulation/rosters.py` says which machine is which member.

Modules, in reading order: `operations` (an operator's requests, with etcdctl's output), `prompt`,
`captions`, `stories` (the scenarios).
"""
