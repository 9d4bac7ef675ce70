"""etcd's v3 client API as values: gRPC and its JSON gateway, without sockets.

    POST /etcdserverpb.Cluster/MemberList       over HTTP/2: gRPC
    00 00 00 00 00                              a message of no bytes: MemberListRequest()

    POST /v3/cluster/member/list                over HTTP/1.1: the gateway
    {}                                          the same message

The messages and errors are defined in `learnetcd/etcd/wire/rpcpb/`.

Modules, in reading order: `services` (the table of RPCs), `frames`, `headers` (gRPC's wire format);
`http2_frames`, `header_blocks`, `http2_streams`, `http2` (the protocol that carries it);
`message_json`, `gateway` (the JSON equivalent), `pieces` (encoding a large response incrementally),
`gateway_errors` (parsing gateway errors); `state` (member status and the member list); `membership`
(membership changes); `fragments` (splitting a large watch response); `request_lines` (formatting a
request for curl and etcdctl); `lock_queue` (the keys behind locks and elections); `outcomes` (a
member's response as a message or an error).
"""
