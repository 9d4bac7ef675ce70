"""The `ctl` command line: find the verb, parse its flags, and call it.

    learnetcd ctl [global flags] VERB [flags] [arguments]

The words come from a shell, or from the prompt of `learnetcd ctl shell`.

Source: urfave/cli 1.22, app.go, command.go.
"""

from collections.abc import Callable, Mapping, Sequence
from functools import partial

from learnetcd.etcd.etcdctl import help as helps
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.explain import run_and_explain
from learnetcd.etcd.etcdctl.failures import BAD_USAGE, NO_SUCH_VERB, CommandEnded
from learnetcd.etcd.etcdctl.flags import Flag, UsageError, Value, move_flags_first, parse
from learnetcd.etcd.etcdctl.hints import check_ignored_flags, flag_hint, verb_hint
from learnetcd.etcd.etcdctl.host import host, print_line
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS, settings
from learnetcd.etcd.etcdctl.verbs import GROUPS, HELP, VERSION, Verb, find


def execute(args: Sequence[str], inherited_flags: Mapping[str, Value] | None = None) -> None:
    """Run a command line, or raise `CommandEnded`.

    `inherited_flags` holds the shell's global flags.
    """
    accepted_flags = (*GLOBAL_FLAGS, HELP, VERSION)
    given_flags, rest = parse_flags(accepted_flags, args, helps.program_help, punctuation=".")
    global_flags = {**(inherited_flags or {}), **given_flags}
    if global_flags.get("help"):
        print_line(helps.program_help())
    elif global_flags.get("version"):
        print_line(helps.VERSION_TEXT)
    elif rest and rest[0] in GROUPS:
        execute_in_group(rest[0], rest[1:], global_flags)
    elif rest and rest[0] not in ("help", "h"):
        execute_verb(rest[0], rest[1:], global_flags)
    else:
        print_line(format_help(rest[1:]))


def execute_in_group(group: str, args: Sequence[str], global_flags: dict[str, Value]) -> None:
    """Run a verb of a group, such as `member list`."""
    get_help = partial(helps.group_help, group)
    flags, rest = parse_flags((HELP,), args, get_help, punctuation=".")
    if flags.get("help") or not rest or rest[0] in ("help", "h"):
        print_line(get_help())
    else:
        execute_verb(rest[0], rest[1:], global_flags, group)


def execute_verb(
    name: str, args: Sequence[str], global_flags: dict[str, Value], group: str = ""
) -> None:
    """Read the flags of a verb, and call it."""
    verb = find(f"{group} {name}".strip())
    if verb is None:
        raise unknown_verb_error(name, group)
    accepted_flags = (*verb.flags, HELP)
    get_help = partial(helps.verb_help, verb)
    flags, arguments = parse_flags(
        accepted_flags,
        move_flags_first(accepted_flags, args),
        get_help,
        punctuation=":",
        verb=verb.name,
    )
    if flags.get("help"):
        print_line(get_help())
        return
    if verb.argument_count not in (None, len(arguments)):
        raise CommandEnded(BAD_USAGE, f"{verb.argument_error}\n")
    call_settings = settings(global_flags, host().environment)
    if "--" not in args:  # with it, words that look like flags are meant as arguments
        check_ignored_flags(verb, arguments, call_settings.endpoints)
    call = Call(call_settings, flags, arguments, host().connect_v2(call_settings), global_flags)
    if call_settings.explain:
        run_and_explain(call.client, partial(run_verb, verb, call))
    else:
        run_verb(verb, call)


def run_verb(verb: Verb, call: Call) -> None:
    """Prepare the client, then call the function of the verb."""
    if verb.endpoint_mode != "none":
        call.client.add_credentials()
    if verb.endpoint_mode == "synced":
        call.client.sync()
    elif verb.endpoint_mode == "given":
        call.client.show_endpoints()
    verb.load_handler()(call)


# --- mistakes on the command line ---------------------------------------------------------------


def parse_flags(
    flags: Sequence[Flag],
    args: Sequence[str],
    get_help: Callable[[], str],
    punctuation: str,
    verb: str = "",
) -> tuple[dict[str, Value], list[str]]:
    """Parse flags; if that fails, print the error and the help.

    etcdctl's `punctuation` after "Incorrect Usage" is a colon for a verb, and otherwise a period.
    """
    try:
        return parse(flags, args)
    except UsageError as error:
        print_line(f"Incorrect Usage{punctuation} {error}\n")
        print_line(get_help())
        _, is_undefined, flag = str(error).partition("not defined: -")
        hint = flag_hint(verb, flag) if is_undefined else ""
        raise CommandEnded(BAD_USAGE, f"{error}\n{hint}") from None


def unknown_verb_error(name: str, group: str = "") -> CommandEnded:
    """Return etcdctl's error for an unknown verb."""
    hint = verb_hint(f"{group} {name}".strip())
    return CommandEnded(NO_SUCH_VERB, f"No help topic for '{name}'\n{hint}")


def format_help(args: Sequence[str]) -> str:
    """Return the help for a verb, for a group, or for the program."""
    if not args or args[0] in ("help", "h"):
        return helps.program_help()
    if args[0] in GROUPS:
        return helps.group_help(args[0])
    verb = find(args[0])
    if verb is None:
        raise unknown_verb_error(args[0])
    return helps.verb_help(verb)
