"""The v3 API on a real server: passes gRPC and JSON requests to the member.

    etcdctl put a 1                      gRPC: `grpc_connection`, `grpc_call`
    POST /v3/kv/put {"key": ...}         JSON: `gateway`
        a `call`, the same for both
        `callers`                        identifies the user
        `handlers`                       selects the handler
        `member_requests`                submits the request, as for the v2 API

| topic | modules, in reading order |
|---|---|
| a call | `call` `service` `grpc_call` `keepalive` `window_waiters` `grpc_connection` |
| | `http_stream` `gateway` `capture` |
| its response | `member_requests` `callers` `accounts` `auth_status` `leases` |
| | `watch` `member_watch` |
| | `lock_waiters` `lock_service` `members` `large_reads` `maintenance` `health` `handlers` |
| in the background | `auto_compaction` discards old revisions |
"""
