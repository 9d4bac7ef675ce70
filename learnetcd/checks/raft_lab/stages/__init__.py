"""The four stages of `raft.py`. Every test checks all safety properties throughout.

Modules, in reading order: `lab_test`, `late_replies`, `elections`, `replication`, `persistence`,
`snapshots`.
"""

from learnetcd.checks.raft_lab.stages import elections, persistence, replication, snapshots

STAGES = {
    "elections": elections.STAGE.tests,
    "replication": replication.STAGE.tests,
    "persistence": persistence.STAGE.tests,
    "snapshots": snapshots.STAGE.tests,
}
