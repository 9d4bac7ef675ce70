"""etcd's peer protocol: the HTTP requests between members, represented as plain values.

Raft tolerates a network that loses, delays and reorders messages, so the transport can be simple.
etcd uses HTTP, and a member can send messages to a peer in four ways:

    POST /raft                    one message per request: always available, but the most expensive
    GET  /raft/stream/message     a long-lived response, to which the *responder* writes messages
    GET  /raft/stream/msgapp      the same, with a compact encoding for AppendEntries only
    POST /raft/snapshot           a whole snapshot, with its database

Followers also forward requests that depend on information only the leader has: the remaining TTL of
a v3 lease, and whether a learner is ready to be promoted.

These modules encode and decode the messages and decide which requests to reject. They do no I/O;
the sockets are in `learnetcd.etcd.server.transport.peers`.

Modules, in reading order: `messages`, `streams`, `delivery`, `handshake`, `leases`, `promotion`,
`endpoints`.
"""
