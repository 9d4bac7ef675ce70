"""The playground: a cluster with sliders, and what a steady load of writes would experience on it.

    session = open_cluster()
    session = move_slider(session, "fsync_ms", 200)
    world = session.history.timeline.world
    result = run_load_test(world)                # result.median_ms: 211
    explain(world, result)                       # "Each commit waits for an fsync ..."

Modules, in reading order: `sliders`, `load_test`, `explanation`, `graph`.
"""
