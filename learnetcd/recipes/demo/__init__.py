"""`learnetcd demo`: run the recipes and their naive versions on a real cluster, with faults.

    learnetcd demo lock --naive --fault paused

    Alice | holds the lock, with token 12
    Alice | is paused, without knowing it
    Bob   | holds the lock, with token 15
    Bob   | writes to the storage with token 15
    Alice | resumes, unaware of the pause
    Alice | writes with the old token 12, and overwrites Bob's newer data
    BROKEN: each program gets the lock, and none overwrites a later holder's data.
    Accepted writes: Bob (token 15), then Alice (token 12).

A demo runs several programs, each with its own connection to the cluster. Three of the faults
affect a program, and the fourth kills the cluster's leader. They break these naive versions:

    killed    discovery, balance, queue
    paused    all except queue
    cut       all except lock and queue
    leader    none, but pubsub and coordinate fail even without a fault

`learnetcd tui --scenario lock` and the lessons step the same demos, in simulated time.

Modules, in reading order: `reports` (what the programs do), `demo_runner` (programs and faults),
`demos` (the seven demos and their verdicts), `command` (the command), `access` (the API that the
programs use), `link` (faults on real connections), `external_cluster` (a demo on the user's own
cluster), `simulated_demo` (a demo on a simulated cluster).
"""
