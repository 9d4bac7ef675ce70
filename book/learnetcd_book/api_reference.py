"""The API reference: one page for each public module, generated from signatures and docstrings.

`PUBLIC` defines the Python interface that later versions keep working (`docs/compatibility.md`), so
adding a module to it is a promise. A module's public names are those in its `__all__`; without one,
they are the names that it defines. A class is listed with its public members, including those that
it inherits from other classes of learnetcd.

Griffe reads the source without importing it. The docstrings are Markdown, so the pages are written
as MyST with Sphinx's Python directives, rather than through autodoc, which expects rST.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path

import griffe
from griffe import ParameterKind

import learnetcd

RECIPES = ("discovery", "pubsub", "balance", "coordinate", "lock", "queue", "election")
PUBLIC = (
    "learnetcd",
    "learnetcd.events",
    "learnetcd.client",
    "learnetcd.client.v3",
    *(f"learnetcd.recipes.{name}" for name in RECIPES),
    "learnetcd.recipes.presence",
    "learnetcd.widgets",
    "learnetcd.session.session",
    "learnetcd.session.views",
    "learnetcd.student_code",
    "learnetcd.core.raft",
    "learnetcd.core.member.member",
    "learnetcd.core.member.inputs",
    "learnetcd.core.member.effects",
)

CONSTRUCTED = (
    "learnetcd.Cluster",
    "learnetcd.LiveCluster",
    "learnetcd.TinyCluster",
    "learnetcd.client.*Client",
    "learnetcd.client.*Credentials",
    "learnetcd.client.Mirror",
    "learnetcd.client.v3.Files",
    "learnetcd.client.v3.Key",
    "learnetcd.recipes.balance.*",
    "learnetcd.recipes.lock.Storage",
    "learnetcd.recipes.presence.Presence",
    "learnetcd.widgets.*",
    "learnetcd.session.session.Subject",
    "learnetcd.student_code.*",
    "learnetcd.core.raft.Config",
    "learnetcd.core.raft.Raft",
    "learnetcd.core.member.*",
)
"""The classes whose constructors are shown. Programs only receive or catch the others."""

READING_ORDER = re.compile(r"\n\n(Pages|Modules), in reading order:.*?(?=\n\n|\Z)", re.DOTALL)
"""The paragraph of a package's docstring that lists its internal modules."""

_STARS = {ParameterKind.var_positional: "*", ParameterKind.var_keyword: "**"}

Definition = griffe.Object | griffe.Alias


def reference_pages() -> dict[str, str]:
    """Return the text of each page by its file name, and the table of contents."""
    source = Path(learnetcd.__file__).parents[1]
    package = griffe.load("learnetcd", search_paths=[source], allow_inspection=False)
    contents = "\n".join(["```{toctree}", ":maxdepth: 1", "", *PUBLIC, "```", ""])
    texts = {f"{name}.md": module_page(package.modules_collection[name]) for name in PUBLIC}
    return {**texts, "lists/api.md": contents}


def module_page(module: griffe.Module) -> str:
    """Return the page of one module."""
    introduction = READING_ORDER.sub("", docstring(module))
    heading = f"# {module.path}\n\n```{{py:module}} {module.path}\n```"
    entries = [definition_entry(module, definition) for definition in public_names(module)]
    return "\n\n".join([heading, introduction, *entries]) + "\n"


def public_names(module: griffe.Module) -> list[Definition]:
    """Return the definitions of a module's public names."""
    if module.exports is None:
        return [
            member for member in module.members.values() if not member.is_alias and member.is_public
        ]
    exports = [lookup_export(module, str(name)) for name in module.exports]
    return [export for export in exports if export.path not in PUBLIC]  # a module has its own page


def lookup_export(module: griffe.Module, name: str) -> Definition:
    """Look up an exported name. A function can hide the submodule that it was imported from."""
    path = module.imports.get(name)
    return module.members[name] if path is None else module.modules_collection[path]


def definition_entry(module: griffe.Module, definition: Definition) -> str:
    """Return the directive for a class, function or constant, with the members of a class."""
    if definition.is_class:
        members = [member_entry(member) for member in public_members(definition)]
        body = "\n\n".join([docstring(definition), *members])
        return directive("class", class_signature(module, definition), body, fence=6)
    if definition.is_function:
        return function_entry("function", definition)
    return directive("data", definition.name, attribute_options(definition) + docstring(definition))


def public_members(cls: Definition) -> list[Definition]:
    """Return the attributes of a class, then its methods."""
    members = [member for name, member in cls.all_members.items() if not name.startswith("_")]
    return sorted(members, key=lambda member: member.is_function)


def member_entry(member: Definition) -> str:
    """Return the directive for a method or an attribute."""
    if member.is_function:
        return function_entry("method", member)
    # Attributes would outnumber the classes and methods in the page's table of contents.
    options = f":no-contents-entry:\n{attribute_options(member)}"
    return directive("attribute", member.name, options + docstring(member))


def function_entry(kind: str, function: Definition) -> str:
    """Return the directive for a function or a method."""
    target = resolve(function)
    assert isinstance(target, griffe.Function)
    flags = sorted(target.labels & {"async", "classmethod", "staticmethod"})
    returns = f" -> {target.returns}" if target.returns else ""
    signature = f"{function.name}({', '.join(format_parameters(target))}){returns}"
    options = "".join(f":{flag}:\n" for flag in flags)
    return directive(kind, signature, f"{options}\n{docstring(function)}")


def class_signature(module: griffe.Module, cls: Definition) -> str:
    """Return the name of a class, with its constructor's parameters if programs call it."""
    if not any(fnmatchcase(f"{module.path}.{cls.name}", pattern) for pattern in CONSTRUCTED):
        return cls.name
    constructor = cls.all_members.get("__init__")
    target = resolve(constructor) if constructor else None
    if not isinstance(target, griffe.Function):
        return cls.name
    return f"{cls.name}({', '.join(format_parameters(target))})"


def format_parameters(function: griffe.Function) -> Iterator[str]:
    """Yield the parameters as they are written in the source, without `self`."""
    is_after_star = False  # keyword-only parameters must follow `*args` or a bare `*`
    for parameter in function.parameters:
        if parameter.name in ("self", "cls"):
            continue
        prefix = _STARS.get(parameter.kind, "") if parameter.kind else ""
        if prefix:
            is_after_star = True
        elif parameter.kind is ParameterKind.keyword_only and not is_after_star:
            yield "*"
            is_after_star = True
        annotation = f": {parameter.annotation}" if parameter.annotation else ""
        # Griffe gives `*args` and `**options` an empty default, which the source does not have.
        default = f" = {parameter.default}" if parameter.default and not prefix else ""
        yield f"{prefix}{parameter.name}{annotation}{default}"


def attribute_options(attribute: Definition) -> str:
    """Return the option that shows the type of an attribute, if it has an annotation."""
    annotation = getattr(resolve(attribute), "annotation", None)
    return f":type: {annotation}\n\n" if annotation else "\n"


def resolve(definition: Definition) -> griffe.Object:
    """Follow imports and inheritance to the definition itself."""
    return definition.final_target if isinstance(definition, griffe.Alias) else definition


def docstring(definition: Definition) -> str:
    """Return a docstring, or an empty text."""
    return definition.docstring.value if definition.docstring else ""


def directive(kind: str, signature: str, body: str, fence: int = 4) -> str:
    """Return a directive of Sphinx's Python domain. An outer directive needs a longer fence."""
    backticks = "`" * fence
    return f"{backticks}{{py:{kind}}} {signature}\n{body}\n{backticks}"
