"""The stage in the terminal: one picture, one caption and a few keys.

A *beat* is one step of the story, with one caption. The beats come from `learnetcd.stage`, and
this package only draws and animates them.

Modules, in reading order: `state`, `grid`, `geometry`, `members`, `partition`, `network`, `logs`,
`log_grid`, `board_layout`, `board_arrows`, `board`, `code`, `screen` (drawing);
`tour`, `hints`, `key_defaults`, `player`, `keys` (behavior);
`data_files` (the stage for a real member's files);
`film` (a run without a session);
`console` (the etcdctl prompt), `file_editor`, `on_call` (an incident).
"""
