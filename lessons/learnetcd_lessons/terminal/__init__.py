"""Lessons in the terminal: the output of `learnetcd lesson`, and the pages in the TUI.

Modules, in reading order: `file_watch`, `cell_runner`, `recorded_blocks`, `output`, `wrap`,
`messages`, `etcd_map`, `overview`, `page_text`, `pages`, `sections`, `menu`, `placement`,
`own_commands`.
"""
