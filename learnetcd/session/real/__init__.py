"""Sessions over real servers: stepped in this process (live), or running elsewhere (attached).

Modules, in reading order: `live_views`, `real_scene`, `lockstep`, `forward_only`, `live_stepping`,
`live`, `filtered`, `kubernetes`, `member_status`, `etcd_status`, `remote_events`, `read_only`,
`attached_replay`, `attached`.
"""
