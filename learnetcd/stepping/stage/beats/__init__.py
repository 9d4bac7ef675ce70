"""Beats: dividing a run, and putting the frames, the caption and the animation of each together.

Modules, in reading order: `outline`, `passage`, `building`, `observations`, `hops`, `waypoints`,
`race`, `partial_beat`, `code`, `kept_caption`, `titles`, `tiny`, `attached`.
"""
