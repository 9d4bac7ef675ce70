"""Scripts: join ES modules into one script, so that the stage needs no build step.

    module("player/widget.js")      for anywidget, which takes one module as text
    script("player/stage.js")       an expression whose value has the module's exports

A page that was opened as a file may not import modules, and an exported run is a single file. Each
module becomes a function that returns its exports.

Only the forms that our modules use are supported: `import { a, b } from "./x.js"`,
`import a from "./x.js"`, `export default`, and `export` before a declaration.
"""

import posixpath
import re
from functools import cache
from importlib.resources import files

IMPORT = re.compile(r'^import (\{[^}]*\}|\w+) from "([^"]+)";$', re.MULTILINE)
"""Captures what is imported (`{ a, b }` or `a`), and the path."""
EXPORT = re.compile(r"^export ((?:const|class|function|async function) (\w+))", re.MULTILINE)
"""Captures the start of a declaration without `export`, and the name that it declares."""


def module(entry: str) -> str:
    """One ES module with the default export of `entry`."""
    return f"export default {script(entry)}.default;\n"


@cache
def script(entry: str) -> str:
    """A JavaScript expression that evaluates `entry` and the modules that it imports."""
    bodies: dict[str, str] = {}
    add_module(entry, bodies)
    defined = "".join(f'modules["{path}"] = {body};\n' for path, body in bodies.items())
    return f'((modules) => {{\n"use strict";\n{defined}return modules["{entry}"];\n}})({{}})'


def add_module(path: str, bodies: dict[str, str]) -> None:
    """Add a module to `bodies`, after the modules that it imports."""

    def link_import(statement: re.Match[str]) -> str:
        """Add the imported module, and return the lookup that replaces the statement."""
        names, relative_path = statement.groups()
        imported = posixpath.normpath(posixpath.join(posixpath.dirname(path), relative_path))
        if imported not in bodies:
            add_module(imported, bodies)
        if not names.startswith("{"):
            names = f"{{ default: {names} }}"
        return f'const {names} = modules["{imported}"];'

    source = IMPORT.sub(link_import, source_of(path))
    bodies[path] = _as_expression(source)


def _as_expression(source: str) -> str:
    """Wrap a module in a function that is called at once, and returns the module's exports."""
    exports = [name for _, name in EXPORT.findall(source)]
    source = EXPORT.sub(r"\1", source)
    if "\nexport default " in source:
        source = source.replace("\nexport default ", "\nconst defaultExport = ")
        exports.append("default: defaultExport")
    names = ", ".join(exports)
    return f"(() => {{\n{source}\nreturn {{ {names} }};\n}})()"


def source_of(path: str) -> str:
    """The text of a file of this package."""
    return files("learnetcd.views.widgets").joinpath(path).read_text(encoding="utf-8")
