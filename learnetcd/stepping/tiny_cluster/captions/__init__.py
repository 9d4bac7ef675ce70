"""The caption and the reason of each step.

Modules, in reading order: `words`, `changes`, `arrivals`, `inputs`, `clients`, `steps`, `turns`.
"""
