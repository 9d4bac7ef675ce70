"""The v3 API on a real server: gRPC and JSON come in, and the member is asked.

    etcdctl put a 1                      gRPC: `grpc_connection`, `grpc_call`
    POST /v3/kv/put {"key": ...}         JSON: `gateway`
        a `call`, the same for both
        `callers`                        which user is it?
        `handlers`                       which page answers?
        `member_requests`                         the member is asked, as for the v2 API

| about | pages, in reading order |
|---|---|
| a call | `call` `service` `grpc_call` `keepalive` `header_cache` `http2` `grpc_connection` |
| | `gateway` `capture` |
| its answer | `member_requests` `callers` `accounts` `leases` `watch` `member_watch` |
| | `lock_waiters` `lock_service` `members` `large_reads` `maintenance` `health` `handlers` |
| without a client | `compacting` forgets old revisions |
"""
