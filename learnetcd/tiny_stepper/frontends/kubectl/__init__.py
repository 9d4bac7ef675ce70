r"""What kubectl does to etcd, line by line: `learnetcd tui --scenario kubectl`.

    recording = read_recording()                              the bundled one
    print(*tell(recording), sep="\n")                         the story
    print(find_difference(recording, Implementation(Store)))  the first wrong response, and why

The requests are those of a real control plane. They go straight to a store and its watchers, so
none of this needs Kubernetes, Raft or trio.

Modules, in reading order: `recording`, `validation`, `implementation` (a copy's edits),
`replay`, `causes`, `story`, `reasons`, `vocabulary`, `comparison`; for the TUI,
`picture`, `calls`, `run`, `excerpt` and `fate`.
`outage` tells of the `incidents` in a recording, and `live` makes recordings.
"""
