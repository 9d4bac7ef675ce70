"""Checks: the kinds of exercises, and how an attempt at each is run.

Modules, in reading order: `beliefs`, `exercise`, `run`, `typed_commands`, `goals`, `fairness`,
`verdict`, `shell_text`, `server_commands`, `server_state`,
`servers`, `etcd_client`, `connection`, `clients_v2`, `client_programs`, `clients`,
`kubernetes`, `fault_seeds`, `own_member`, `own_server`, `configurations`, `cluster_formation`,
`breakpoints`, `lab`, `store_lab`, `raft_calls`, `candidate_calls`, `leader_calls`.
"""
