"""The v3 part of the fault test: clients, leases, watchers and their checks.

    clients    put, transaction, read, delete     each response has a revision
    watchers   all events, revision by revision   so the whole history is known
    judge      a single machine executing the requests in that order must respond identically

Revisions define a total order across all keys, so unlike the v2 checker, this one needs no search.
If the responses are consistent with that order, and the order is consistent with the timing of the
requests, then the history is linearizable, transactions included.

Modules, in reading order: `reference_model`, `history`, `clients`, `lease_clients`, `lock_holders`,
`watchers`, `lease_times`, `checks`, `workload`.
"""
