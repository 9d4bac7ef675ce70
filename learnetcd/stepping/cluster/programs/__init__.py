"""trio programs on a simulated cluster: `Cluster.run_program` and `Cluster.client`.

    the program's tasks  ->  v3.Client  ->  transport  ->  decisions, like any other client's
            ^                                                   |
            +---- `Program` runs the cluster while all wait ----+

Modules, in reading order: `program` (the shared clock), `client`, `transport`, `call`, `links`
(cutting a client off).
"""
