"""The checks of a `Method`, which runs in a copy of the tiny edition that is otherwise ours.

Each answer is thus graded without the student's others, and cannot fail for a later chapter's rule.

Modules, in reading order: `check`, `mistake`, and one for each class: `raft`, `wal`, `member`,
`reads`, `leases`, and `store`, with its `store_film` and `store_marks`, for the v3 store and its
watchers. `scenes` films the tests of reads and leases. `arguments`, `wrong_calls` and `examples`
explain the failures of Raft's methods, and `cost` has hints for right answers that are slow.
"""
