"""`learnetcd lesson`: chapters with exercises, in the learner's own folder and editor.

    $ learnetcd lesson start raft && cd raft
    $ learnetcd lesson 1                        read chapter 1
    $ learnetcd lesson check --watch            check the next exercise whenever its file is saved

Modules, in reading order: `parser` (all commands and their arguments); `reading`, `search`,
`exercises`, `handover`, `film`, `store_lab`, `attack`, `plant`, `finish`, `belief_test`,
`certificate` (for learners); `assignments` (for teachers); `authoring` (for authors);
`lab` (the command `learnetcd lab`).
"""
