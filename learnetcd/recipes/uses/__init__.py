"""etcd's seven uses, each as a system (`recipes.system`) in a file that is meant to be copied.

Each runs its recipe or, with `NAIVE = True`, the obvious version that a fault breaks. They use only
what both of etcd's APIs have, so that `learnetcd demo` can also run them on the v2 client.

Modules, in reading order: `discovery`, `pubsub`, `balance`, `coordinate`, `lock`, `queue`,
`election`.
"""
