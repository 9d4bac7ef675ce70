"""What a real member's server does, for a simulated one.

The members of a live run have real servers, so they need none of this.

Modules, in reading order: `routing`, `silence`, `readiness`, `removals`, `listings`,
`reconfiguration`.
"""
