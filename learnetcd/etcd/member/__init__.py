"""One cluster member, modeled as a function from an input to a list of effects.

A member holds a Raft core, a store and the pending client requests. It has no threads, sockets,
files or clock. Those belong to a *driver*, either the simulator or the real server, which reports
events as inputs and performs the resulting effects. `effects` lists what a driver must do.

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

*Users.* The driver identifies a client by its token or certificate and records the result in
`V3Request.caller`. It also hashes new passwords and verifies existing ones.

*The database.* `SaveSnapshot.snapshot.v3` is a fork of the store, or None if the store has never
been written to. Before the snapshot is considered saved, the driver commits
`buckets.changes(snapshot.v3, since=saved)` and keeps the fork as `saved`. A member starts from the
result of `buckets.load`, passed in `StoredState.snapshot.v3`, which may be ahead of the snapshot.
`DatabaseMeasured` reports the file's size, for the quota. `BackendLocked` holds up reads.

To inspect the store, for example to hash its keys, use `member.v3.store`.

Modules, in reading order: `namespace`, `request`, `command`, `inputs`, `effects`, `member`,
`clients`, `proposals`, `persistence`, `disk_wait`, `apply`, `execution`, `cluster`, `version`,
`watches`, `snapshots`, `recovery`, `expiry`; for the v3 API `v3`, `leases` and the package
`api_v3`; then `bootstrap`, `standalone`, `identity`.
"""
