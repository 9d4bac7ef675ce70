"""Focus: what the cluster's picture shows beside a caption, and what it leaves out.

Modules, in reading order: `order`, `subjects`, `nouns`, `key_messages`, `relevance`, `entry_names`,
`remarks`, `indexes`, `boards`, `logs`, `author_notes`, `hidden`.
"""
