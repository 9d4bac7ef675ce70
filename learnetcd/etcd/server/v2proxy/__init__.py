"""The v2 proxy, which holds no data and forwards client requests to members.

Modules, in reading order: `director`, `upstream`, `proxy`.
"""
