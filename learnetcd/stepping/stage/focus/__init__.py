"""Focus: what the cluster's picture shows beside a caption, and what it leaves out.

Modules, in reading order: `order`, `subjects`, `key_messages`, `relevance`, `entry_names`,
`remarks`, `indexes`, `background`.
"""
