"""The part of `jq` that selects values by path, as in `jq -r '.[0].Status.header.revision'`."""

import base64
import json
import re

from learnetcd.stepping.prompt.shell.arguments import Options, UsageError, open_input, parse_options
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.util.shell.syntax import UnsupportedError

STEP = r"\.([A-Za-z_]\w*)|\.?\[(\d{0,9})\]"
"""One step of a path: `.name`, `[0]` or `[]`."""
PATH = re.compile(rf"\.|(?=\.)({STEP})+")
"""A lone dot, or steps of which the first begins with a dot."""
EXIT_FILTER_FAILED = 5


def run(context: Context, arguments: list[str]) -> Steps[int]:
    """Print what a path selects in each JSON value of the input."""
    options, operands = parse_options("jq", arguments)
    program, *files = operands or ["."]
    path, decodes = _parse_filter(program)
    reader = open_input(context, "jq", files)
    text = ""
    while line := (yield from reader.read_line()):
        text += line
        try:
            document = json.loads(text)
        except ValueError, RecursionError:
            continue  # the value may continue on the next line
        text = ""
        for value in _follow(document, path):
            result = _decode(value) if decodes else value
            context.stdout.write(f"{_format(result, options)}\n")
    if text.strip():
        raise UsageError("parse error: the input is not JSON. Give etcdctl `-w json`.")
    return 0


def _parse_filter(program: str) -> tuple[str, bool]:
    """Return the path of a filter, and whether `@base64d` follows it."""
    path, _, decoder = re.sub(r"\s*\|\s*", "|", program).partition("|@")
    is_path = all(PATH.fullmatch(part.strip()) for part in path.split("|"))
    if not is_path or decoder not in ("", "base64d"):
        advice = "It has paths, such as '.[0].Status.leader' or '.kvs[].key | @base64d'."
        raise UnsupportedError("this filter for `jq`", advice)
    return path, bool(decoder)


def _follow(document: object, path: str) -> list[object]:
    values = [document]
    for name, index in re.findall(STEP, path):
        values = [selected for value in values for selected in _select(value, name, index)]
    return values


def _decode(value: object) -> str:
    try:
        return base64.b64decode(str(value), validate=True).decode(errors="replace")
    except ValueError:
        raise UsageError(f"error: {value!r} is not valid base64 data", EXIT_FILTER_FAILED) from None


def _select(value: object, name: str, index: str) -> list[object]:
    """Apply one step: `.name`, `[index]`, or `[]` if both are empty."""
    match value:
        case None if name or index:
            return [None]
        case dict() if name:
            return [value.get(name)]
        case dict() if not index:
            return list(value.values())
        case list() if index and int(index) < len(value):
            return [value[int(index)]]
        case list() if index:
            return [None]
        case list() if not name:
            return value
    message = f"error: cannot index this value with {name or index or '[]'}."
    if isinstance(value, list):
        message += " Start with .[0] or .[]"
    raise UsageError(message, EXIT_FILTER_FAILED)


def _format(value: object, options: Options) -> str:
    if "r" in options and isinstance(value, str):
        return value
    if "c" in options:
        return json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return json.dumps(value, ensure_ascii=False, indent=2)
