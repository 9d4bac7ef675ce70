"""Small modules that every package may import.

Modules, in reading order: `clause_sentences`, `compiled`, `cuts`, `debuggers`, `edits`, `extras`,
`fast_dataclass`, `garbage_collection`, `graphemes`, `input_limits`, `platforms`,
`private_files`, `progress`, `resource_limits`, `saved_runs`, `search`, `seeded_random`,
`source_lookup`, `text`, `trace_function`, `transcript_format`, `versions`, `yaml_files`.
"""
