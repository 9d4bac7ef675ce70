"""Sessions over real servers: stepped in this process (live), or running elsewhere (attached).

Modules, in reading order: `live_views`, `real_scene`, `lockstep`, `live_stepper`, `live`,
`filtered`, `kubernetes`, `member_status`, `etcd_status`, `remote_events`, `read_only`,
`attached_replay`, `attached`.
"""
