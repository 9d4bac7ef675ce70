"""Random runs: seeded simulations with random requests and faults.

Modules, in reading order: `swarm_plans`, `v3_requests`, `reboots`, `installations`,
`random_scheduler`, `monitor`, `watchers`, `verdict`, `swarm`.
"""
