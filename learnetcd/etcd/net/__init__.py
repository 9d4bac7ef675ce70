"""Network code that the server and the Python client share: TLS and an HTTP/1.1 client.

Modules, in reading order: `credentials`, `tls_errors`, `cipher_suites`, `tls`, `response_reader`,
`http_client`, `forward_proxy`.
"""
