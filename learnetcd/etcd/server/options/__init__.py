"""The configuration of a server: flags, environment variables and files, validated together.

Modules, in reading order: `flag_values`, `flags`, `environment_file`, `replaced_flags`,
`setting_sources`, `settings`, `retention`, `configuration`, `raft_config`, `help`.
"""
