"""The methods that `Session` inherits, one module for each job.

Modules, in reading order: `state`, `navigation`, `actions`, `requests`, `queries`.
"""
