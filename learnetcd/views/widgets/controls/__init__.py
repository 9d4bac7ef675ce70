"""What the player shares with the TUI besides the run: the tabs, the lists and the keys.

Modules, in reading order: `diagram`, `pane`, `picker`, `keyboard`, `undo`, `run_clicks`,
`run_keyboard`.
"""
