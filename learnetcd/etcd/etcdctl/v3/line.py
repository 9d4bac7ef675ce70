"""The v3 command line: find the verb, parse its flags, and call it.

    learnetcd etcdctl [flags] VERB [flags] [arguments]

Source: spf13/cobra 1.1, command.go; etcd 3.4 etcdctl/ctlv3/ctl.go.
"""

from collections.abc import Mapping, Sequence
from functools import partial

from learnetcd import __version__
from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl import help as helps
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.credentials import prompt_password
from learnetcd.etcd.etcdctl.explain import run_and_explain
from learnetcd.etcd.etcdctl.failures import CommandEnded, RequestError
from learnetcd.etcd.etcdctl.flags import Flag, UsageError, Value
from learnetcd.etcd.etcdctl.help import EMULATED_VERSION
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.v3.failures import NO_CONNECTION, REJECTED, bad_arguments_error, error
from learnetcd.etcd.etcdctl.v3.flags import parse
from learnetcd.etcd.etcdctl.v3.hints import hint, report_unsupported_flags
from learnetcd.etcd.etcdctl.v3.lookup import find_matching_verbs, split_verb
from learnetcd.etcd.etcdctl.v3.programs import CTL, ETCDCTL, ETCDUTL, Program
from learnetcd.etcd.etcdctl.v3.settings import (
    conflict_warnings,
    fill_flags_from_environment,
    settings,
)
from learnetcd.etcd.etcdctl.verbs import HELP, Verb


def execute(
    args: Sequence[str], global_flags: Mapping[str, Value] | None = None, program: Program = CTL
) -> None:
    """Run a command line, or raise `CommandEnded`.

    `global_flags` holds the shell's global flags.
    """
    flags = (*program.flags, HELP)
    name, rest = split_verb(program, args)
    verb = program.find(name)
    if verb is None:
        host().write(f"{help_without_verb(program, name, rest)}\n")
        return
    command: list[str] = []
    if name == "watch" and "--" in rest:  # for the others, `--` only ends the flags
        separator = rest.index("--")
        command = rest[separator:]
        rest = rest[:separator]
    given, arguments = parse_flags(program, (*flags, *verb.flags), rest, name)
    flag_values = {**(global_flags or {}), **given}
    if flag_values.get("help"):
        host().write(f"{helps.verb_help(verb, str(program))}\n")
        return
    if needs_server(verb, flag_values):
        given_globals = [flag.name for flag in program.flags if flag.name in given]
        host().write_error(conflict_warnings(given_globals, host().environment))
    execute_verb(verb, flag_values, arguments + command, program)


def execute_verb(
    verb: Verb, flag_values: dict[str, Value], arguments: Sequence[str], program: Program = CTL
) -> None:
    """Build the settings and the client for a verb, then run it."""
    if verb.argument_count not in (None, len(arguments)):
        raise bad_arguments_error(verb.argument_error)
    flag_values = fill_flags_from_environment(flag_values, host().environment, program.flags)
    if needs_server(verb, flag_values):
        flag_values = prompt_for_missing_password(flag_values)
        call_settings = settings(flag_values)
    else:
        # Ignore endpoints and certificates: an alias or a variable may set them for every command.
        call_settings = settings({"write-out": flag_values.get("write-out", "simple")})
    if program is not CTL:
        report_unsupported_flags(flag_values, needs_server=needs_server(verb, flag_values))
    client = host().connect(call_settings)
    # In v3, global flags and the verb's flags are parsed together, so one mapping serves as both.
    call = Call(call_settings, flag_values, arguments, client, flag_values, program.name)
    if flag_values.get("explain"):
        run_and_explain(call.client, partial(run_verb, verb, call))
    else:
        run_verb(verb, call)


def needs_server(verb: Verb, flags: Mapping[str, Value]) -> bool:
    """Whether a command connects to a member, as opposed to working on files."""
    if flags.get("snapshot") or flags.get("data-dir"):
        return False
    return verb.endpoint_mode != "none"


def prompt_for_missing_password(flag_values: dict[str, Value]) -> dict[str, Value]:
    """Ask for the password of a user, if it was not given."""
    user = str(flag_values.get("user", ""))
    if not user or ":" in user or flag_values.get("password"):
        return flag_values
    return {**flag_values, "password": prompt_password("Password: ")}


def run_verb(verb: Verb, call: Call) -> None:
    """Log in if there is a user, then call the function of the verb."""
    function = host().simulated_verb(verb.name) or verb.load_handler()
    try:
        if call.settings.username:
            log_in(call)
        function(call)
    except RequestError as failure:
        raise error(failure) from None
    except UserError as problem:
        raise error(str(problem)) from None


def log_in(call: Call) -> None:
    """Authenticate, or end the command. A cluster without authentication accepts any user."""
    try:
        authenticate(call)
    except RequestError as failure:
        if str(failure) != "etcdserver: authentication is not enabled":
            raise error(failure, NO_CONNECTION) from None


def authenticate(call: Call) -> None:
    """Get a token for the user, and send it with each request."""
    from learnetcd.etcd.etcdctl.v3.gateway import (
        send_request,  # lazy imports: few commands authenticate
    )
    from learnetcd.etcd.wire.rpcpb.auth import AuthenticateRequest, AuthenticateResponse

    name = call.settings.username
    password = call.text("password")
    if not password:  # otherwise a colon is part of the name
        name, _, password = name.partition(":")
    request = AuthenticateRequest(name, password)
    response = send_request(call.client, "auth/authenticate", request, AuthenticateResponse)
    call.client.headers["Authorization"] = response.token


def version(call: Call) -> None:
    """Print the etcd version whose commands the program reproduces."""
    if call.emulates_etcd_3_6:
        host().write(f"{call.program} version: 3.6.0+learnetcd.{__version__}\nAPI version: 3.6\n")
    else:
        host().write(f"etcdctl version: {EMULATED_VERSION}\nAPI version: 3.4\n")


# --- help, and mistakes on the command line -----------------------------------------------------


def parse_flags(
    program: Program, flags: Sequence[Flag], args: Sequence[str], name: str
) -> tuple[dict[str, Value], list[str]]:
    """Parse flags; on failure, report the error and point to the help."""
    try:
        return parse(flags, args)
    except UsageError as failure:
        help_command = " ".join([str(program), *name.split(), "--help"])
        message = f"Error: {failure}\nRun '{help_command}' for usage.\n"
        raise CommandEnded(REJECTED, message) from None


def help_without_verb(program: Program, name: str, args: Sequence[str]) -> str:
    """Return the help for a line that names no verb, or raise `CommandEnded` if it is invalid."""
    first = name.partition(" ")[0]
    group = first if program.is_group(first) else ""
    # etcdctl 3.4 prints a group's help even if an unknown verb follows.
    ignores_unknown_verb = group != "" and program is CTL
    if name != group and not ignores_unknown_verb:
        raise unknown_verb_error(program, name)
    parse_flags(program, (*program.flags, HELP), args, group)  # only to reject invalid flags
    return format_help(program, group)


def unknown_verb_error(program: Program, name: str) -> CommandEnded:
    """Return the error for an unknown verb, which etcdctl 3.4 prints twice."""
    problem = f'Error: unknown command "{name}" for "{program}"\n'
    text = f"{problem}Run '{program} --help' for usage.\n"
    if program is CTL:
        text += problem
    return CommandEnded(REJECTED, text + suggest_verb(program, name))


def suggest_verb(program: Program, name: str) -> str:
    """Return a line that says what to type instead of an unknown verb, or nothing."""
    if known_hint := hint(name, program.name):
        return known_hint
    other = ETCDCTL if program is ETCDUTL else ETCDUTL
    if other.find(name) or other.is_group(name):
        return f"Type `{other} {name}` instead.\n"
    group, _, word = name.rpartition(" ")
    if matches := find_matching_verbs(program, group, word):
        return f"`{word}` is ambiguous: {', '.join(matches)}.\n"
    return ""


def format_help(program: Program, group: str) -> str:
    """Return the help: all verbs or those of a group, and the global flags."""
    commands = [(verb.name, verb.usage) for verb in program.verbs if verb.name.startswith(group)]
    return helps.format_sections(
        ("NAME", f"{program} - {program.summary}"),
        ("USAGE", " ".join([str(program), *group.split(), "command [options] [arguments...]"])),
        ("COMMANDS", helps.format_columns(commands)),
        ("GLOBAL OPTIONS", helps.format_options([*program.flags, HELP])),
    )
