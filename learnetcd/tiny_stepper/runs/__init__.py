"""A run: the user's commands and the moment after each, as a view moves through them.

    prompt/   turns what the user types into commands
    edits/    plays a run again after a file has been saved

Modules, in reading order: `run`, `rounds`, `request_rounds`, `long_beats`, `pictures`,
`round_beats`, `rewind`, `lazy_run`, `obstacles`, `replay`, `saved_run`, `old_runs`.
"""
