"""Verification: random runs, model checking, crash points, mutants, and real processes with faults.

`docs/verification.md` says what each method proves, and how to read a finding. The subpackage
`fault_injection` runs real servers.

| package | contents |
|---|---|
| `random_runs` | seeded simulations with random faults |
| `model` | the model checker |
| `crash_points` | power failures at every file system call |
| `mutation` | planted bugs that the checks must find |
| `jobs` | the processes that run all of these |
| `fault_injection` | real servers, killed and partitioned |
| `tiny` | seeded faults on the tiny edition |

Modules, in reading order: `jepsen_history`, `shrinking`.
"""
