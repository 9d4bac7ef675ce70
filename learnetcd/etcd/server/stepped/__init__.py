"""Stepped servers: real members in one process that advance only when the user steps them.

Modules, in reading order: `held_tasks`, `held_folder`, `held_cluster`, `cluster_thread`, `ticker`.
"""
