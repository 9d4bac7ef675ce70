"""The sequence diagram: a card and a lifeline for each member, and time running downward.

      You     ╭ S1 ──── voted S2 ╮ ┏ S2 ━━━━━━━━━━━━━┓
    waiting…  │ follower  term 1 │ ┃ ★ leader term 1 ┃
       │      ╰────────┬─────────╯ ┗━━━━━━━━┳━━━━━━━━┛
       ●──── put x=1 ──────────────────────▶┃
       │               │◀─────── x=1 ───────●
       │           saves x=1                ┃
    ╌╌ sent, not yet delivered ╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌
       │               ●╌╌╌╌╌ ack ╌╌╌╌▷     ┃

What the rows say comes from `learnetcd.view_model.layout.diagram`. Modules, in reading order:
`lanes`, `cards`, `arrows`, `row`, `pending`, `drawing`.
"""
