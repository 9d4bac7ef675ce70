"""The mutants, all of them.

    B01 to B42    of consensus                                    `raft_mutants`
    S01 to S10    of the disk                                     `disk_mutants`
    S11 to S33    of the store, and of the answers to clients     `store_mutants`, `server_mutants`
    A01 to A10    of accounts                                     `access_mutants`
    P01 to P05    of the proxy                                    `access_mutants`
    V01 to V30    of the v3 store                                 `v3_mutants`

`mutant` says what a mutant is, and `runner` how the checks look for it.
"""

from __future__ import annotations

from learnetcd.verification.mutation.access_mutants import ACCESS_MUTANTS
from learnetcd.verification.mutation.disk_mutants import DISK_MUTANTS
from learnetcd.verification.mutation.raft_mutants import RAFT_MUTANTS
from learnetcd.verification.mutation.server_mutants import SERVER_MUTANTS
from learnetcd.verification.mutation.store_mutants import STORE_MUTANTS
from learnetcd.verification.mutation.v3_mutants import V3_MUTANTS

MUTANTS = tuple(
    sorted(
        (
            *(*RAFT_MUTANTS, *DISK_MUTANTS, *STORE_MUTANTS, *SERVER_MUTANTS),
            *(*ACCESS_MUTANTS, *V3_MUTANTS),
        ),
        key=lambda mutant: mutant.id,
    )
)
"""By their ids."""
