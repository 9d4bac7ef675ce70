"""HTTP/1.1 on sockets: the server that clients connect to.

Modules, in reading order: `reader`, `writer`, `poller`, `task_poller`, `buffered_socket`,
`responder`, `connection`, `pending_request`, `server`, `task_pool`, `explain_header`, `capture`.
"""
