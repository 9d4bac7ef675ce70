"""Draws a sequence diagram, with each caption beside its step. It leaves nothing out.

                                    client      S1        S2
    1  A client asks for x.            ●─get x─▶┃         │
       S1 sends a heartbeat.                    ●╲        │
    2  S2 confirms its leader.                  ┃  ╲─────▶│

`whole_scene` or `any_run` chooses the *steps*, and for each a *band* of the terminal's rows.
A `Diagram` then adds the bands to a *sheet*, from the top down. It draws the arrows last, so that
they can avoid the notes. Sizes are in points, at the width of the book's text.

Modules, in reading order: `steps`, `mentions` (what it is given); `shapes`, `glosses`, `sheet`
(the paper); `remarks`, `wording` (the words); `lanes`, `lifelines`, `boxes`, `cells`, `arrows`,
`diagram` (the drawing).
"""
