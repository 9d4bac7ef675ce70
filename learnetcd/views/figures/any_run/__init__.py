"""Any run as the book's sequence diagram, for the player's Diagram tab, `draw` and exports.

    a run ──excerpt──▶ drafts ──passes──▶ bands ──drawing──▶ a sheet

A scene has an author, who chooses what to show. For any other run, `passes` makes those choices.
They start from a *draft* of each beat, because most beats of a long run are never drawn.

Modules, in reading order: `draft`, `excerpt`, `replay`, `skimming`, `captions` (reading the run);
the package `passes`; `drawing`, `wording`, `state` (filling the sheet).
"""
