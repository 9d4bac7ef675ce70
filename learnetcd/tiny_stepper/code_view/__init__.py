"""Which of the calls in a step Code shows, and how.

Modules, in reading order: `code`, `noted_code`, `outline`, `differences`.
"""
