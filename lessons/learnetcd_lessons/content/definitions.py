"""Put the tiny edition's own code into a cell, by symbol, so that the two cannot drift apart.

    # {source} store Request Store.__init__ Store.get

becomes the name of the file, the class `Request`, the class `Store` up to the end of its
`__init__`, and the method `get`. A method is decorated with `method_of`, which the text defines.
"""

from __future__ import annotations

import re
from textwrap import dedent

from learnetcd.source_lookup import source_of

DIRECTIVE = re.compile(r"^# \{source\} (\w+) (.+)$", re.M)
"""The groups are a module of the tiny edition, and the names to take from it."""


def expand(code: str) -> str:
    """Replace each directive in a cell with the definitions that it names."""
    return DIRECTIVE.sub(lambda match: _listing(match[1], match[2].split()), code)


def _listing(module: str, names: list[str]) -> str:
    definitions = (_definition(f"learnetcd.tiny.{module}", name) for name in names)
    return f"# learnetcd/tiny/{module}.py\n" + "\n\n".join(definitions)


def _definition(module: str, name: str) -> str:
    _, first, lines = source_of(f"{module}:{name}")
    class_name, _, method = name.partition(".")
    if not method:
        return "\n".join(lines)
    if method == "__init__":
        _, class_first, class_lines = source_of(f"{module}:{class_name}")
        return "\n".join([*class_lines[: first - class_first], *lines])
    return f"@method_of({class_name})\n" + dedent("\n".join(lines))
