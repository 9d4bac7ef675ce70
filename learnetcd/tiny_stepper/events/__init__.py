"""The events of `learnetcd.events` that a step of any Raft design reveals.

Modules, in reading order: `steps`, `members`.
"""
