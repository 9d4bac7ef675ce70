"""Steps the tiny edition or a student's copy, and checks an edit of it.

The unchanged `server.py`, `member.py`, `raft.py`, `store.py` and `wal.py` run under trio, in a
thread, on a mock clock. Only the sockets and the disk are simulated. A run is the list of its
commands, so going back and acting differently replays them.

Running the code:

    loading/     reads a folder, and executes it in private modules
    system/      a member's operating system: its disk, threads and clock
    outside/     what still reaches the real machine: output, logging and a debugger
    simulation/  the machines, the network and the clients

Describing a step:

    beats/       takes the steps of one command, and records their pictures
    frames/      draws members, messages and a v3 store, also for the Raft lab
    captions/    says what has happened, and why
    code_view/   chooses the calls that Code shows
    excerpts/    abridges a call and adds notes, also for the full edition
    inside/      the picture of a request within one member
    events/      what a hook receives

Using a run:

    runs/        moves through a run, rewinds it and saves it
    api/         `learnetcd.TinyCluster`
    edits/       plays a run again after a file has been saved
    scenarios/   the runs of `check tiny`, and the search for one that an edit breaks
    films/       fixed runs for the course
    v3/          what stepping `tiny/v3/` adds to all of these
    keys/        what stepping directories, in-order keys and TTLs adds
    members/     what stepping a change of members, or a restore, adds
    uses/        what stepping the programs of a lock, a queue and five other uses adds
    kubectl/     a recording of Kubernetes, replayed on the v3 store
"""
