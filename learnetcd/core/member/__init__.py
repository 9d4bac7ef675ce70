"""One member of a cluster, as one function: an input goes in, effects come out.

A member holds a Raft core, a store and the clients that wait for an answer. It has no thread, no
socket, no file and no clock. A *driver* has those: the simulator, or the real server. It reports
what happened as an input, and carries out the effects. So a driver is little more than a `match`:

    for effect in member.step(input):
        match effect:
            case WriteWal(): ...        append to the log on disk
            case SyncWal(): ...         make it durable, then step(WalSynced)
            case SaveSnapshot(): ...    keep a snapshot, then step(SnapshotSaved)
            case SendMessage(): ...     send it; it may be lost
            case Apply(): ...           step(ApplyDue), when you like
            case Reply(): ...           a client has its answer
            case NotifyWatcher(): ...   a watching client is told of an event
            case NotifyV3Watcher(): ... the same, for keys of the v3 store
            case LearnToken(): ...      clients may show this token instead of a password
            case ForgetTokens(): ...    ... and these no more

The power may fail between any two effects, and between any two inputs. From each of these moments a
member recovers with what its disk holds.

**The v3 interface** has a store of its own in the member, and shares the log. Its requests are the
messages of etcd, and so are the answers:

    RequestSubmitted(at, 7, V3Request(PutRequest(b"a", b"1")))
    Reply(7, V3Answer(DONE, response=PutResponse(header)))         the header is complete
    Reply(7, V3Answer(REFUSED, refused=Refused(status)))           the status is for the client
    Reply(7, Answer(UNKNOWN, error=...))                           `Unavailable`, with `error.cause`

    *Watch.* Each watcher is a request with an id of its own. The driver knows its stream and adds
    the `watch_id` to what comes back.
        V3Request(WatchCreateRequest(...))    Reply(WAITING, `created`), then NotifyV3Watcher ...
        V3Request(WatchProgressRequest())     Reply(DONE, WatchResponse), behind all earlier events
        RequestCancelled                      no answer

    *Leases.* Only the leader knows how long they live. Another member refuses LeaseKeepAliveRequest
    and LeaseTimeToLiveRequest with NOT_LEADER. Its driver then asks the leader, which gets the same
    request from its own driver, and again after a while if there is none.

    *Users.* The driver knows who a client is, by its token or its certificate, and says so in
    `V3Request.caller`. It makes the hashes of new passwords, and checks the old ones.

    *The database.* `SaveSnapshot.snapshot.v3` is a fork of the store; None if nothing was ever
    written there. Before the snapshot counts, the driver commits
    `buckets.changes(snapshot.v3, since=saved)`, and keeps the fork as `saved`. A member starts with
    what `buckets.load` gives, in `Stored.snapshot.v3`; that may be further than the snapshot.
    `DatabaseMeasured` tells it the size of the file, for the quota.

    *Large requests.* `Config.step_work` bounds what one step does for compaction and watchers
    (`v3_backlog`). A driver may execute a large entry in advance (`v3_execution`).

To look at: `member.v3.store`, such as for a hash of the keys.

Read `member` for the function itself, `clients` for what is done with a request, `proposing` and
`apply` for the way into the log and out of it.

Pages, in reading order: `namespace`, `request`, `command`, `inputs`, `effects`, `execution`,
`cluster`, `version`, `watching`, `clients`, `proposing`, `saving`, `snapshots`, `expiry`; for the
v3 interface `v3_words`, `v3_request`, `v3`, `v3_execution`, `v3_clients`, `v3_watching`, `leases`,
`v3_backlog`, `v3_apply`; then `apply`, `member`, `bootstrap`,
`standalone`, `identity`.
"""
