"""Figures: diagrams of a run as SVG and text, for files, printouts, email and web pages.

    from learnetcd.views.figures.exported.space_time import space_time

    figure = space_time(session.span(1, 17))
    figure.svg                      # for a web page, in light or dark mode
    figure.text                     # for a terminal, an email or a screen reader

Each module draws one kind of figure, as a pure function from a `Session`'s views to a `Figure`.
These functions read no clock or file, so the same run always produces the same bytes.

| package or module, in reading order | contents |
|---|---|
| `svg`, `canvas` | what every figure is made with |
| `images` | one moment of the player's picture |
| `sequence` | draws a sequence diagram |
| `whole_scene`, `any_run` | choose what it shows, for a scene and for any other run |
| `exported`, `exports`, `previews`, `drawing` | a session's other figures, by name |
| `commands`, `role_diagram`, `quorum_overlap` | the chapters' illustrations |
| `database_pages`, `key_index` | the chapters' pictures of a database |
"""
