"""The manual: the Markdown files of the repository, as pages of the book and the site.

Modules, in reading order: `contents` (which page is in which part), `pages` (adapts the files'
links), `source_links` (to lines of the source), `tables` (generated from the code),
`command_reference` (a page for each command, from its parser).
"""
