"""etcd's files, peer protocol and HTTP interface, as data types and functions.

With these, a member of `learnetcd.core` works with real etcds: they can share a cluster, open each
other's data directories and serve the same clients.

| folder | contents |
|---|---|
| `disk/` | the data directory: write-ahead log (`wal.py`), snapshots, recovery (`recovery.py`) |
| `peer/` | the messages between members: streams, snapshots, the checks of each request |
| `api/` | the responses to clients: `/v2/keys` (`keys.py`), `/v2/members`, `/health` ... |
| `v3/` | the v3 API: gRPC, and its gateway in JSON |

No module opens a socket: `learnetcd.server` moves the bytes. Only one writes to a real disk:
`disk/real_files.py`.
"""
