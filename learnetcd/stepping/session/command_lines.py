"""Translate an etcdctl command line such as `mk /msg hello` into the request it would send.

    request_of("set --ttl 5 /msg hello")        put /msg=hello (ttl 5)
    request_of("mk --in-order /queue s1")       post /queue=s1
    request_of("rm --with-value old /msg")      delete /msg (prev_value old)

This lets a simulated cluster accept the same command lines as a real one. `learnetcd ctl` itself
parses the verb and flags and builds the request, which is intercepted before it is sent.

Left out: verbs that need a server, such as `member` and `backup`, and `exec-watch`.
"""

import shlex
from typing import NoReturn

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.api_v2 import keys
from learnetcd.etcd.api_v2.curl import encode_form
from learnetcd.etcd.api_v2.form import Form, add_pairs
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import KEYS, EndpointClient
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.failures import CommandEnded, usage_error
from learnetcd.etcd.etcdctl.flags import UsageError, move_flags_first, parse
from learnetcd.etcd.etcdctl.hints import find_ignored_flag
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS, settings
from learnetcd.etcd.etcdctl.verbs import VERBS
from learnetcd.etcd.member.request import KeyRequest, WatchRequest

KEY_VERBS = {
    verb.name: verb
    for verb in VERBS
    if verb.handler.startswith(("write_commands:", "read_commands:")) or verb.name == "watch"
}
"""The verbs that operate on the store."""
SERVER_ONLY_FLAGS = {"username", "ca-file", "cert-file", "key-file", "explain"}
"""Global flags that a simulation cannot honor. The others only say how to reach the member and
print its response, which the caller decides here."""


def request_of(line: str) -> KeyRequest | WatchRequest:
    """Return the request of a command line; a `UserError` says what is wrong with the line."""
    try:
        args = shlex.split(line)
        if args[:1] == ["etcdctl"]:
            args = args[1:]
        global_flags, args = parse(GLOBAL_FLAGS, args)
        name = args[0] if args else ""
        if name not in KEY_VERBS:
            raise unknown_name_error("verb", name, KEY_VERBS)
        verb = KEY_VERBS[name]
        flags, arguments = parse(verb.flags, move_flags_first(verb.flags, args[1:]))
    except (ValueError, UsageError) as error:
        raise UserError(f"{line!r} is not a valid etcdctl command: {error}.") from None
    if "--" not in args and (flag := find_ignored_flag(verb, arguments)):
        raise UserError(f"{line!r}: the v2 command `{name}` has no flag {flag!r}.")
    if unusable := sorted(global_flags.keys() & SERVER_ONLY_FLAGS):
        raise UserError(f"{line!r}: --{unusable[0]} does not apply to a simulated cluster.")
    execute = verb.load_handler()
    defaults = settings(flags={}, environment={})
    call = NoStdinCall(defaults, flags, arguments, CapturingClient(defaults), global_flags={})
    try:
        execute(call)  # never returns: the client raises instead of sending the request
    except RequestCaptured as captured:
        return parse_key_request(captured.request)
    except CommandEnded as end:
        reason = end.text.removeprefix("Error:").strip()
        raise UserError(f"{line!r}: {reason}.") from None
    raise AssertionError(f"{name} sends no request")


class RequestCaptured(Exception):
    """Raised to intercept the request that a verb has built."""

    def __init__(self, request: Request) -> None:
        super().__init__()
        self.request = request


class CapturingClient(EndpointClient):
    """A client that sends nothing."""

    def send_request(self, request: Request) -> NoReturn:
        """Abort the verb, capturing its request."""
        raise RequestCaptured(request)


class NoStdinCall(Call):
    """A call with no standard input, so all values must be on the command line."""

    def value(self) -> str:
        """Return the second argument."""
        if len(self.arguments) < 2:  # key and value
            raise usage_error("value required")
        return self.arguments[1]


def parse_key_request(request: Request) -> KeyRequest | WatchRequest:
    """Read the parameters of a request, as a member does."""
    form: Form = {}
    add_pairs(form, request.body or "")
    add_pairs(form, encode_form(request.query))
    key = request.path.removeprefix(KEYS) or "/"
    return keys.parse_request(request.method, key, form)
