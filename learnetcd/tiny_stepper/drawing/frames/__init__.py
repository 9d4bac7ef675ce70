"""The frames and the occurrences of the tiny edition, whose members emit no trace events.

The tiny cluster and the Raft lab both draw their runs with these.

Modules, in reading order: `v3_json`, `v3_labels`, `tree_labels`, `drawing`, `journal`; and for the
picture of a v3 store, `v3_keyspace`, `v3_versions`, `v3_commands`, `v3_clients`, `v3_board`.
"""
