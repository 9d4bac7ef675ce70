"""Verification: random runs, model checking, crash points, mutants, and real processes with faults.

`docs/verification.md` says what each method proves, and how to read a finding. The subpackages
`fault_injection` and `bench` run real servers.

Pages, in reading order: `mutant`, `raft_mutants`, `disk_mutants`, `store_mutants`,
`server_mutants`, `access_mutants`, `v3_mutants`, `mutants` (95 classic bugs), `patching` (how one
gets into a program); `swarm_plans`, `v3_requests`, `random_scheduler`, `verdict`, `events`, `swarm`
(random runs); `disk_model`, `disk_workloads`, `crashes` (crash points); `start_states`, `moves`,
`state_key`, `model_checker`, `shrinking`, `findings` (model checking); `searches`, `seeds`,
`child`, `pool`, `workers`, `runner`, `progress_line` (the processes that run all this).
"""
