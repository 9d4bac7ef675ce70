"""Figures: diagrams of a run as SVG and text, for files, printouts, email and web pages.

    from learnetcd.views.figures.space_time import space_time

    figure = space_time(session.span(1, 17))
    figure.svg                      # for a web page, in light or dark mode
    figure.text                     # for a terminal, an email or a screen reader

Each module draws one kind of figure, as a pure function from a `Session`'s views to a `Figure`.
These functions read no clock or file, so the same run always produces the same bytes.

Modules, in reading order: `figure`, `symbols`, `svg`, `geometry`, `cluster_text`,
`cluster_picture`, `disks`, `rows`, `space_time`, `layout`, `graph`, `role_diagram`, `cause_graph`,
`quorum_overlap`, `request_path`, `operations`, `v3_operations`, `commands`, `shiviz`, `exports`,
`drawing`, `still_board`, `database_pages`, `key_index`. The stage, whole scenes and other runs
have subpackages of their own.
"""
