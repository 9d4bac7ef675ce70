"""The lessons: chapters with exercises, and the program that checks a learner's work.

    chapters/leader_election/lesson.md ---> a notebook, pages in the terminal, the book
             exercises.py               ---> the learner's folder ---> a check ---> a result

All three formats are generated from a single text per chapter. There are four main kinds of
exercise: predict a run, make something happen in a cluster, violate an invariant, or write a
function that replaces the reference implementation in a member. The lessons do not duplicate the
explanation of Raft; the sentences that describe a run come from the rules that produced it.

| package | contents |
|---|---|
| `content` | chapters and learning paths |
| `chapters` | the text and exercises of each chapter |
| `maps` | the figures that show a member on one page |
| `checks` | the kinds of exercises, and how an attempt is run |
| `grading` | the learner's folder, results and progress |
| `assignments` | exercises for credit: handouts, the sandbox and a class's points |
| `cli` | the commands of `learnetcd lesson` |
| `terminal` | lessons as text and as pages in the TUI |
| `search` | the search of the sections, the scenes and the glossary |
| `jupyter` | lessons as notebooks |
| `fault_test` | real processes of the learner's etcd, for the last notebook |
| `belief_test` | the pre- and post-test |
| `authoring` | tools for writing a chapter |
| `old_files` | what earlier releases stored |

Modules, in reading order: `certificate`.
"""

from learnetcd.util import edits

edits.import_original()  # the user's edit of the tiny edition must not pass for our code
