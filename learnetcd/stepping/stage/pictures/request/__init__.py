"""The route of one request through a member, which Inside lights one box at a time.

Modules, in reading order: `path`, `trace`, `stages`, `story`, `boxes`.
"""
