"""Fixed runs of the tiny edition, which the course shows.

Modules, in reading order: `failover`, `walk`.
"""
