"""The debrief of an incident, which judges a repair by running variations of it.

Modules, in reading order: `trials`, `mistakes`, `judge`.
"""
