"""Lessons in Jupyter: the generated notebooks, and the calls in their cells.

Modules, in reading order: `rule_comparison`, `cells`, `cards`, `host_form`, `notebook`, `lab`.
"""
