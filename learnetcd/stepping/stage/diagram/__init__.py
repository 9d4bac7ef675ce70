"""The rows of the sequence diagram, for the terminal and the browser.

Attached servers report no messages, so they have no rows.

        You           S1               S2               S3
         ●─────────── put x=1 ────────▶┃                │
         │            │   ╭─── x=1 ────●──── x=1 ───╮   │
         │            │   ┆        ✕ crashed        ┆   │
     no response      │◀──╯                         ╰──▶│
         │        saves x=1                         saves x=1

They are built from the beats' occurrences, by five rules:

1. Whatever a drawn effect depends on is drawn.
2. An exchange is folded only if it did nothing but reset a timer.
3. A dot is where its message left. If something that matters happens on its way, the arrow bends.
4. Only messages are arrows.
5. On each lifeline, the rows are in the order of the run.

Modules, in reading order: `model`, `causes`, `backdrop`, `order`, `notes`, `bends`, `rows`,
`packing`, `history`.
"""
