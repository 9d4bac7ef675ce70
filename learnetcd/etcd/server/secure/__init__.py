"""Security: a server's TLS settings, certificates and password hashes.

TLS connections themselves are in `learnetcd.etcd.net`.

Modules, in reading order: `tls_trial`, `tls_settings`, `certificates`, `renewal`, `passwords`.
"""
