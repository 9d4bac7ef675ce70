"""Random runs: seeded simulations with random requests and faults.

Modules, in reading order: `swarm_plans`, `v3_requests`, `random_scheduler`, `verdict`, `swarm`.
"""
