"""`learnetcd demo`: run the recipes and their naive versions on a real cluster, with faults.

    learnetcd demo lock --naive --fault paused

    a       | acquires the lock with fencing token 12
    a       | is paused in the middle of its work
    b       | acquires the lock with fencing token 15
    b       | writes
    a       | resumes
    a       | writes
    BROKEN: each program gets its turn, and none writes after a later lock holder.
    b (token 15), then a (token 12).

A demo runs several programs, each with its own connection to the cluster. Three of the faults
affect a program, and the fourth kills the cluster's leader. They break these naive versions:

    killed    discovery, balance, queue
    paused    all except queue
    cut       all except lock and queue
    leader    pubsub, which like coordinate fails even without a fault

The tests and the lessons run the same demos on a simulated cluster, in simulated time.

Modules, in reading order: `access` (the API that the programs use), `demo_runner` (programs and
faults), `demos` (the seven demos and their verdicts), `command` (the command), `link` (faults on
real connections), `external_cluster` (a demo on the user's own cluster), `simulated_demo` (a demo
on a simulated cluster).
"""
