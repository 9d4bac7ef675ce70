"""The project's own etcdctl, as a client of the simulated members.

A command runs once, in a thread that stands still while the world moves. Its HTTP requests reach a
member's own routes, or for v3, the gateway of `learnetcd.tiny_grpc`.

This loads a part of the full edition, so import it only when a command has been typed.

Modules, in reading order:

    `shell`        splits a line into words
    `programs`     what a lock or a watch may run
    `invocation`   which verbs and flags exist here
    `verbs`        calls one of them, or tries its arguments
    `requests`     how a step shows an HTTP request
    `gateway`      a member's v3 port
    `connection`   one request and its response
    `client`       one thread's requests, each at its turn
    `thread`       lets blocking code wait for trio
    `host`         the machine as etcdctl sees it
    `backups`      the verbs that would use files
    `terminal`     one command, from its start to its exit
"""
