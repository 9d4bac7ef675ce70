"""The book: the chapters as web pages, built by `learnetcd book`.

    pages/    the book's own pages: the menu, the glossary and the indexes
    evening/  the short course: one night on call
    manual/   turns `docs/` and the parsers of the commands into the manual
    printed/  the PDF for `learnetcd book --pdf`
    templates/  the start page, the search page, and the previews of shared links
    theme/    a style sheet and a script that extend the furo theme

To change a chapter, edit its `lesson.md` in `lessons/`.

Modules, in reading order: `command`, `workspace` (reuses the last build), `source_files` (what
Sphinx reads), `chapter_page` (renders a chapter), `listing_runs` (beats in which a listing runs),
`start_page`, `progress` (the ticks), `indexes` (the lists of terms, rules, trace events and
claims), `api_reference`, `frames` (recorded runs that a reader can step through), `tiny_scenes`,
`transcript_lexer`, `conf` (the Sphinx settings), `search_page`, `redirects` (old addresses).

`site` adds Python to the pages, using `scene_pages`, `playground_page`, `teach_page`,
`python_runtime`, `code_editor` and `notebook_lab`. The modules `in_page`, `storyboards`,
`exercises_in_page`, `tiny_in_page`, `threadless`, `browser_trio`, `no_sockets`, `startup`,
`source_archive` and `precompile` run in Pyodide.
"""

from learnetcd.util import edits

edits.import_original()  # the user's edit of the tiny edition must not pass for our code
