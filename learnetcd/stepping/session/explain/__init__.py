"""Explanations: why a member has its role, why an entry is committed, what led to a step.

Modules, in reading order: `subjects`, `past`, `why`, `commits`, `votes`, `v3_causes`, `waits`,
`causes`, `messages`, `origins`.
"""
