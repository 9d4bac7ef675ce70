"""The notations of a table of logs: from text, as people type or paste it, to rows of entries.

    Figure 8             `lines` normalizes the text, and finds its lines and their cells.
    Server  1  2  3      `rows` splits each line into a name and words.
    S1      1  2  4      `structure` finds the title, the heading and the members, by their `names`.
    S2      1     4      `alignment` finds the holes, and `entries` reads each word.

Anything ambiguous is rejected, here or in `checks`, because a guess would answer a question that
the user did not ask.

Modules, in reading order: `entries`, `groups`, `names`, `lines`, `rows`, `structure`, `checks`,
`alignment`.
"""
