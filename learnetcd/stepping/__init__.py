"""The machinery that runs a cluster one step at a time, and rewinds it.

Programs use the first two packages.

    cluster/       `learnetcd.Cluster`, and the hooks (`hooks.py`) that `cluster.on` registers
    tiny_cluster/  `learnetcd.TinyCluster` and its hooks (`api/hooks.py`), for the tiny edition
    tiny_frames/   the tiny edition's members and messages, as a view receives them
    kubectl/       a recording of Kubernetes, replayed on the tiny edition's store
    simulator/     the full edition on a virtual network, disks and clock; the scenes
    session/       a run that a user steps, rewinds and asks questions about
    stage/         a session as a sequence of pictures with captions, for `views/` to draw
    code_view/     finds the lines of the full edition that ran in a step
    repeat/        repeats a step in the tiny edition, to show that code instead
    labels/        the full edition's requests and entries, as a picture names them
    prompt/        `etcdctl` and a small shell on a simulated cluster
    playground/    a simulated cluster under a steady load

Modules, in reading order: `cuts` (partitions as text), `saved_runs`.
"""
