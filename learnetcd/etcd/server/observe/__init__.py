"""Observing a running server: leadership changes, process metrics, recordings and traces.

Modules, in reading order: `leadership`, `process_metrics`, `recording`, `log_tail`, `trace_fanout`,
`trace_stream`, `reports`, `endpoint`, `tls_probe`, `gateway`, `login_probe`, `known_keys`,
`etcd_observer`, `trace_client`.
"""
