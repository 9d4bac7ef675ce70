"""What people do with runs.

Each folder imports only those above it:

    api/         `learnetcd.TinyCluster`
    scenarios/   the runs of `check tiny`, and the search for one that an edit breaks
    films/       fixed runs for the course
    uses/        the programs of a lock, a queue and five other uses
    kubectl/     recordings of Kubernetes, replayed on the v3 store
"""
