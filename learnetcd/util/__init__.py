"""Small modules that every package may import.

Modules, in reading order: `blame`, `compiled`, `debuggers`, `edits`, `extras`, `fast_dataclass`,
`garbage_collection`, `graphemes`, `input_limits`, `key_model`, `linearizability`, `loop_guard`,
`partitions`, `platforms`, `private_files`, `progress`, `resource_limits`, `run_files`, `search`,
`seeded_random`, `signatures`, `source_lookup`, `tables`, `text`, `trace_function`, `value_limits`,
`versions`, `yaml_files`.
"""
