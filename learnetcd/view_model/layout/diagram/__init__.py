"""The rows of the sequence diagram, for the terminal and the figures.

        You           S1               S2               S3
         ●─────────── put x=1 ────────▶┃                │
     no response      │            ✕ crashed            │
         │            │◀───── x=1 ─────○───── x=1 ─────▶│ (sent before S2 crashed)
         │        saves x=1                         saves x=1

They are built from the beats' occurrences, by five rules:

1. Whatever a drawn effect depends on is drawn.
2. An exchange is folded only if it did nothing but reset a timer.
3. An arrow is where its message ends. If something that matters happened on its way, it says so.
4. Only messages are arrows.
5. On each lifeline, the rows are in the order of the run.

Modules, in reading order: `model`, `causes`, `backdrop`, `order`, `notes`, `delays`, `rows`,
`packing`, `repeats`, `stories`, `history`.
"""
