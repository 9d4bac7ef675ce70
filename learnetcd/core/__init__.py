"""The textbook: one member of a cluster, as pure functions.

No module reads a clock, a file, a socket or a random source. Each input carries the time, and a
random number is a function of seed, member and counter. So the same inputs always give the same
member. That is why a run can be recorded, replayed, rewound and searched for mistakes.

    raft/       how members agree on one log: elections, replication, the safety rules (`rules.py`)
    store/      the v2 store: keys, directories, events, watchers
    mvcc/       the v3 store: keys with all their versions, transactions, leases, watchers
    member/     all of it together: `member.step(input) -> effects`
    kubernetes/ the keys and values of Kubernetes, decoded for display
    wire/       etcd's own messages, byte for byte
    tracing/    trace events, by which a run explains itself, and rules that explain their decisions

Read `learnetcd/tiny/` first. `docs/tour.md` then follows one write through this package.
"""
