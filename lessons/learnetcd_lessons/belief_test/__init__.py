"""The pre- and post-test, which identifies a learner's misconceptions about etcd.

    $ learnetcd lesson test             before the course; it can be interrupted and resumed
    $ learnetcd lesson test after       the same misconceptions, in different clusters

Each question shows the state of a cluster and asks what happens next. The correct answer is
computed from the run, and each wrong one corresponds to a misconception (`beliefs`). The report
lists the learner's misconceptions, the runs that refute them, and the chapters to read.

Keep a question's options similar in length. Never rename a question or reorder its options,
because saved answers refer to them by name and position.

Modules, in reading order: `question`, `elections`, `writes`, `clients`, `operation`, `paper`,
`answers`, `interactive`, `findings`, `notebook`.
"""
