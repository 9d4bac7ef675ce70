"""What the screen shows of a run. Each part is a function from a `StageState` to lines.

Nothing here imports Textual, so a screencast and the tests draw the same lines without it. Nor does
it import an engine: all that it knows of a run comes from `learnetcd.view_model`.

Modules, in reading order: `state`, `timing` (what is shown); `grid`, `picture`, `diagram`, `panel`,
`panel_layout`, `panels`, `timers`, `meters`, `tiles`, `logs`, `stores`, `log_grid`, `board_styles`,
`member_map`, `board`, `board_layout`, `board_arrows` (the pictures); `title`, `caption`,
`timeline`, `keys` (the text around them).
"""
