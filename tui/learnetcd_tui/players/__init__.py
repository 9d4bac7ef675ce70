"""What is shown when. A player moves through a run, and gives the painters a `StageState`.

Modules, in reading order: `player`, `flight`, `race`, `play_state`, `tour` (for any run);
`run_player`, `tiny_controller`, `tiny_player` (for films and the tiny edition); `session_player`,
`session_race`, `hints` (for the full edition); `data_files`.
"""
