"""What a rule's verdict is made of: the facts that it was reached on, and the sentences for Why.

No decision is made here. For the decisions, read `etcd.raft.conditions`.

Modules, in reading order: `facts`, `sentences`.
"""
