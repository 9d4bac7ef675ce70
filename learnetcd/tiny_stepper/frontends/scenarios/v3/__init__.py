"""The scenarios of `tiny/v3/`.

In most, named clients know what they must see. In `random_runs`, the judge's replay tells them.

Modules, in reading order: `clients`, `store`, `watches`, `requests` (reads, writes and renewals on
three members), `random_faults`, `etcd_bugs`; `random_runs`.
"""
