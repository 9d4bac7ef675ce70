"""`etcdctl` and `etcdutl` at the prompt: the real command code on a simulated host, with hints."""

import re
from collections.abc import Sequence
from functools import partial

from learnetcd.etcd.etcdctl import line as v2_line
from learnetcd.etcd.etcdctl.failures import CommandEnded
from learnetcd.etcd.etcdctl.hints import USE_V3
from learnetcd.etcd.etcdctl.v3 import line
from learnetcd.etcd.etcdctl.v3.lookup import split_verb
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL, ETCDUTL, Program
from learnetcd.stepping.prompt.cluster import endpoints, etcdctl_lines, membership, v2
from learnetcd.stepping.prompt.cluster.simulated_host import (
    VARIABLES,
    SimulatedHost,
)
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Interrupted, Steps
from learnetcd.stepping.prompt.shell.streams import Terminal
from learnetcd.util.shell import pasted
from learnetcd.util.shell.syntax import UnsupportedError

TLS_VARIABLES = ("CACERT", "CERT", "KEY", "INSECURE_TRANSPORT", "INSECURE_SKIP_TLS_VERIFY")


class _ProgramByShortName(Program):
    """A program that its messages call plain `etcdctl` or `etcdutl`, as typed at the prompt."""

    def __str__(self) -> str:
        return self.name


def run(context: Context, arguments: Sequence[str]) -> Steps[int]:
    """Run the words after `etcdctl`, and return the exit code."""
    if v2.is_selected(context):
        return (yield from _run_v2(context, arguments))
    typed = list(arguments)
    arguments = pasted.without_tls(arguments)
    _check_variables(context)
    if reason := etcdctl_lines.reason_for_real_machine(arguments):
        context.stderr.write(f"Error: {reason}, so it cannot run on a simulated cluster\n")
        context.hint(etcdctl_lines.REAL_MACHINE)
        return 1
    if typed != arguments:
        context.hint_once(etcdctl_lines.NO_TLS)
    if _means_unix_watch(arguments):
        raise UnsupportedError("`watch` for commands", "To repeat a command, press ↑ and Enter.")
    host = SimulatedHost(context, arguments)
    if "--progress-notify" in arguments:
        context.hint_once(etcdctl_lines.NO_PROGRESS)
    takes_shortcut = _relies_on_other_endpoints(host, arguments)
    ended = yield from host.run(partial(_execute, ETCDCTL, arguments))
    if takes_shortcut and host.connection.member and not ended.exit_code:
        context.hint_once(etcdctl_lines.OTHER_ENDPOINT)
    if ended.exit_code:
        context.stderr.write(ended.text)
    if isinstance(context.stdout, Terminal):
        context.hint_once(etcdctl_lines.output_hint(context.scheduler.world, arguments))
    if host.was_interrupted:
        raise Interrupted
    _explain_outcome(host, arguments, ended)
    return ended.exit_code


def _relies_on_other_endpoints(host: SimulatedHost, arguments: Sequence[str]) -> bool:
    world = host.context.scheduler.world
    if not world.setup.follows_etcd or not host.has_default_endpoints:
        return False
    verb, _ = split_verb(ETCDCTL, arguments)
    return etcdctl_lines.needs_other_endpoint(world, verb)


def _means_unix_watch(arguments: Sequence[str]) -> bool:
    """Whether a line such as `watch -n1 etcdctl get x` is meant to repeat a command."""
    before_handler, _, _ = " ".join(arguments).partition(" -- ")  # as in `watch KEY -- COMMAND`
    return re.match("watch (.* )?(etcdctl |curl .*/)", before_handler) is not None


def _explain_outcome(host: SimulatedHost, arguments: Sequence[str], ended: CommandEnded) -> None:
    context = host.context
    world = context.scheduler.world
    verb, _ = split_verb(ETCDCTL, arguments)
    if not host.has_endpoints and isinstance(context.stdout, Terminal):
        context.hint_once(etcdctl_lines.default_hint(world, arguments, ended.text))
    if ended.exit_code and isinstance(context.stderr, Terminal):
        member = host.connection.member
        if host.address_hint and (not member or "unhealthy" in ended.text):
            context.hint(host.address_hint)
        else:
            context.hint(etcdctl_lines.error_hint(world, arguments, ended.text, member))
    elif verb == "get":
        context.hint(host.connection.miss_hint)
    elif verb == "member add" and not ended.exit_code:
        _explain_addition(context)
    elif verb == "defrag" and "--cluster" in arguments:
        context.hint_once(etcdctl_lines.DEFRAG_AT_ONCE)


def _explain_addition(context: Context) -> None:
    world = context.scheduler.world
    down = [voter for voter in endpoints.current_voters(world) if not world.alive(voter)]
    if world.setup.rejects_unsafe_changes and any(world.machine(voter).has_data for voter in down):
        context.hint_once(etcdctl_lines.ADDED_WHILE_DOWN)
    if membership.starts_added_members(context.scheduler):
        context.hint_once(etcdctl_lines.AUTO_START)
    elif not world.setup.takes_no_shortcuts:  # in an incident, that is for the reader to find
        context.hint(etcdctl_lines.start_hint(world))


def run_etcdutl(context: Context, arguments: list[str]) -> Steps[int]:
    """Run the words after `etcdutl`, and return the exit code."""
    if split_verb(ETCDUTL, arguments)[0] in ("defrag", "completion"):
        raise UnsupportedError("this command of `etcdutl`", "For a running member, type `defrag`.")
    if any(word.partition("=")[0] == "--wal-dir" for word in arguments):
        raise UnsupportedError("`--wal-dir`", "The WAL is always in the data directory here.")
    ended = yield from SimulatedHost(context, arguments).run(partial(_execute, ETCDUTL, arguments))
    if ended.exit_code:
        context.stderr.write(ended.text)
    return ended.exit_code


def _check_variables(context: Context) -> None:
    """Refuse or point out the `ETCDCTL_` variables that do not work as in a real shell."""
    for variable, value in context.variables.items():
        name = variable.removeprefix("ETCDCTL_")
        if name == variable or not value or (name, value) == ("API", "3"):
            continue
        if name in TLS_VARIABLES:
            context.hint_once(etcdctl_lines.NO_TLS)
        elif name not in VARIABLES:
            raise UnsupportedError(f"{variable}={value}", f"Type `unset {variable}`.")
        elif variable not in context.exported:
            context.hint_once(f"In a real shell, etcdctl sees {variable} only after `export`.")


def _run_v2(context: Context, arguments: Sequence[str]) -> Steps[int]:
    v2.check_simulated(arguments)
    context.hint(v2.watch_hint(arguments))
    host = SimulatedHost(context, arguments)
    ended = yield from host.run(partial(v2_line.execute, arguments))
    context.stderr.write(ended.text.replace(USE_V3, etcdctl_lines.USE_V3))
    if host.was_interrupted:
        raise Interrupted
    verb, _ = split_verb(ETCDCTL, arguments)
    if verb == "member add" and not ended.exit_code:
        _explain_addition(context)
    elif any(word.startswith("--ttl") for word in arguments) and not ended.exit_code:
        context.hint_once(v2.TIME_IS_STOPPED)
    elif "Couldn't find a member" in ended.text:
        context.hint(etcdctl_lines.MEMBER_IDS)
    elif verb in ("get", "ls") and not ended.exit_code and not {"--quorum", "-q"} & {*arguments}:
        context.hint_once(v2.LOCAL_READ)
    return ended.exit_code


def _execute(program: Program, arguments: Sequence[str]) -> None:
    renamed = _ProgramByShortName(program.name, program.summary, program.verbs, program.flags)
    line.execute(arguments, program=renamed)
