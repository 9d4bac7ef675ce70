"""Building views: from the state of a simulated world to the plain values in `views`.

Modules, in reading order: `request_outcomes`, `dissector`, `marks`, `keyspace`, `v3_keyspace`,
`grpc_exchange`, `exchange`, `cluster_view`, `history_view`, `step_narration`, `elections`,
`landmarks`, `narration`.
"""
