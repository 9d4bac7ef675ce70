"""The variants of a scene, of which the seed chooses one.

    vary: slow other ms = S1 S2 300 | S2 S3 350
    start: elect {slow}; disk {slow} slow {ms}

Seed 1 chooses the first variant, seed 2 the second, and so on in a cycle.
"""

from learnetcd.errors import UserError


def choose(line: str, seed: int) -> dict[str, str]:
    """Parse what follows `vary:`, and return the value of each placeholder."""
    before, _, after = line.partition("=")
    names = before.split()
    variants = [variant.split() for variant in after.split("|")]
    if not names or any(len(values) != len(names) for values in variants):
        raise UserError(
            "Expected names and a value for each of them in every variant, as in "
            f"'vary: slow ms = S1 300 | S2 400', found {line.strip()!r}."
        )
    values = variants[(seed - 1) % len(variants)]
    return {f"{{{name}}}": value for name, value in zip(names, values, strict=True)}


def fill_in(line: str, values: dict[str, str]) -> str:
    """Replace the placeholders in a line."""
    for placeholder, value in values.items():
        line = line.replace(placeholder, value)
    return line
