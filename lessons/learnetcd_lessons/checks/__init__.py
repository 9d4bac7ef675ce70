"""Checks: the kinds of exercises, and how an attempt at each is run.

Modules, in reading order: `beliefs`, `exercise`, `run`, `goals`, `verdict`, `server_commands`,
`servers`, `clients`, `own_member`, `own_server`, `configurations`, `cluster_formation`.
"""
