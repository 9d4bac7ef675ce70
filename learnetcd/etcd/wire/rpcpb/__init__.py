"""The messages of etcd's v3 API: requests, responses, and the contents of log entries.

    PutRequest(key=b"a", value=b"1")       0a 01 61  12 01 31
                                           key       value

Classes and fields keep etcd's names, so `ID`, `TTL` and `peerURLs` are spelled as clients expect.
`learnetcd.etcd.wire.proto3` explains the encoding. Each service has its own module.

Modules, in reading order: `values`, `kv`, `watch`, `lease`, `cluster`, `maintenance`, `auth`,
`lock`, `election`, `health`; `errors`, the statuses of failed calls; and `internal`, which wraps a
request in a log entry.

Source: etcd 3.4 etcdserver/etcdserverpb/rpc.proto, mvcc/mvccpb/kv.proto, auth/authpb/auth.proto.
"""
