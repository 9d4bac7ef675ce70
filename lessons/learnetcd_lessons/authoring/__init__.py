"""Tools for the author of a chapter: a template, a linter, and what a release generates.

Modules, in reading order: `lint`, `house_rules`, `cheats`, `skeleton`, `record_stubs`,
`reading_aids`.
"""
