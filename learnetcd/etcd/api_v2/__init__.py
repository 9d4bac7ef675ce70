"""etcd's v2 client API, with HTTP requests and responses as values and no sockets.

Most requests must be processed by the member, which takes time. Instead of waiting, a handler
returns a `Submission`: a request for the member, and a function that converts the member's
`MemberResponse` into an HTTP response.

    PUT /v2/keys/x  value=1                      HttpRequest
        -> KeyRequest(PUT, "/x", "1")            Submission.request: for the member
    MemberResponse(DONE, event, ...)             from the member, perhaps a moment later
        -> 201  {"action":"set", ...}            Submission.respond(answer): an HttpResponse

The caller does the waiting and the I/O. In a real member the caller is `learnetcd.etcd.server`; in
the simulator it is the simulated client.

Modules, in reading order: `http`, `responses`, `target`, `meters`, `server_info`, `cors`,
`accounts`, `credentials`, `call` (shared by all requests); `form`, `key_responses`, `keys` (reading
and writing keys); `curl`, `request_lines` (formatting a request as a shell command); `health`,
`version`, `peer_urls`, `member_changes`, `members`, `account_changes`, `auth`, `stats`, `metrics`,
`debug` (the other endpoints); `trace_json`, `request_trace` (trace events for clients); `api` (the
routing table).
"""
