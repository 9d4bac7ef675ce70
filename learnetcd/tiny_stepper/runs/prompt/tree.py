"""The v2 commands for keys that the user can type after `$`. They need `layers=True`.

>>> parse_key_command(["mkdir", "/a", "--ttl", "5"]).options
{'prevExist': 'false', 'dir': 'true', 'ttl': '5'}
"""

from collections.abc import Sequence
from dataclasses import replace
from urllib.parse import parse_qsl

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.client import KEYS
from learnetcd.etcd.etcdctl.flags import UsageError, parse
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator import etcdctl

REFUSALS = {
    "exec-watch": "`exec-watch` runs a program, which the simulator cannot. Use `watch --forever`.",
    "backup": "`backup` copies etcd's files, which a tiny member lacks. "
    "To step a backup, run `learnetcd tui --scenario restore`.",
}
DEFAULTS = {"recursive": "false", "sorted": "false", "waitIndex": "0"}
"""The parameters that etcdctl sends although they change nothing."""


def verb_first(words: Sequence[str]) -> list[str]:
    """Move v2's global flags behind the verb. Return nothing if there are others before it."""
    try:
        _, rest = parse(GLOBAL_FLAGS, words)
    except UsageError:
        return []
    return [*rest[:1], *words[: len(words) - len(rest)], *rest[1:]] if rest else []


def parse_key_command(words: Sequence[str]) -> Command:
    """Parse a command that starts with its verb, or raise `UserError`."""
    if words[0] in REFUSALS:
        raise UserError(REFUSALS[words[0]])
    output, request, _ = etcdctl.run(words, responses=[])
    if request is None:
        raise UserError(output.strip())
    form = {**request.query, **dict(parse_qsl(request.body or "", keep_blank_values=True))}
    value, quorum, wait = (form.pop(name, None) for name in ("value", "quorum", "wait"))
    options = {name: text for name, text in form.items() if DEFAULTS.get(name) != text}
    if request.path != KEYS and not request.path.startswith(f"{KEYS}/"):
        raise UserError("Expected a key below /, but `..` leads out of the keys.")
    key = request.path.removeprefix(KEYS).strip("/")
    command = Command("put", key=key, value=value, options=options, words=tuple(words))
    match request.method:
        case "GET":
            return replace(command, verb="watch" if wait else "get", is_local=quorum == "false")
        case "DELETE":
            return replace(command, verb="delete")
    return replace(command, is_in_order=request.method == "POST")
