"""The simulated world: machines that run the members, a network, clients and a clock.

Each folder imports only those above it:

    system/    a member's operating system: its disk, threads and clock
    outside/   what still reaches the real machine: logging and a debugger
    loading/   reads a folder, finds its edits, and executes it in private modules
    etcdctl/   runs the project's etcdctl as one of the clients

Modules, in reading order: `state`, `rosters`, `read_rounds`, `recovery`, `activity`, `machine`,
`inbox`, `senders`, `tasks`, `client`; `v3_client`, `backups` and `jobs`;
`safety`, `faults`, `world`; and what runs it: `instrument`, `service`, `host`.
"""
