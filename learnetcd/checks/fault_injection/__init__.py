"""Fault injection: tests on a cluster of real processes, with real sockets, files and clocks.

    clients      write, read, compare, queue, refresh, watch ... and record all responses
    faults       SIGKILL, SIGSTOP, network partitions, full disks ... one at a time
    checks       no acknowledged write is lost, every history is linearizable, no watcher misses an
                 event or gets one twice, and all stores are equal at the end

The simulator can try more runs and explain why something went wrong, but its sockets, files and
clocks are only models, which may themselves be wrong.

Modules, in reading order: `faulty_files`, `launcher`, `members`, `ordered_response`,
`client_history`, `clients`, `ttl_clients`, `queue_clients`, `watchers`, `faults`, `index_order`,
`deadlines`; the package `v3`; `final_checks`, `fault_test`.
"""
