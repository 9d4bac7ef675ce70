"""A system of clients (`learnetcd.recipes.system`) on the tiny edition: a user's, or a shipped use.

Modules, in reading order: `simulation` (one run), `events` (its words), `search` (for the faults
that break it), `check` (the search's report); `steps` (a run as the views show it), `captions`,
`timeline` (the picture), `code`, `run` (moving, and adding faults), `saved_use`, `saved_client`.
"""
