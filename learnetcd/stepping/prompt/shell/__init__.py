"""A small `sh` for the prompt, with pipes, variables and jobs. Its commands run in simulated time.

| to | modules, in reading order |
|---|---|
| follow a typed line | `shell`, `syntax`, `parser`, `interpreter`, `expansion`, `arithmetic` |
| see how commands wait | `context`, `scheduler`, `journal`, `streams`, `job_control` |
| work with files | `file_system`, `file_commands`, `permissions`, `listings` |
| work with text | `arguments`, `utilities`, `filters`, `grep`, `patterns`, `jq` |
| help with a line from a guide | `pasted`, `hints` |
"""
