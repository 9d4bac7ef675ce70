"""The animation of a beat: which messages fly when, and the states between them.

Modules, in reading order: `journeys`, `hops`, `waypoints`, `race`; and for the tiny edition,
`journal` and `partial_beat`.
"""
