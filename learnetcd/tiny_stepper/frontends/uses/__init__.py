"""etcd's seven uses: the programs of `learnetcd.recipes.demo`, stepped on the tiny edition.

Modules, in reading order: `run` (the steps so far), `performance` (what makes a step), `captions`,
`board` (the picture), `code`, `saved_use`.
"""
