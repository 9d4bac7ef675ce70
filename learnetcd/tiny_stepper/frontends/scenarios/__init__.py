"""Fixed scenarios that test a whole copy of the tiny edition, with its WAL and its server.

`learnetcd check tiny` runs them, and `learnetcd tui --tiny --scenario NAME` opens one.
A *scene* is a scenario with captions, which fails if one of them is untrue.

Modules, in reading order: `driver`, `scenario`; the scripts `elections`, `catching_up`, `faults`,
`store`, `tree`, `membership` and `random_faults`, those in `v3` and in `scenes`, and those of the
course's projects, `ttl`, `pre_vote` and `read_index`; `catalog`, `listing`, `trial`, `scene_run`,
`watcher`, `from_lab`, `comparison`, `purposes`, `reasons`, `search`.
"""
