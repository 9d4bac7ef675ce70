"""The terminal application (TUI), in which a lecturer can single-step a cluster for a class.

    keys, clicks  ->  controller  ->  session  ->  picture  ->  panes  ->  the rows that differ

Three design decisions shape these modules. First, one *controller* implements every user action,
and two front ends share it: the TUI, and `--narrate` for pipes and screen readers. Second, each
pane is a pure function from a picture and a size to lines, so it is independent of widgets and can
be tested as text. Third, no module here computes anything about Raft; `learnetcd.session` supplies
everything ready to draw.

Modules, in reading order: `canvas`, `theme`, `focus`, `picture`, `layout`, `contents`, `pane` (how
a pane is displayed); `selection`, `prompt`, `guide` (what the application in `app/` uses); `main`,
`options`, `terminal`, `tolerant_driver`, `terminal_app`, `recovery`, `saved_score`, `preferences`,
`narrate` (startup, shutdown and the text-only mode); `dump`, `export`, `screencast`, `measure`;
`line_editor`; `drawing`, `type_ahead`; `shell_input`, `console`, `lesson_page`; `data_files_app`.
"""
