"""Stepping the tree of `tiny/v2/`: directories, in-order keys and TTLs.

Modules, in reading order: `prompt`, `etcdctl`, `captions`, `code`, `stories`.
"""
