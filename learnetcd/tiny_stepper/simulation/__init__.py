"""The simulated world: machines that run the members, a network, clients and a clock.

Modules, in reading order: `state`, `rosters`, `read_rounds`, `recovery`, `activity`, `machine`,
`inbox`, `tasks`, `client`, `safety`, `world`; and its thread, `instrument` and `host`.
"""
