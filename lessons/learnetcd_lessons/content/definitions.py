"""Put the tiny edition's own code into a text, by symbol, so that the two cannot drift apart.

    # {source} store Request Store.__init__ Store.get

becomes the name of the file, the class `Request`, the class `Store` up to the end of its
`__init__`, and the method `get`. A method is decorated with `method_of`, which the text defines.

That is for cells, which run. A listing is only read, so it can also show some lines of a method.
"""

import re
from collections.abc import Sequence
from textwrap import dedent

from learnetcd.errors import UserError
from learnetcd.util.edits import read_original
from learnetcd.util.source_lookup import find_module_file, source_of

DIRECTIVE = re.compile(r"^# \{source\} (\w+) (.+)$", re.M)
"""The groups are a module of the tiny edition, and the names to take from it."""


def module_text(module: str) -> str:
    """Return one of the tiny edition's modules, such as `raft` or `v3/store`."""
    return read_original(find_module_file(_import_name(module)))


def _import_name(module: str) -> str:
    return "learnetcd.tiny." + module.replace("/", ".")


def source_text(module: str, name: str) -> str:
    """Return a definition without its indentation."""
    _, _, lines = source_of(f"{_import_name(module)}:{name}")
    return dedent("\n".join(lines))


def markdown_listing(module: str, names: Sequence[str], excerpts: Sequence[str] = ()) -> str:
    """List definitions, or only excerpts of them: `FIRST ... LAST` quotes from two lines.

    An excerpt that begins a function, but does not finish it, ends in an ellipsis.
    """
    code = "\n\n".join(source_text(module, name) for name in names)
    place = f"tiny/{module}.py"
    if excerpts:
        code = dedent("\n".join(_excerpt(code, excerpt) for excerpt in excerpts))
        place += f", in {names[0]}"
    elif classes := [name.partition(".")[0] for name in names if "." in name]:
        distinct = dict.fromkeys(classes)
        is_one_class = len(distinct) == 1 and len(classes) == len(names)
        label = "class" if is_one_class else "with methods of"
        place += f", {label} {' and '.join(distinct)}"
    return f"```python\n# {place}\n{code}\n```"


def _excerpt(code: str, excerpt: str) -> str:
    quotes = r"[\s\S]*?".join(map(re.escape, excerpt.split(" ... ")))
    found = re.search(f"^.*{quotes}.*", code, re.M)
    if found is None:
        raise UserError(f"The listing has no lines {excerpt!r}.")
    is_cut_short = found[0].startswith("def ") and found.end() < len(code)
    return f"{found[0]}\n{_indent_after(code, found.end())}..." if is_cut_short else found[0]


def _indent_after(code: str, position: int) -> str:
    """The indentation of the next line that has text."""
    rest = code[position:].lstrip("\n")
    return rest[: len(rest) - len(rest.lstrip())]


def expand(code: str) -> str:
    """Replace each directive in a cell with the definitions that it names."""
    return DIRECTIVE.sub(lambda match: _listing(match[1], match[2].split()), code)


def _listing(module: str, names: list[str]) -> str:
    definitions = (_definition(_import_name(module), name) for name in names)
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
