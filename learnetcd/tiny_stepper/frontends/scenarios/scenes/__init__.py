"""The scenes of the course and of the lectures, in a module for each subject.

Each caption comes with the facts that make it true. Another correct design may make one untrue, so
no copy must pass a scene. `catalog.scenes` finds all of them.

Modules, in reading order: `steps`, `clients`, `architecture`, `elections`, `quorums`,
`replication`, `retries`, `disks`, `repair`, `safety`, `reads`, `transactions`, `watches`,
`snapshots`, `leases`, `lecture`.
"""
