"""The data directory: a member's log and snapshots, in etcd's file formats.

    DATA/member/
      wal/   0000000000000000-0000000000000000.wal     the write-ahead log (WAL), in segments:
             0000000000000001-000000000000002f.wal     entries, terms and votes, in order
      snap/  0000000000000002-000000000000002c.snap    the state machine at entry 0x2c = 44
             db                                        the v3 store, which lags the log slightly

At startup, a member loads the newest snapshot and replays the log from that point:

    snapshot 44   +   entries 45, 46, 47 ...   +   the last term, vote and commit index

Everything else in this package follows from two rules:

- *Sync before responding.* Votes and acknowledgments must survive a power failure. Records that
  were written but not synced may be lost, partially and in any order.
- *Trust only complete records.* Recovery must distinguish a torn write, which a crash interrupted,
  from a record that was corrupted later. A torn write is discarded. Corruption prevents the member
  from starting, because it would otherwise vote and acknowledge entries based on an incorrect log.

The format is that of etcd 3.4, so etcd can open our directories and we can open etcd's. Only
`real_files` accesses a real disk; the other modules work with any implementation of `Files`.

Modules, in reading order: `errors`, `files`, `directory`; `record`, `window`, `scan`, `tail`
(reading the log); `mapping`, `replay`, `snapshots`, `bolt` (the database), `backend` (the v3 store
in that database), `versions`, `v3_recovery`, `markers`, `recovery` (rebuilding the state); `wal`,
`purge`, `installation`, `storage` (writing); `memory_files`, `real_files`.
"""
