"""The scene language: the commands and conditions that users type, and scene files.

Modules, in reading order: `conditions`, `expressions`, `form`; the commands in `client_commands`,
`v3_commands`, `plain_commands`, `account_commands`, `network_commands`, `member_commands`,
`time_commands`, `maintenance_commands` and `kubernetes_commands`; `scene_commands`, `scene_file`,
`scene_header`, `scene_runner`, `stage_lines`, `storyboard`, `quotes`, `library`, `scene_index`,
`reader_text`. Input validation: `limits`, `free_text`, `corrections`.
"""
