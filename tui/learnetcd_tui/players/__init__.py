"""What is shown when. A player moves through a run, and gives the painters a `StageState`.

Modules, in reading order: `player`, `flight`, `race`, `play_state` (for any run); `run_player`,
`tiny_player`, `tiny_tour` (for films and the tiny edition); `session_player`, `session_race`,
`hints`, `tour` (for the full edition); `data_files`.
"""
