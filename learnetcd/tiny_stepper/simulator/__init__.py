"""The simulated world: machines that run the members, a network, clients and a clock.

Each folder imports only those above it:

    system/    a member's operating system: its disk, threads and clock
    outside/   what still reaches the real machine: logging and a debugger
    loading/   reads a folder, finds its edits, and executes it in private modules

Modules, in reading order: `state`, `rosters`, `read_rounds`, `recovery`, `activity`, `machine`,
`inbox`, `senders`, `tasks`, `client`; the other clients, `v3_client`, `etcdctl` and `operations`;
`safety`, `faults`, `freezer`, `world`; and its thread, `instrument` and `host`.
"""
