"""The caption and the reason of each step.

The sentences that the full edition has too are in `learnetcd.view_model.wording`.

Modules, in reading order: `words`, `changes`, `statements`, `arrivals`, `inputs`, `clients`,
`faults`, `steps`, `reasons`, `turns`; and for a whole member, `tree`, `membership`, `responses`,
`questions`, `v3`, `output`.
"""
