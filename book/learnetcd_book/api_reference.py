"""The API reference: one page for each public module, generated from signatures and docstrings.

`public_api.toml` lists the modules, their names and the members of their classes. The pages show
exactly what it lists, so a new name in the source is internal until someone adds it there.

Griffe reads the source without importing it. The docstrings are Markdown, so the pages are written
as MyST with Sphinx's Python directives, rather than through autodoc, which expects rST.
"""

import re
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import TypeAlias

import griffe
from griffe import ParameterKind

import learnetcd
from learnetcd.errors import UserError

LIST = Path(__file__).with_name("public_api.toml")

PUBLIC: dict[str, dict[str, list[str]]] = tomllib.loads(LIST.read_text(encoding="utf-8"))
"""For each public module, its public names, each with its public members."""

CONSTRUCTOR = "__init__"
"""Listed for the classes that programs construct. They only receive or catch the others."""

READING_ORDER = re.compile(r"\n\n(Pages|Modules), in reading order:.*?(?=\n\n|\Z)", re.DOTALL)
"""The paragraph of a package's docstring that lists its internal modules."""

_STARS = {ParameterKind.var_positional: "*", ParameterKind.var_keyword: "**"}

Definition: TypeAlias = griffe.Object | griffe.Alias


def load_package() -> Definition:
    """Read the source of `learnetcd`, which takes seconds."""
    source = Path(learnetcd.__file__).parents[1]
    return griffe.load("learnetcd", search_paths=[source], allow_inspection=False)


def reference_pages(package: Definition) -> dict[str, str]:
    """Return the text of each page by its file name, and the table of contents."""
    contents = "\n".join(["```{toctree}", ":maxdepth: 1", "", *PUBLIC, "```", ""])
    texts = {f"{path}.md": module_page(lookup_module(package, path)) for path in PUBLIC}
    return {**texts, "lists/api.md": contents}


def module_page(module: griffe.Module) -> str:
    """Return the page of one module."""
    introduction = READING_ORDER.sub("", docstring(module))
    heading = f"# {module.path}\n\n```{{py:module}} {module.path}\n```"
    entries = [
        definition_entry(lookup_name(module, name), members)
        for name, members in PUBLIC[module.path].items()
    ]
    return "\n\n".join([heading, introduction, *entries]) + "\n"


def lookup_module(package: Definition, path: str) -> griffe.Module:
    """Look up a listed module."""
    try:
        module: griffe.Module = package.modules_collection[path]
    except KeyError:
        raise missing_name_error(path) from None
    return module


def lookup_name(module: griffe.Module, name: str) -> Definition:
    """Look up a listed name. A function can hide the submodule that it was imported from."""
    if name not in module.members:
        raise missing_name_error(f"{module.path}.{name}")
    path = module.imports.get(name)
    return module.members[name] if path is None else module.modules_collection[path]


def lookup_members(definition: Definition, names: list[str]) -> dict[str, Definition]:
    """Look up the listed members of a class, which it may have inherited."""
    members = definition.all_members
    for name in names:
        if name not in members:
            raise missing_name_error(f"{definition.path}.{name}")
    return {name: members[name] for name in names}


def missing_name_error(path: str) -> UserError:
    """Return the error for a listed name that the source does not define."""
    return UserError(f"{LIST.name} lists {path}, which does not exist. Restore it, or unlist it.")


def definition_entry(definition: Definition, member_names: list[str]) -> str:
    """Return the directive for a class, function or constant, with the members of a class."""
    members = lookup_members(definition, member_names)
    if definition.is_class:
        signature = class_signature(definition, members.pop(CONSTRUCTOR, None))
        attributes_first = sorted(members.values(), key=lambda member: member.is_function)
        body = "\n\n".join([docstring(definition), *map(member_entry, attributes_first)])
        return directive("class", signature, body, fence=6)
    if definition.is_function:
        return function_entry("function", definition)
    return directive("data", definition.name, attribute_options(definition) + docstring(definition))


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


def class_signature(cls: Definition, constructor: Definition | None) -> str:
    """Return the name of a class, with the parameters of its constructor if that is public."""
    if constructor is None:
        return cls.name
    target = resolve(constructor)
    assert isinstance(target, griffe.Function)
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
