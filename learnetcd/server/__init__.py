"""A real member on this machine: the sockets, files and clocks around the pure `Member`.

The core never reads a clock, a socket or a file. This package does it for the core. It is the
second driver beside the simulator: it puts the same inputs into the same `Member`, but here a timer
is a timer, a message comes from a socket, and a write ends in a file that must be synced.

| about | pages, in reading order |
|---|---|
| one server | `clock` `data` `waiting_client` `group_commit` `purging` `member_driver` `server` |
| its clients | `http_reader` `http_writer` `connection` `poller` `http_server` `passwords` |
| | `task_pool` `explaining` |
| the v3 API | the package `v3` |
| the other members | `response_reader` `http_client` `forward_proxy` `link` `peers` |
| the first start | `discovery` `srv` `resolving` `joining` `publishing` |
| TLS | `credentials` `tls_errors` `tls` `tls_trial` `tls_settings` `certificates` |
| settings | `values` `flags` `environment_file` `successors` `sources` `settings` `retention` |
| | `configuration` `help` |
| the proxy | `director` `upstream` `proxy` |
| what the operator sees | `journal` `leadership` `notify` `usage` |
| recordings and traces | `recording` `log_tail` `trace_fanout` `trace_stream` `attachment` |
| a cluster on this machine | `local_member` `local_cluster` `tutorial_cluster` |
| members that are stepped | `gates` `held_tasks` `temporary_folder` `held_folder` `http_capture` |
| | `held_cluster` `cluster_thread` |
"""
