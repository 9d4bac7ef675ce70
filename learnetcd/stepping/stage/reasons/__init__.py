"""Reasons: the answer to "why?" for each thing that a caption can report.

The code that writes a caption also chooses its reason, so the two are about the same cause.

Modules, in reading order: `reason`, `safety`, `elections`, `replication`, `faults`, `disks`,
`restarts`, `snapshots`, `membership`, `leases`, `store`, `requests`, `routine`, `needs`.
"""
