"""Scripts: join ES modules into one script, so that the stage needs no build step.

    module("stage/widget.js")      for anywidget, which takes one module as text
    script("stage/stage.js")       an expression whose value has the module's exports

A page that was opened as a file may not import modules, and an exported run is a single file. Each
module becomes a function that returns its exports.

Only the forms that our modules use are supported: `import { a, b } from "./x.js"`,
`import a from "./x.js"`, `export default`, and `export` before a declaration.
"""

from __future__ import annotations

import posixpath
import re
from functools import cache
from importlib.resources import files

IMPORT = re.compile(r'^import (\{[^}]*\}|\w+) from "([^"]+)";$', re.MULTILINE)
EXPORT = re.compile(r"^export ((?:const|class|function|async function) (\w+))", re.MULTILINE)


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

    def resolve(found: re.Match[str]) -> str:
        imported = posixpath.normpath(posixpath.join(posixpath.dirname(path), found[2]))
        if imported not in bodies:
            add_module(imported, bodies)
        names = found[1] if found[1].startswith("{") else f"{{ default: {found[1]} }}"
        return f'const {names} = modules["{imported}"];'

    source = IMPORT.sub(resolve, source_of(path))
    exports = [name for _, name in EXPORT.findall(source)]
    source = EXPORT.sub(r"\1", source)
    if "\nexport default " in source:
        source = source.replace("\nexport default ", "\nconst defaultExport = ")
        exports.append("default: defaultExport")
    bodies[path] = f"(() => {{\n{source}\nreturn {{ {', '.join(exports)} }};\n}})()"


def source_of(path: str) -> str:
    """The text of a file of this package."""
    return files("learnetcd.widgets").joinpath(path).read_text(encoding="utf-8")
