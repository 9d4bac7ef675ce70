"""What `run_program` and `client` have in common in both editions.

Modules, in reading order: `program` (the shared clock), `transport` (a client's network),
`processes` (a client's tasks).
"""
