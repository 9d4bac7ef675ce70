"""etcd's seven uses: the programs of `learnetcd.recipes.demo`, stepped on the tiny edition.

`board` draws a use.
"""
