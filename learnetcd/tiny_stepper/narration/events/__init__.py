"""The events of `learnetcd.events` that a step of any Raft design reveals.

The code that runs emits none. They are observed on the clients' connections, on the network, and
in each member's state and files.

Modules, in reading order: `recorded` (how an event is built), `members` (a member's own), `steps`
(all others), `transactions`, `entries`.
"""
