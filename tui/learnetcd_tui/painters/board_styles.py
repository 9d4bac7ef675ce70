"""How the tones and the styles of a board look in a terminal."""

TONES = {"plain": "", "muted": "dim", "good": "good", "active": "entry", "bad": "wall"}
FILLS = {"good": "commit-fill", "active": "entry-fill", "bad": "bad"}
BORDERS = {"outline": "╭╮╰╯─│", "filled": "┏┓┗┛━┃", "dashed": "╭╮╰╯╌╎"}
BRACKETS = {"outline": "()", "filled": "[]", "dashed": "╎╎"}
