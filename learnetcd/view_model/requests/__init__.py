"""The picture Requests: each client's requests along time, and where each takes effect.

      x   [    x=1    ][     x=2     ]       the key, as a single server would hold it
    Ann            [put x=2]                 a dot: the instant at which the call takes effect
    Bob                     [got x=1]        a cross: no instant fits, so the read is stale

Each edition supplies a `History` of `Call`s. The verdicts come from the linearizability checker.

Modules, in reading order: `history`, `verdicts`, `columns`, `chart`, `board`.
"""
