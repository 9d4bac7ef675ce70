"""Which of the calls in a step Code shows, and how.

Modules, in reading order: `code`, `noted_code`, `outline`, `differences`; and for a whole member,
`tree` and `v3`.
"""
