"""The part of `jq` that selects values by path, as in `jq -r '.[0].Status.header.revision'`."""

from __future__ import annotations

import json
import re
from typing import TYPE_CHECKING

from learnetcd.prompt.shell.scheduler import Steps
from learnetcd.prompt.shell.syntax import UnsupportedError
from learnetcd.prompt.shell.utilities import UsageError, open_input, parse_options

if TYPE_CHECKING:
    from learnetcd.prompt.shell.interpreter import Context

STEP = r"\.([A-Za-z_]\w*)|\.?\[(\d{0,9})\]"


def run(context: Context, arguments: list[str]) -> Steps[int]:
    """Print what a path selects in each JSON value of the input."""
    options, rest = parse_options("jq", arguments, "rc")
    path, *files = rest or ["."]
    if not all(re.fullmatch(rf"\.|(?=\.)({STEP})+", part.strip()) for part in path.split("|")):
        raise UnsupportedError(
            "this filter for `jq`", "It has paths, such as '.[0].Status.leader'."
        )
    text, values = (yield from open_input(context, "jq", files).read_all()), list[object]()
    try:
        while text := text.lstrip():
            value, end = json.JSONDecoder().raw_decode(text)
            values, text = [*values, value], text[end:]
    except (ValueError, RecursionError):
        raise UsageError("parse error: the input is not JSON. Give etcdctl `-w json`.") from None
    for name, index in re.findall(STEP, path):
        values = [selected for value in values for selected in _select(value, name, index)]
    indent, colon = (None, ":") if "c" in options else (2, ": ")
    for value in values:
        text = json.dumps(value, ensure_ascii=False, indent=indent, separators=(",", colon))
        context.stdout.write(f"{value if 'r' in options and isinstance(value, str) else text}\n")
    return 0


def _select(value: object, name: str, index: str) -> list[object]:
    if value is None and (name or index):
        return [None]
    if isinstance(value, dict) and not index:
        return [value.get(name)] if name else list(value.values())
    if isinstance(value, list) and not name:
        return (value[int(index) :][:1] or [None]) if index else value
    advice = " Start with .[0] or .[]" if isinstance(value, list) else ""
    raise UsageError(f"error: cannot index this value with {name or index or '[]'}.{advice}", 5)
