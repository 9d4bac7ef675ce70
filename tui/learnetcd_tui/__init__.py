"""The terminal application: a lecturer single-steps a cluster in front of a class.

    keys, clicks  ->  controller  ->  session  ->  picture  ->  panes  ->  the rows that differ

Three decisions shape these pages. One *controller* holds all that a person can do, and two faces
share it: the screen, and `--narrate` for pipes and screen readers. Each pane is a plain
function from a picture and a size to lines, so it can be tested as text and knows no widget. And no
page here computes anything about Raft: what is seen comes out of `learnetcd.session` ready to be
drawn.

Pages, in reading order: `canvas`, `theme`, `focus`, `picture`, `layout`, `contents`, `pane` (how a
pane gets on the screen); `choosing`, `prompt`, `guide`, `shell`, `commands`, `stage_commands`,
`app` (the application); `main`, `recovery`, `kept_score`, `preferences`, `narrate` (start and end,
and the same without a screen); `dump`, `export`, `film`, `measure`; `line_editor`.
"""
