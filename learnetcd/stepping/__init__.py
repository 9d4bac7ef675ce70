"""The machinery that runs a cluster one step at a time, and rewinds it.

Programs use the first two packages.

    cluster/       `learnetcd.Cluster`, and the hooks (`hooks.py`) that `cluster.on` registers
    tiny_cluster/  `learnetcd.TinyCluster` and its hooks (`api/hooks.py`), for the tiny edition
    simulator/     the full edition on a virtual network, disks and clock; the scenes
    session/       a run that a user steps, rewinds and asks questions about
    stage/         a run as a sequence of pictures with captions, for `views/` to draw
    code_view/     records which lines ran in a step
    repeat/        repeats a step in the tiny edition, to show that code instead
    labels/        shortens keys and values to fit a picture
    prompt/        `etcdctl` and a small shell on a simulated cluster
    playground/    a simulated cluster under a steady load
"""
