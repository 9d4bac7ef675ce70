"""Crash points: a power failure before every file system call of a workload.

Modules, in reading order: `disk_model`, `disk_workloads`, `crashes`.
"""
