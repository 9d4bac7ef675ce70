"""The book: the chapters as web pages. `learnetcd book` makes it.

    pages/    the book's own pages: the title page, the glossary, the registers
    theme/    a style sheet and a script, added to those of the theme furo

To change a sentence of the title page, edit `pages/index.md`; to change a chapter, edit its
`lesson.md` in `lessons/`.

Pages, in reading order: `command`, `chapter_page` (a chapter of the lessons as a page),
`registers` (the lists of words, rules, trace events and claims), `api_reference`, `frames` (the
recorded runs that a reader steps through in the page), `conf` (Sphinx's settings).

`site` adds Python to the pages: `scene_pages`, `python_runtime`, `code_editor`, `notebook_lab`;
and what runs in the browser: `in_page`, `work_in_page`, `no_sockets`.
"""
