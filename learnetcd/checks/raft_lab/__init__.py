"""The Raft lab of chapter 18, in which a student writes the tiny edition's `raft.py`.

This package has the tests of each stage, and explains a failure as text and as a film. The
instructions are in `lessons/learnetcd_lessons/chapters/the_tiny_edition/`, and `learnetcd lesson
check` gets here through `learnetcd_lessons.checks.lab`.

A run is a list of events: this member times out, that message arrives. The tests call only what
`member.py` calls, so any correct design passes. Because a run needs no clock and no tasks, a
failing one can be replayed with fewer and fewer events, until it is short enough to watch.

Modules, in reading order: `rules`, `guard`, `member`, `properties`, `heartbeats`, `cluster`,
`progress`, `driver`, `stages`, `runner`, `history`, `evidence`, `stalls`, `advice`, `film`,
`report`, `files`, `servers`. The stage on retries has a package of its own, `retries`. `process`
becomes the `__main__.py` of the student's copy.
"""
