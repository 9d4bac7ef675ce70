"""Runs the full edition one step at a time, and rewinds it. Scenes and lectures run on this.

    cluster/     `learnetcd.Cluster` and `LiveCluster`
    simulator/   the members on a virtual network, disks and clock; the scenes
    session/     a run that a user steps, rewinds and asks questions about
    stage/       a session as a sequence of pictures with captions, for `views/` to draw
    code_view/   finds the lines that ran in a step
    tiny_code/   repeats a step in the tiny edition, to show that code instead
    labels/      requests and entries, as a picture names them
    prompt/      `etcdctl` and a small shell on a simulated cluster
    playground/  a simulated cluster under a steady load

`tiny_stepper/` does the same for the tiny edition.
"""
