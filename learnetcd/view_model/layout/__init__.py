"""Layouts that the painters of the terminal and of SVG share.

Modules, in reading order: `diagram`, `member_map`, `deferred_endings`, `idle_beats`.
"""
