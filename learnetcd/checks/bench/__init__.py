"""`learnetcd bench`: what readable code costs on this machine.

    learnetcd bench         the core and the simulator: events per second, memory, time travel
    learnetcd bench check   the model checker and the swarm: transitions and events per second
    learnetcd bench class   a lecture: how soon 500 students see a step
    learnetcd bench http    a real server and a real etcd: requests per second, watchers, start
    learnetcd bench stalls  how long one large request blocks a member, compared with etcd
    learnetcd bench site    the web pages: how soon a student sees a cluster, and breaks it

Ratios are listed first, because they are roughly the same on every machine. Any figure that misses
its goal is flagged.

Modules, in reading order: `figure`, `core`, `checks`, `load`, `grpc_load`, `servers`, `http`,
`watchers`, `proxy`, `lock`, `v3_keys`, `versions`, `failover`, `cluster`, `stalls`, `students`,
`site`, `hooks`, `drawing`, `tiny`.
"""
