"""`learnetcd demo`: the recipes and their naive forms under faults, on a cluster of real processes.

    learnetcd demo lock --naive --fault paused

    a       | has the lock, fence 12
    a       | is paused, in the middle of its work
    b       | has the lock, fence 15
    b       | writes
    a       | goes on
    a       | writes
    BROKEN: each program has its turn, and no program writes after a later holder.
    b (fence 15), then a (fence 12).

A demo runs a few programs, each with a connection of its own to the cluster. Three of the faults
hit a program; the fourth kills the cluster's leader.

The tests and the lessons run the same demos on a simulated cluster, in simulated time.

Pages, in reading order: `access` (the API that the programs use), `demo_runner` (programs and
faults), `plays` (the seven demos and their verdicts), `command` (the command), `guest` (a demo
at a cluster that is not ours), `rehearsal` (a demo on a simulated cluster), `simulated_cluster`,
`simulated_gateway`.
"""
