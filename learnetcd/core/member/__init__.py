"""One cluster member, modeled as a function from an input to a list of effects.

A member holds a Raft core, a store and the pending client requests. It has no threads, sockets,
files or clock. Those belong to a *driver*, either the simulator or the real server, which reports
events as inputs and performs the resulting effects. A driver is little more than a `match`:

    for effect in member.step(input):
        match effect:
            case WriteWal(): ...          append to the write-ahead log
            case SyncWal(): ...           make it durable, then step(WalSynced)
            case SaveSnapshot(): ...      save a snapshot, then step(SnapshotSaved)
            case SendMessage(): ...       send it; it may be lost
            case Apply(): ...             step(ApplyDue), whenever you like
            case Reply(): ...             respond to a client
            case NotifyWatcher(): ...     notify a watcher of an event
            case NotifyV3Watcher(): ...   the same, for the v3 store
            case LearnToken(): ...        accept this token in place of a password
            case ForgetTokens(): ...      stop accepting these tokens

The power may fail between any two effects or inputs. Whenever it does, the member recovers from the
contents of its disk.

**The v3 API** has its own store within the member, but shares the log. Its requests and responses
are etcd's own messages:

    RequestSubmitted(at, 7, V3Request(PutRequest(b"a", b"1")))
    Reply(7, V3MemberResponse(DONE, response=PutResponse(header)))  the header is complete
    Reply(7, V3MemberResponse(REFUSED, refused=RpcError(status)))   the status is for the client
    Reply(7, MemberResponse(UNKNOWN, error=...))                    `Unavailable`; see `error.cause`

*Watch.* Each watcher is a separate request with its own ID. The driver knows which stream it
belongs to, and adds the `watch_id` to each response.

    V3Request(WatchCreateRequest(...))    Reply(WAITING, `created`), then NotifyV3Watcher ...
    V3Request(WatchProgressRequest())     Reply(DONE, WatchResponse), after all earlier events
    RequestCancelled                      no response

*Leases.* Only the leader knows how long a lease has left. Other members reject
LeaseKeepAliveRequest and LeaseTimeToLiveRequest with NOT_LEADER. The driver then forwards the
request to the leader's driver, retrying after a delay if there is no leader.

*Users.* The driver identifies a client by its token or certificate and records the result in
`V3Request.caller`. It also hashes new passwords and verifies existing ones.

*The database.* `SaveSnapshot.snapshot.v3` is a fork of the store, or None if the store has never
been written to. Before the snapshot is considered saved, the driver commits
`buckets.changes(snapshot.v3, since=saved)` and keeps the fork as `saved`. A member starts from the
result of `buckets.load`, passed in `StoredState.snapshot.v3`, which may be ahead of the snapshot.
`DatabaseMeasured` reports the file's size, for the quota.

*Large requests.* `Config.step_work` limits the compaction and watcher work done in one step
(`v3_backlog`). A driver may execute a large entry in advance (`v3_execution`).

To inspect the store, for example to hash its keys, use `member.v3.store`.

Read `member` for the function itself, `clients` for request handling, and `proposals` and `apply`
for how requests enter and leave the log.

Modules, in reading order: `namespace`, `request`, `command`, `inputs`, `effects`, `execution`,
`cluster`, `version`, `watches`, `clients`, `proposals`, `persistence`, `disk_wait`, `snapshots`,
`expiry`; for the v3 API `v3`, `leases` and the package `api_v3`; then `apply`, `member`,
`bootstrap`, `standalone`, `identity`.
"""
