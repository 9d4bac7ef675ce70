"""Tools for the author of a chapter: a template and a linter.

Modules, in reading order: `lint`, `house_rules`, `cheats`, `skeleton`, `record_stubs`.
"""
