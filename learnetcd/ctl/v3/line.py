"""The command line with `ETCDCTL_API=3`: find the verb, parse its flags, and call it.

    learnetcd ctl [flags] VERB [flags] [arguments]

Source: spf13/cobra 1.1, command.go; etcd 3.4 etcdctl/ctlv3/ctl.go.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from importlib import import_module

from learnetcd.ctl import help as helps
from learnetcd.ctl.call import Call
from learnetcd.ctl.client import EndpointClient
from learnetcd.ctl.credentials import prompt_password
from learnetcd.ctl.explain import explained
from learnetcd.ctl.failures import CommandEnded, RequestError
from learnetcd.ctl.flags import Flag, UsageError, Value
from learnetcd.ctl.help import PROGRAM, SPOKEN_VERSION
from learnetcd.ctl.v3.failures import NO_CONNECTION, REFUSED, error, misused
from learnetcd.ctl.v3.flags import parse
from learnetcd.ctl.v3.hints import hint
from learnetcd.ctl.v3.settings import GLOBAL_FLAGS, settings, with_variables
from learnetcd.ctl.v3.verbs import GROUPS, VERBS, find
from learnetcd.ctl.verbs import HELP, Verb
from learnetcd.errors import UserError


def execute(words: Sequence[str], before: Mapping[str, Value] | None = None) -> None:
    """Run a command line, or raise `CommandEnded`. `before` holds the shell's global flags."""
    flags = (*GLOBAL_FLAGS, HELP)
    said_here, rest = read(flags, words, "", up_to_a_word=True)
    message = {**(before or {}), **said_here}
    if rest[:1] == ["help"]:
        message["help"], rest = True, rest[1:]
    name, rest = rest[0] if rest else "", rest[1:]
    if name in GROUPS:
        more, rest = read(flags, rest, name, up_to_a_word=True)
        message |= more
        name, rest = " ".join([name, *rest[:1]]), rest[1:]
    verb = find(name)
    if verb is None:
        group = name.partition(" ")[0]
        if hint(name) or (name and group not in GROUPS):
            raise unknown(name)
        print(help_of(group))
        return
    command: list[str] = []
    if name == "watch" and "--" in rest:  # for the others, `--` only ends the flags
        at = rest.index("--")
        rest, command = rest[:at], rest[at:]
    more, arguments = read((*flags, *verb.flags), rest, name)
    message |= more
    if message.get("help"):
        print(helps.of_a_verb(verb))
    else:
        execute_verb(verb, message, arguments + command)


def execute_verb(verb: Verb, message: dict[str, Value], arguments: Sequence[str]) -> None:
    """Call the function of a verb."""
    if verb.exactly not in (None, len(arguments)):
        raise misused(verb.otherwise)
    message = with_password(with_variables(message, os.environ))
    chosen = settings(message)
    call = Call(chosen, message, arguments, EndpointClient(chosen), message)
    if chosen.explain:
        explained(call.client, partial(work, verb, call))
    else:
        work(verb, call)


def with_password(message: dict[str, Value]) -> dict[str, Value]:
    """Ask for the password of a user, if it was not given."""
    user = str(message.get("user", ""))
    if not user or ":" in user or message.get("password"):
        return message
    return {**message, "password": prompt_password("Password: ")}


def work(verb: Verb, call: Call) -> None:
    """Log in if there is a user, then call the function of the verb."""
    module, name = verb.work.split(":")
    function: Callable[[Call], None] = getattr(import_module(f"learnetcd.ctl.{module}"), name)
    try:
        if call.settings.username:
            log_in(call)
        function(call)
    except RequestError as failure:
        raise error(failure) from None
    except UserError as problem:
        raise error(str(problem)) from None


def log_in(call: Call) -> None:
    """Authenticate, or end the command."""
    try:
        authenticate(call)
    except RequestError as failure:
        if str(failure) != "etcdserver: authentication is not enabled":
            raise error(failure, NO_CONNECTION) from None


def authenticate(call: Call) -> None:
    """Get a token for the user, and send it with each request."""
    from learnetcd.core.wire.rpcpb.auth import AuthenticateRequest, AuthenticateResponse
    from learnetcd.ctl.v3.gateway import send_request  # lazy imports: few commands authenticate

    name, colon, password = call.settings.username.partition(":")
    request = AuthenticateRequest(name, password if colon else call.text("password"))
    response = send_request(call.client, "auth/authenticate", request, AuthenticateResponse)
    call.client.headers["Authorization"] = response.token


def version(call: Call) -> None:
    """Print the etcdctl version whose output `ctl` reproduces."""
    print(f"etcdctl version: {SPOKEN_VERSION}\nAPI version: 3.4")


# --- help, and mistakes on the command line -----------------------------------------------------


def read(
    flags: Sequence[Flag], words: Sequence[str], name: str, *, up_to_a_word: bool = False
) -> tuple[dict[str, Value], list[str]]:
    """Parse flags; on failure, report the error and point to the help."""
    try:
        return parse(flags, words, up_to_a_word=up_to_a_word)
    except UsageError as misuse:
        how = " ".join([PROGRAM, *name.split(), "--help"])
        raise CommandEnded(REFUSED, f"Error: {misuse}\nRun '{how}' for usage.\n") from None


def unknown(name: str) -> CommandEnded:
    """Return the error for an unknown verb, which etcdctl prints twice."""
    what = f'Error: unknown command "{name}" for "{PROGRAM}"\n'
    return CommandEnded(REFUSED, f"{what}Run '{PROGRAM} --help' for usage.\n{what}{hint(name)}")


def help_of(group: str) -> str:
    """Return the help: all verbs or those of a group, and the global flags."""
    listed = [(verb.name, verb.usage) for verb in VERBS if verb.name.startswith(group)]
    return helps.sections(
        ("NAME", f"{PROGRAM} - A simple command line client for etcd's v3 API."),
        ("USAGE", " ".join([PROGRAM, *group.split(), "command [options] [arguments...]"])),
        ("COMMANDS", helps.columns(listed)),
        ("GLOBAL OPTIONS", helps.options([*GLOBAL_FLAGS, HELP])),
    )
