"""Tab completion for the v3 verbs, using the same bash, zsh and fish scripts as v2.

    lease g|               grant
    get --pre|             --prefix
    get /conf|             /config, /confirmed/        read from the cluster

The v3 API has no directories. To keep the list short when there are many keys, keys that are
identical up to the next slash are offered as a single candidate.
"""

from collections.abc import Callable, Mapping
from functools import partial

from learnetcd.etcd.etcdctl import completion as v2_completion
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.failures import CommandEnded, RequestError
from learnetcd.etcd.etcdctl.flags import UsageError, Value
from learnetcd.etcd.etcdctl.v3.commands import keys
from learnetcd.etcd.etcdctl.v3.flags import parse
from learnetcd.etcd.etcdctl.v3.gateway import send_request
from learnetcd.etcd.etcdctl.v3.programs import CTL, PROGRAMS, Program
from learnetcd.etcd.etcdctl.v3.settings import settings
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, RangeResponse
from learnetcd.util.text import bytes_to_text, text_to_bytes

MAX_KEYS = 1000
KEY_VERBS = ("get", "put", "del", "watch")


def completion(call: Call) -> None:
    """Print a shell's completion script or, when called by that script, the candidates."""
    v2_completion.run_completion(call, partial(candidates, program=PROGRAMS[call.program]))


def candidates(
    line: str,
    global_flags: Mapping[str, Value],
    program: Program = CTL,
    find_keys: Callable[[Mapping[str, Value], str], list[str]] | None = None,
) -> list[str]:
    """Return the candidates for the last word.

    `global_flags` holds the shell's global flags. `find_keys` replaces `complete_key`.
    """
    *args, last = line.split(" ")
    all_flags = [*program.flags, *(flag for verb in program.verbs for flag in verb.flags)]
    try:
        flags, args = parse(all_flags, [word for word in args if word])
    except UsageError:
        return []
    group = args[0] if args and program.is_group(args[0]) else ""
    words_in_name = 2 if group else 1
    verb = program.find(" ".join(args[:words_in_name]))
    if last.startswith("-"):
        names = (f"--{flag.name}" for flag in (verb or program).flags)
        return sorted(name for name in names if name.startswith(last))
    if verb is None:
        if len(args) >= words_in_name:
            return []
        return [name for name in program.subcommands(group) if name.startswith(last)]
    if verb.name not in KEY_VERBS:
        return []
    find_keys = find_keys or complete_key
    return find_keys({**global_flags, **flags}, last)


def complete_key(flags: Mapping[str, Value], start: str) -> list[str]:
    """Return the keys that begin with `start`, truncated after the next slash."""
    prefix = text_to_bytes(start)
    overrides = {"command-timeout": v2_completion.TIMEOUT_S, "curl": False}
    try:
        client = EndpointClient(settings({**flags, **overrides}))
        request = RangeRequest(
            prefix or keys.FIRST_KEY,
            keys.end_of_prefix(prefix),
            limit=MAX_KEYS,
            serializable=True,
            keys_only=True,
        )
        kvs = send_request(client, "kv/range", request, RangeResponse).kvs
    except RequestError, CommandEnded:
        return []
    names = (bytes_to_text(kv.key) for kv in kvs)
    return sorted({truncate_after_slash(name, len(start)) for name in names})


def truncate_after_slash(name: str, start: int) -> str:
    """Cut a key after its first slash from offset `start` on: `/maps/one` becomes `/maps/`."""
    slash = name.find("/", max(start, 1))  # a leading slash does not count
    return name if slash < 0 else name[: slash + 1]
