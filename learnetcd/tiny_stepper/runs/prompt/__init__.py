"""What the user can type after `$`. It then runs in `simulator/etcdctl/`.

Modules, in reading order: `transactions`, `commands`, `actions`, `examples`.
"""
