"""Which code a view shows for a step. `learnetcd.view_model.code` records it.

Modules, in reading order: `replay` (the full edition's code for an event), `conditions` (a rule's
condition as one line), `rerun` (a request to repeat in the tiny edition).
"""
