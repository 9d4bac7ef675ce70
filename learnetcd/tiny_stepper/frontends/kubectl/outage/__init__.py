"""kubectl while etcd is in trouble: `learnetcd tui --scenario kubectl-outage`.

Modules, in reading order: `story` (which `learnetcd kubernetes --tiny` tells too), `reasons`,
`picture`, `waiting` (the line at which a request waits), `run` and `raft`.
"""
