"""Steps: what happened in a run of the full edition, and which steps belong to one cause.

Modules, in reading order: `step`, `spans`, `memory`, `journeys`, `reports`.
"""
