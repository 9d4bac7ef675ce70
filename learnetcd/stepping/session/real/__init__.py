"""Sessions over real servers: stepped in this process (live), or running elsewhere (attached).

Modules, in reading order: `live_views`, `real_scene`, `lockstep`, `live_stepper`, `live`,
`filtered`, `kubernetes`, `member_status`, `etcd_status`, `member_state`, `status_changes`,
`roster`, `member_tracker`, `cluster_check`, `causal_order`, `remote_events`, `observed_cluster`,
`hidden_values`, `read_only`, `attached_replay`, `attached_hints`, `attached`.
"""
