"""What the user can type after `$`, in etcdctl's syntax.

Modules, in reading order: `shell`, `commands` (v3's, and the choice among all), `tree` (v2's),
`membership`, `examples`.
"""
