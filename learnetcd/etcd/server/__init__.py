"""A real member on this machine: the sockets, files and clocks around the pure `Member`.

The core never touches a clock, a socket or a file; this package does that on its behalf. Like the
simulator, it is a driver that feeds inputs to a `Member`. Here, however, the timers are real,
messages arrive over sockets, and writes go to files that must be synced.

| package | contents |
|---|---|
| `options` | flags, environment variables and configuration files |
| `http` | the HTTP/1.1 server |
| `v3` | gRPC, its JSON gateway and the v3 services |
| `transport` | connections between members |
| `secure` | TLS settings, certificates and passwords |
| `bootstrap` | discovery and the first start |
| `observe` | recordings, traces and process metrics |
| `v2proxy` | the v2 proxy |
| `local` | a cluster of processes on this machine |
| `stepped` | real members that the user steps |

Modules, in reading order: `clock`, `pacing`, `server_log`, `failures`, `later_releases`,
`data_directory`, `waiting_client`, `group_commit`, `applier`, `database`, `tokens`, `purging`,
`gates`, `effect_queue`, `member_driver`, `notify`, `ports`, `assembly`, `shutdown`, `server`.
"""
