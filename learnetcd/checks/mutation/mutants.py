"""The complete list of mutants.

    B01 to B42    consensus                                       `raft_mutants`
    C01 to C09    acting on what a crash can undo                 `crash_mutants`
    S01 to S10    the disk                                        `disk_mutants`
    S11 to S33    the store and client responses                  `store_mutants`, `server_mutants`
    A01 to A10    accounts                                        `access_mutants`
    P01 to P05    the proxy                                       `access_mutants`
    V01 to V30    the v3 store                                    `v3_mutants`
    E01 to E10    bugs that etcd has had                          `etcd_mutants`
    M01 to M08    leases, TTLs and quorums                        `guarantee_mutants`

`mutant` defines what a mutant is, and `jobs.runner` describes how the checks detect one.
"""

from learnetcd.checks.mutation.access_mutants import ACCESS_MUTANTS
from learnetcd.checks.mutation.crash_mutants import CRASH_MUTANTS
from learnetcd.checks.mutation.disk_mutants import DISK_MUTANTS
from learnetcd.checks.mutation.etcd_mutants import ETCD_MUTANTS
from learnetcd.checks.mutation.guarantee_mutants import GUARANTEE_MUTANTS
from learnetcd.checks.mutation.raft_mutants import RAFT_MUTANTS
from learnetcd.checks.mutation.server_mutants import SERVER_MUTANTS
from learnetcd.checks.mutation.store_mutants import STORE_MUTANTS
from learnetcd.checks.mutation.v3_mutants import V3_MUTANTS

MUTANTS = tuple(
    sorted(
        (
            *RAFT_MUTANTS,
            *CRASH_MUTANTS,
            *DISK_MUTANTS,
            *STORE_MUTANTS,
            *SERVER_MUTANTS,
            *ACCESS_MUTANTS,
            *V3_MUTANTS,
            *ETCD_MUTANTS,
            *GUARANTEE_MUTANTS,
        ),
        key=lambda mutant: mutant.id,
    )
)
"""All mutants, sorted by ID."""
