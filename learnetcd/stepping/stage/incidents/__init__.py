"""Incidents: whether a repair has worked, and what it has cost.

Modules, in reading order: `goals`, `review`, `incident`, `debrief`, `film`.
"""
