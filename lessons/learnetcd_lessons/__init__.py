"""The lessons: chapters with exercises, and the program that checks what a learner does.

    chapters/timers_and_votes/lesson.md ---> a notebook, pages in the terminal, the book
             exercises.py               ---> the learner's folder ---> a check ---> a result

Each chapter has one text, and all three forms are made from it. There are four kinds of exercise:
the learner predicts a run, makes something happen in a cluster, breaks an invariant, or writes a
function that takes the place of ours in a member. The lessons contain no second explanation of
Raft: the sentences about a run come from the rules that decided in it.

| package | contents |
|---|---|
| `content` | chapters and learning paths |
| `chapters` | the text and exercises of each chapter |
| `checks` | the kinds of exercises, and how an attempt is run |
| `grading` | the learner's folder, results and progress |
| `terminal` | lessons on the command line and in the TUI |
| `jupyter` | lessons as notebooks |
| `belief_test` | the pre- and post-test |
| `authoring` | tools for writing a chapter |

Modules, in reading order: `command`, `certificate`, `certificate_command`, `book`.
"""

import learnetcd  # noqa: F401  # installs the finder for this package's old module paths
