"""`learnetcd demo`: run the recipes and their naive versions on a real cluster, with faults.

    learnetcd demo lock --naive --fault paused

    Alice | holds the lock: token 12
    Alice | is paused
    Bob   | holds the lock: token 15
    Bob   | calls Storage.write('Bob', 15)
    Alice | resumes, unaware of the pause
    Alice | calls Storage.write('Alice', 12)
    BROKEN: nobody overwrites a later holder's data. Accepted tokens: 15, then 12.

A demo runs several programs, each with its own connection to the cluster. Three of the faults
affect a program, and the fourth kills the cluster's leader. They break these naive versions:

    killed    discovery, balance, queue
    paused    all except queue
    cut       all except lock and queue
    leader    pubsub, which like coordinate fails even without a fault

`learnetcd tui --scenario lock` and the lessons step the same demos, in simulated time.

Modules, in reading order: `demos` (the file and the fault of each), `site` (what the runner needs),
`command` (the command), `access` (the API that the
programs use), `link` (faults on real connections), `external_cluster` (a demo on the user's own
cluster), `simulated_demo` (a demo on a simulated cluster).
"""
