"""A member on one page: its parts, and the path of a request through them.

Modules, in reading order: `shapes`, `member`, `five_parts`, `todays_etcd`.
"""
