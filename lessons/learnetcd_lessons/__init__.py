"""The lessons: chapters with exercises, and the program that checks what a learner does.

    chapters/timers_and_votes/lesson.md ---> a notebook, pages in the terminal, the book
             exercises.py               ---> the learner's folder ---> a check ---> a result

Each chapter has one text, and all three forms are made from it. There are four kinds of exercise:
the learner predicts a run, makes something happen in a cluster, breaks an invariant, or writes a
function that takes the place of ours in a member. The lessons contain no second explanation of
Raft: the sentences about a run come from the rules that decided in it.

Pages, in reading order: `beliefs`, `glossary`, `exercise`, `one_page`, `chapter`, `lesson`, `run`,
`goals`, `sheet`, `verdict`, `server_commands`, `servers`, `judging`, `clients`, `own_member`,
`own_server`, `child`, `folder`, `course`, `progress`, `gathering`, `results`, `watching`, `output`,
`filling`, `telling`, `guiding`, `offered`, `placement`, `command`, `strip`, `cells`, `cards`,
`configurations`, `forming`, `host_form`, `notebook`, `lab`, `lint`, `skeleton`, the package
`belief_test`, `certificate` and `certificate_command`. And `book`, an old path: the book is a
package of its own now.
"""

import learnetcd  # noqa: F401  # installs the finder for this package's old module paths
