"""The stage in the terminal: one picture, one caption and a few keys.

The beats come from `learnetcd.session.stage`. This package only draws and animates them.

Modules, in reading order: `state`, `grid`, `geometry`, `members`, `network`, `logs`, `screen`
(drawing); `tour`, `player`, `keys` (behavior).
"""
