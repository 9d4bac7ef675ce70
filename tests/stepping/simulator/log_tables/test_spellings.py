"""Random tables, spelled in the ways that people type and paste them, read back."""

import os
from random import Random

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.log_tables.notation.entries import HOLE
from learnetcd.stepping.simulator.log_tables.table import parse_stored_table, parse_table

TABLES = int(os.environ.get("LEARNETCD_TABLES", "500"))

NAMES = [
    [f"S{number}" for number in range(1, 8)],
    [f"S{number}" for number in range(7)],
    [f"Server {number}" for number in range(1, 8)],
    [f"node{number}" for number in range(1, 8)],
    ["leader", *(f"({letter})" for letter in "abcdef")],
    list("ABCDEFG"),
    ["Ann", "Bob", "Cy", "Di", "Ed", "Flo", "Gus"],
]
TITLES = ["Figure 8", "Figure 8 (c): after term 4", "Consider these 5 servers:", "The logs"]
CAPTIONS = ["Figure 7", "Which of them can become leader?"]
FULL_WIDTH = {code: code + 0xFEE0 for code in range(0x21, 0x7F)}


def typed(after_name, between_entries, between_rows):
    def spell(grid):
        lines = []
        for name, *cells in grid:
            while cells and not cells[-1]:
                cells.pop()
            lines.append(name + after_name + between_entries.join(cell or "_" for cell in cells))
        return between_rows.join(lines)

    return spell


def delimited(separator):
    return lambda grid: "\n".join(separator.join(cells) for cells in grid)


def aligned(grid):
    return "\n".join(name.ljust(18) + "".join(f"{cell:>9}" for cell in row) for name, *row in grid)


def boxed(grid):
    rule = "\n+" + "---+" * len(grid[0]) + "\n"
    return rule + rule.join(f"| {' | '.join(cells)} |" for cells in grid) + rule


LAYOUTS = [
    typed(": ", " ", "\n"),
    typed(": ", ", ", "\r\n"),
    typed(": ", " ", " / "),
    typed(" ", " ", "\n"),
    typed(" ", "|", "\n"),
    typed(": ", " | ", "; "),
    typed(" ", "\t", "\n"),
    typed(" = ", ",", "\n\n"),
    delimited("\t"),
    delimited(","),
    delimited(";"),
    delimited(" | "),
    aligned,
    boxed,
]


def random_logs(random):
    """Logs of which the first is the longest, and one may have a hole."""
    length = random.randint(2, 8)
    lengths = [length] + [random.randint(0, length) for _ in range(random.randint(2, 6))]
    terms = range(1, random.choice([4, 13]))
    logs = [sorted(random.choices(terms, k=count)) for count in lengths]
    if len(logs[1]) > 2 and random.random() < 0.3:
        logs[1][1] = HOLE
    return tuple(map(tuple, logs))


def spell(random, logs, names, down):
    entry = random.choice(["{}", "{}", "t{}", "x=1@{}"])
    grid = []
    for member, (name, log) in enumerate(zip(names, logs, strict=True), 1):
        cells = [entry.format(term) if term else "" for term in log]
        remark = " (down)" if member in down else ""
        grid.append([name + remark, *cells, *[""] * (len(logs[0]) - len(log))])
    if random.random() < 0.5:
        corner = random.choice(["index", "log index", "Server", "Node"])
        grid.insert(0, [corner, *map(str, range(1, len(logs[0]) + 1))])
    text = random.choice(LAYOUTS)(grid)
    if random.random() < 0.3:
        text = f"{random.choice(TITLES)}\n{text}"
    if random.random() < 0.2:
        text += f"\n{random.choice(CAPTIONS)}"
    if random.random() < 0.1:
        text = text.translate(FULL_WIDTH)
    return text


def test_every_spelling_reads_back():
    failures = []
    for seed in range(TABLES):
        random = Random(seed)
        logs = random_logs(random)
        names = random.choice(NAMES)[: len(logs)]
        down = random.choice([(), (), (1,), (len(logs),)])
        text = spell(random, logs, names, down)
        try:
            table = parse_table(text)
        except UserError as error:
            failures.append(f"seed {seed}: {text!r}: {error}")
            continue
        labels = [table.with_names(f"S{member}") for member in table.logs]
        if (table.rows, labels, table.down) != (logs, names, down):
            failures.append(f"seed {seed}: {text!r} was read as {table.text()}")
        assert parse_table(table.text()) == parse_stored_table(table.text()) == table, seed
    assert not failures, "\n".join(sorted(failures, key=len)[:20])
