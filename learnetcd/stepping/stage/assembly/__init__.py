"""Divides a run into beats, and puts the frames, the caption and the animation of each together.

Modules, in reading order: `parts`, `outline`, `background`, `passage`, `building`, `observations`,
`hops`, `waypoints`, `code`, `kept_caption`, `titles`, `attached`.
"""
