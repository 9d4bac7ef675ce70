"""What a real member's server does, for a simulated one.

The settings `simulate_server` and `exit_on_removal` turn this on. They are off in older recordings,
and in live runs, whose members have real servers.

Modules, in reading order: `routing`, `silence`, `readiness`, `removals`, `listings`,
`reconfiguration`.
"""
