"""Any run as the book's sequence diagram, for the player's Diagram tab, `draw` and exports.

A scene has an author, who chooses its steps. For any other run, `editing` chooses the beats that
keep their captions, and `folding` the arrows and notes. Both decide by the run's occurrences.

Modules, in reading order: `excerpt`, `editing`, `folding`, `bands`, `wording`, `drawing`.
"""
