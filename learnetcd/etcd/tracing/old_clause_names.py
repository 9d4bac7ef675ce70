"""The names that Raft's clauses had in earlier releases. Lookups by name still accept them."""

RENAMED = {
    "one vote a term": "one vote per term",
    "no vote is on the disk": "no vote is on disk",
    "previous entry is there": "previous entry exists",
    "what it promises is durable": "promised state is durable",
    "own copy is durable": "leader's copy is durable",
    "a quorum holds it": "a quorum has stored it",
    "entry is of the leader's own term": "entry is from the current term",
    "joint configuration is left first": "no change during joint consensus",
    "only a joint configuration is left": "only joint consensus can be left",
    "an entry of the own term is committed": "an entry from the current term is committed",
    "a quorum confirmed that it leads": "a quorum confirmed its leadership",
    "an entry says the time": "the time comes from the log",
    "its checksum is right": "checksum matches",
}
