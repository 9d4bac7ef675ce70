"""Steps the tiny edition or a student's copy, and checks an edit of it.

The unchanged tiny edition runs under trio, in a thread, on a mock clock. Only the sockets and the
disk are simulated. A run is the list of its commands, so going back and acting differently replays
them.

Each group imports only itself and those above it. Whatever concerns only v3, the tree or a change
of members is in `v3/`, `keys/` or `members/`, whose modules are listed with the group they extend.
The exception is the picture of a store, because the course and the Raft lab draw it without a run.

Drawing:

    frames/                members, messages and a v3 store
    excerpts/              abridges a call and adds notes, also for the full edition

Running the code:

    loading/               reads a folder, finds its edits, and executes it in private modules
    system/                a member's operating system: its disk, threads and clock
    outside/               what still reaches the real machine: output, logging and a debugger
    simulation/            the machines, the network and the clients
    v3/client.py           a client of v3
    v3/recording.py        the requests of real members, to send again
    keys/etcdctl.py        a client of the tree
    members/operations.py  an operator

Describing a step:

    beats/                 takes the steps of one command, and records their pictures
    captions/              says what has happened, and why
    code_view/             chooses the calls that Code shows
    inside/                the picture of a request within one member
    events/                what a hook receives
    v3/                    the words, code and prompt for `tiny/v3/`
    keys/                  those for directories, in-order keys and TTLs
    members/               those for a change of members, and a restore

Moving through a run:

    runs/                  steps, rewinds and saves it
    edits/                 plays it again after a file has been saved
    v3/request_rounds.py   makes each request one press

Using a run:

    api/                   `learnetcd.TinyCluster`
    scenarios/             the runs of `check tiny`, and the search for one that an edit breaks
    v3/stories/            those for v3
    keys/stories.py        those for the tree
    members/stories.py     those for a change of members
    films/                 fixed runs for the course
    uses/                  the programs of a lock, a queue and five other uses
    kubectl/               recordings of Kubernetes, replayed on the v3 store
"""
