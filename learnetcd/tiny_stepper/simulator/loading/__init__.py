"""From a folder to running code. A student's mistake in it never stops the simulator.

Modules, in reading order: `imports`, `changes`, `folds`, `recording` (real members' requests),
`given_logs`, `sources`, `edit`, `modules`, `guard`.
"""
