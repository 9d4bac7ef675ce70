"""Invariants: the properties that must hold in every state, represented as data.

An *invariant* is a statement that is true after every step of every run, regardless of crashes and
of lost, delayed or duplicated messages:

    A term has at most one leader, ever.

A test shows that particular runs end well. An invariant also covers all the intermediate states,
and it fails at the step that does the harm instead of when a client notices. Because the simulator
can reach any state, this comes close to a proof, and it shows a student the exact step: *here*, S2
forgot its vote.

**Safety and liveness.** Safety means that nothing bad ever happens: a run violates it in a single
step, and no later step can undo that. Liveness means that something good eventually happens, such
as a leader being elected or a write being acknowledged. No single step can violate liveness, so it
is not an invariant. Raft always guarantees safety, but guarantees liveness only while a majority
can communicate in a timely manner (Raft §5.6). To check liveness, a checker gives a healthy cluster
some time and verifies that it made progress.

**Ghost state.** Most of these properties involve *ever*, *first* or *before*, so they cannot be
checked from the current state alone. The history that an invariant keeps is called ghost state: no
member can see it, and the run would be the same without it.

**Global and local.** Users depend on the global invariants, G1 to G9. These fail late, since a
forgotten vote does harm only when two candidates, a crash and a majority coincide. The local
invariants, L1 to L11, are the rules that make G1 to G9 true. They are checked on the member that
must follow them, so they fail immediately.

    no sync before replying        L2, L3 at the first vote      G1 after a well-timed crash
    old term committed by count    L1 immediately                G4 only in Figure 8

Each broken rule in `learnetcd.etcd.raft.rules` names the invariant that it can cause to fail.

Source: Raft Figure 3; L1 to L10 are Raft's rules as seen by an outside observer. Lamport 1977 for
safety and liveness.

Modules, in reading order: `invariant`, `titles`, `step`, `disk`, `history`, `elections`, `logs`,
`commits`, `durability`, `membership`, `reads`, `v3`, `stores`, `checker`.
"""

from learnetcd.stepping.simulator.invariants.checker import (
    ALL,
    GLOBAL,
    LOCAL,
    InvariantChecker,
    catalogue,
)
from learnetcd.stepping.simulator.invariants.invariant import Invariant, Violation
from learnetcd.stepping.simulator.invariants.titles import name_of, title_of

__all__ = [
    "ALL",
    "GLOBAL",
    "LOCAL",
    "Invariant",
    "InvariantChecker",
    "Violation",
    "catalogue",
    "name_of",
    "title_of",
]
