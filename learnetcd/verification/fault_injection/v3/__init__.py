"""The v3 part of the fault test: clients, leases and watchers of the v3 API, and their judge.

    clients    put, transaction, read, delete     each answer has a revision: its place
    watchers   all events, revision by revision   so the whole history is known
    judge      one machine that does the same requests in that order must give the same answers

The revisions give one order for all keys. So this judge needs no search, unlike that of the v2
keys: if the answers fit this order, and the order fits the times of the requests, then the history
is linearizable, with all its transactions.

Pages, in reading order: `one_machine`, `history`, `clients`, `lease_clients`, `lock_holders`,
`watchers`, `lease_times`, `checks`, `work`.
"""
