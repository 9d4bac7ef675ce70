"""etcd's peer protocol: the HTTP requests between members, as values.

The network may lose, delay and reorder messages. Raft is built for that, so the transport can be
simple. etcd uses HTTP, and each pair of members has four ways:

    POST /raft                    one message, one request: always works, costs the most
    GET  /raft/stream/message     an endless response that the *other* side writes messages into
    GET  /raft/stream/msgapp      the same, for appends only, in fewer bytes
    POST /raft/snapshot           a whole snapshot, with its database

And a follower asks the leader what only that one knows: how long leases of the v3 API live, and
whether a learner may vote.

These pages encode and decode the messages, and decide which requests are refused. They open no
socket: `learnetcd.server.transport.peers` does.

Pages, in reading order: `messages`, `streams`, `delivery`, `handshake`, `leases`, `promotion`,
`endpoints`.
"""
