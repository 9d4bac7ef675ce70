"""Figures that only programs for an earlier release use. `moved.py` leads their paths here.

Modules, in reading order: `ring`, `members`, `timeline`, `cluster_map`, `probes`, `lock_holders`.
"""
