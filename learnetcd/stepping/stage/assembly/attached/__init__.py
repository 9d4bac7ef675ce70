"""The stage of attached servers, whose beats come from their reports and not from a simulation.

Modules, in reading order: `occurrences`, `grouping`, `run`.
"""
