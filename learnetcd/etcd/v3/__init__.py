"""etcd's v3 interface for clients, as values: gRPC and its gateway in JSON, without a socket.

    POST /etcdserverpb.Cluster/MemberList       over HTTP/2: gRPC
    00 00 00 00 00                              a message of no bytes: MemberListRequest()

    POST /v3/cluster/member/list                over HTTP/1.1: the gateway
    {}                                          the same message

The messages themselves are in `learnetcd/core/wire/rpcpb/`, and so are the errors.

Pages, in reading order: `services` (the table of all calls), `frames`, `headers` (a call of gRPC);
`message_json`, `gateway` (the same in JSON), `pieces` (of a large response, in both encodings),
`refusals` (its errors, as a client reads them);
`state` (what a member says of itself and of its cluster); `membership` (changes of that);
`fragments` (of a large response to a watcher); `request_lines` (a request for curl and etcdctl);
`lock_queue` (the keys of locks and elections).
"""
