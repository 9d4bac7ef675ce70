"""A cluster as Python objects, with hooks: the implementation of `learnetcd.Cluster`.

    Cluster, Member, Request, Message       what a program holds; all show the current state
            |
          Runner  <---- a view's buttons    executes decisions on a session, one step at a time
            |
    ObservedStep -> events -> hooks         a hook's actions go back to the runner

Programs import these classes from `learnetcd`, and the events from `learnetcd.events`.
`docs/python.md` is their manual. What they share with `TinyCluster` is in `learnetcd.hooks`.

Modules, in reading order: `cluster`, `base`, `member`, `client`, `request`, `message`, `decoding`,
`runner`, `observer`, `event_table`, `leaders`, `command_lines`, `commands`, `membership`,
`explanations`, `script`, `settings`, `live`, `breakpoints`, `transaction`, and the package
`programs`.
"""
