"""etcd's wire formats: the messages that members write to disk and send to each other.

etcd encodes its log, snapshots and peer messages as Protocol Buffers. This package reads and writes
exactly the same bytes, so etcd can open learnetcd's files and vice versa.

    08 00  10 02  18 05            raftpb.Entry(type=NORMAL, term=2, index=5, data=None)
    |      |      |
    |      |      field 3 (index), varint 5
    |      field 2 (term), varint 2
    field 1 (type), varint 0       encoded even though it is 0: see `protobuf`

The messages are plain values with no behavior. Their meaning is explained where they are used: log
entries in `learnetcd/etcd/raft/`, and write-ahead log records in `learnetcd/etcd/storage/`.

Modules, in reading order: `varint`, `protobuf`, `codegen`; the message definitions, with one module
for each of etcd's .proto files: `raftpb`, `walpb`, `snappb`, `etcdserverpb`; `proto3`, the basis of
the v3 API's messages in `rpcpb/`, and `proto3_spans`, which locates their fields; and `crc32c`, the
checksum for records on disk.
"""
