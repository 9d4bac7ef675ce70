"""A small `sh` for the prompt, with pipes, variables and jobs. Its commands run in simulated time.

Its parser is in `learnetcd.util.shell`, because the tiny edition's prompt uses that too.

| to | modules, in reading order |
|---|---|
| follow a typed line | `shell`, `interpreter`, `expansion`, `arithmetic` |
| see how commands wait | `context`, `scheduler`, `journal`, `streams`, `job_control` |
| work with files | `file_system`, `file_commands`, `permissions`, `listings` |
| work with text | `arguments`, `utilities`, `filters`, `grep`, `patterns`, `jq` |
| help with a line from a guide | `hints`, `stray_lines` |
"""
