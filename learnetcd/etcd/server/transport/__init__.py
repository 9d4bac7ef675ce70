"""The peer transport: connections that carry Raft messages between members.

Modules, in reading order: `link`, `peers`.
"""
