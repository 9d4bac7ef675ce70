"""Security: TLS, certificates and password hashes.

Modules, in reading order: `credentials`, `tls_errors`, `cipher_suites`, `tls`, `tls_trial`,
`tls_settings`, `certificates`, `renewal`, `passwords`.
"""
