"""Stepping the tree of `tiny/layers/`: directories, in-order keys and TTLs.

Modules, in reading order: `prompt`, `etcdctl`, `captions`, `code`, `stories`.
"""
