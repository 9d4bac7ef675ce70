"""Any run as the book's sequence diagram, for the player's Diagram tab, `draw` and exports.

A scene has an author, who chooses its steps. For any other run, `repetition` chooses the beats that
are only counted, `editing` those that keep their captions, and `folding` the arrows and notes. All
decide by the run's occurrences.

Modules, in reading order: `draft`, `skimming`, `captions`, `replay`, `repetition`, `summary`,
`excerpt`, `editing`, `folding`, `series`, `departures`, `bands`, `wording`, `state`, `drawing`.
"""
