"""The machinery of the course's last notebook, which tests three real processes of `my_etcd`.

The clients, the nemesis and the checks are in the notebook, where the student reads them:
`chapters/the_tiny_edition/faults/lesson.md`.

Modules, in reading order: `history`, `corruption`, `cluster`, `client`, `runner`, `coverage`,
`stalls`, `report`, `evidence`, `timeline`, `mutants`, `commands`.
"""

PASSED_FILE = ".passed-fault-test"
"""An empty file in the folder of a program that has passed."""
