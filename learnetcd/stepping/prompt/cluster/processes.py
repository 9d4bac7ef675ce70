"""The members as processes, which an operator stops and starts.

    stop S2                             systemctl stop S2       S2$ ^C
    start S2 --election-timeout 5000    etcd --name S2 --election-timeout 5000

A member keeps the flags of its last start, except for `--force-new-cluster`.
"""

import re
from functools import partial

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.member_changes import choose_transferee
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.prompt.cluster import endpoints, faults, roster, startup
from learnetcd.stepping.prompt.cluster.monitor import REMOVED
from learnetcd.stepping.prompt.shell.arguments import UsageError
from learnetcd.stepping.prompt.shell.context import Builtin, Context
from learnetcd.stepping.prompt.shell.scheduler import Scheduler, Steps, Wait
from learnetcd.stepping.simulator import calls, load
from learnetcd.stepping.simulator.decisions import Crash, Transfer
from learnetcd.stepping.simulator.server import removals
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell.syntax import UnsupportedError

FIRST_PID = 100
START_MS = 1500
"""How long a process takes to start. The time passes only under a load, which notices the gap."""
READY_MS = 1000
"""How long a start waits for the member to catch up with a leader."""
INACTIVE = 3
"""The exit code of `systemctl status` for a service that is not running."""
REJOIN = (
    "To rejoin, it needs `member add`, `mv {data_dir} {data_dir}.old` and "
    "`--initial-cluster-state existing`."
)


def control(verb: str, context: Context, arguments: list[str]) -> Steps[int]:
    """Run `stop`, `start`, `restart` or `status` for some members, whose flags may follow."""
    members: list[int] = []
    flags = list(arguments)
    while flags and endpoints.member_named(flags[0]):
        members.append(endpoints.member_named(flags.pop(0)))
    if not members or (flags and verb in ("stop", "status")):
        raise UsageError(f"expected a member, as in `{verb} S1`. `ps` lists those that run.")
    for member in members:
        world = context.scheduler.world
        name = member_name(member)
        is_new = not flags and faults.starts_empty(world, member)
        if verb == "start" and (is_new or flags == ["empty"]):
            yield from faults.run(context, [verb, name])
        elif verb in ("start", "restart"):
            group = members if member == members[0] else []
            yield from _start(context, member, flags, group, restarts=verb == "restart")
        elif member not in world.member_ids:
            raise UsageError(f"there is no member {name}", exit_code=1)
        elif verb == "status":
            context.stdout.write(_status(world, member))
        elif world.alive(member):
            yield from stop(context.scheduler, member)
        else:
            context.hint(f"{name} is not running.")
    if verb == "stop" or all(map(context.scheduler.world.alive, members)):
        return 0
    return INACTIVE if verb == "status" else 1


def _status(world: World, member: int) -> str:
    if world.machine(member).is_lost:
        state = "unknown (no route to its machine)"
    elif world.alive(member):
        state = "active (running)"
    else:
        state = "inactive (dead)"
    command = startup.command_line(world, member)
    return f"etcd@{member_name(member)}.service\n  Active: {state}\n  Command: {command}\n"


def stop(scheduler: Scheduler, member: int, *, transfers: bool = True) -> Steps[None]:
    """Shut a member down as SIGTERM does: it hands over leadership, and lets its clients finish."""

    def is_down() -> bool:
        return not calls.is_up(scheduler.world, member)

    def has_successor() -> bool:
        return is_down() or scheduler.world.member(member).raft.leader not in (0, member)

    def is_drained() -> bool:
        clients = scheduler.world.clients
        return is_down() or all(clients[request].member != member for request in clients.pending)

    if not is_down():
        config = scheduler.world.config(member)
        timeout_ms = config.election_ticks * config.tick_ms
        if transfers and (successor := choose_transferee(scheduler.world.member(member).raft)):
            yield Wait(is_down, decision=Transfer(member, successor))
            yield Wait(has_successor, scheduler.world.now + timeout_ms)
            yield from _finish_syncing(scheduler, member, timeout_ms)
        yield Wait(is_drained, scheduler.world.now + timeout_ms)
    if scheduler.world.alive(member):
        disk = scheduler.world.disk(member)
        shutdown = Crash(member, disk.written - disk.synced, is_clean=True)
        yield Wait(lambda: not scheduler.world.alive(member), decision=shutdown)


def _finish_syncing(scheduler: Scheduler, member: int, timeout_ms: int) -> Steps[None]:
    """Let an old leader acknowledge its successor's first entry, as etcd does before it exits.

    The successor then remembers that the member has a log, so the member panics if it returns
    without one.
    """
    if not scheduler.world.alive(member):
        return
    written = scheduler.world.disk(member).written

    def is_done() -> bool:
        world = scheduler.world
        return not calls.is_up(world, member) or world.disk(member).synced >= written

    yield Wait(is_done, scheduler.world.now + timeout_ms)


def stop_removed(scheduler: Scheduler) -> Steps[list[int]]:
    """End each member that learns of its removal, from its log or from a peer's rejection."""
    world = scheduler.world
    removed = [member for member in world.alive_ids if roster.is_removed(world, member)]
    if world.setup.follows_etcd:  # a paused one finds out when it resumes (see `removals`)
        removed = [member for member in removed if not world.paused(member)]
    for member in removed:
        yield from stop(scheduler, member, transfers=False)
    return removed


def _start(
    context: Context, member: int, arguments: list[str], group: list[int], *, restarts: bool
) -> Steps[None]:
    """Start a member, and wait until it is ready.

    Systemd starts the members of one command together, so `START_MS` passes only once. `group`
    lists them all for the first member, and is empty for the others.
    """
    scheduler = context.scheduler
    name = member_name(member)
    if scheduler.world.alive(member) and not restarts:
        raise UsageError(
            f"{name} is already running. Use `restart {name}`, with any new flags.", exit_code=1
        )
    yield from _prepare(context, member, arguments)
    if group and scheduler.world.load.interval_ms:
        if restarts:
            for other in group[1:]:
                yield from stop(scheduler, other)
        yield Wait(lambda: scheduler.world.alive(member), scheduler.world.now + START_MS)
    is_removed = roster.is_removed(scheduler.world, member)
    if not scheduler.world.alive(member):
        yield from faults.run(context, ["restart", name])
    if removals.is_removed(scheduler.world, member):
        yield Wait(lambda: not removals.is_removed(scheduler.world, member))  # it exits by itself
        raise _removal_error(scheduler.world, member)
    if scheduler.world.alive(member) and (arguments or scheduler.world.setup.is_strict):
        if is_removed:
            yield from stop(scheduler, member, transfers=False)
            raise _removal_error(scheduler.world, member)
        yield from _wait_until_ready(context, member)
    if scheduler.world.alive(member) and load.is_separate(scheduler.world, member):
        context.hint(
            f"{name} is in a separate cluster, which the clients do not use. "
            f"To reach it, add `--endpoints={endpoints.client_url(member)}`."
        )


def _prepare(context: Context, member: int, arguments: list[str]) -> Steps[None]:
    """Stop a member if it runs, and set up its machine for the next start."""
    scheduler = context.scheduler
    if member in scheduler.world.member_ids and scheduler.world.machine(member).is_lost:
        raise UsageError(endpoints.lost_machine_error(scheduler.world, member), exit_code=1)
    launch = startup.Launch(context, member, arguments)
    yield from stop(scheduler, member)
    try:
        yield from launch.prepare()
    except UserError as error:
        scheduler.monitor.log_failed_start(scheduler.world, member, str(error))
        raise _exit_error(member, str(error)) from None


def _wait_until_ready(context: Context, member: int) -> Steps[None]:
    """Let a member catch up with a leader, and raise the reason if it exits instead."""
    scheduler = context.scheduler

    def is_ready_or_down() -> bool:
        if not scheduler.world.alive(member):
            return True
        server = scheduler.world.member(member)
        return bool(server.raft.leader) and server.applied_index >= server.raft.log.last_index

    yield Wait(is_ready_or_down, scheduler.world.now + READY_MS)
    removed = yield from stop_removed(scheduler)
    if member in removed:
        raise _removal_error(scheduler.world, member)
    if not scheduler.world.alive(member):
        raise _exit_error(member, scheduler.monitor.last_words(scheduler.world, member))
    for other in removed:
        context.hint(f"{member_name(other)} has exited: {REMOVED}.")


def _removal_error(world: World, member: int) -> UsageError:
    advice = "Use `member add` to start a new one."
    if world.setup.is_strict:
        advice = REJOIN.format(data_dir=world.machine(member).data_dir)
    return _exit_error(member, f"{REMOVED}. {advice}")


def _exit_error(member: int, reason: str) -> UsageError:
    return UsageError(f"{member_name(member)} has exited: {reason}", exit_code=1)


def _etcd(context: Context, arguments: list[str]) -> Steps[int]:
    if {"-h", "--help", "--version"} & set(arguments):
        context.stdout.write(startup.help_text(arguments))
        return 0
    try:
        member = startup.identify(context, arguments)
    except UserError as error:
        raise UsageError(str(error), exit_code=1) from None
    yield from _start(context, member, arguments, [member], restarts=False)
    if not context.scheduler.world.alive(member):
        return 1
    context.hint_once("Here, etcd runs in the background. `ps` lists the members.")
    return 0


def _systemctl(context: Context, arguments: list[str]) -> Steps[int]:
    verb, *units = [word for word in arguments if word not in ("--no-pager", "-l")] or [""]
    if verb == "daemon-reload":
        return 0
    members = [endpoints.member_named(unit) for unit in units]
    if verb == "is-active" and members and all(members):
        return _print_activity(context, members)
    if verb in ("cat", "show"):
        context.hint("The members have no unit files here, so this is `systemctl status`.")
        verb = "status"
    if verb not in ("stop", "start", "restart", "status") or _has_own_option(units):
        advice = "It has stop, start, restart and status. `restart S1 FLAGS` sets etcd's flags."
        raise UnsupportedError(f"`systemctl {' '.join(arguments)}`", advice)
    if any(word.startswith("-") for word in units):
        context.hint("A real systemctl passes no flags to etcd. Prefer `restart S1 FLAGS`.")
    if verb == "status" and units in ([], ["etcd"]):
        units = [*map(member_name, context.scheduler.world.member_ids)]
    return (yield from control(verb, context, units))


def _print_activity(context: Context, members: list[int]) -> int:
    world = context.scheduler.world
    for member in members:
        state = "active" if world.alive(member) else "inactive"
        context.stdout.write(f"{state}\n")
    return 0 if any(map(world.alive, members)) else INACTIVE


def _has_own_option(words: list[str]) -> bool:
    """Whether some words have an option for systemctl. Others are passed on to etcd."""
    return any(re.fullmatch(r"-\w|--(now|force|no-block|quiet|user|wait)", word) for word in words)


def _ps(context: Context, arguments: list[str]) -> int:
    form = " ".join(arguments)
    # Plain `ps`, and the forms that list everything, such as `ps aux` and `ps -ef`.
    if not re.fullmatch(r"|-?(ax|aux)w*|-[eA]f?w*", form):
        context.hint(f"`ps {form}` is not simulated, so this lists all members, like `ps aux`.")
    world = context.scheduler.world
    header = "PID COMMAND"
    user = ""
    if "u" in form or "f" in form:
        header = "USER PID COMMAND"
        user = "root "
    context.stdout.write(f"{header}\n")
    for member in world.alive_ids:
        context.stdout.write(f"{user}{FIRST_PID + member} {startup.command_line(world, member)}\n")
    return 0


def signal_command(world: World, pid: str, signal: str) -> list[str]:
    """The command that has the effect of a signal, if the process is a member's."""
    verb = {"KILL": "crash", "STOP": "pause", "CONT": "resume"}.get(signal, "stop")
    for member in world.alive_ids:
        if pid == str(FIRST_PID + member):
            return [verb, member_name(member)]
    return []


COMMANDS: dict[str, Builtin] = {
    "stop": partial(control, "stop"),
    "start": partial(control, "start"),
    "restart": partial(control, "restart"),
    "etcd": _etcd,
    "systemctl": _systemctl,
    "ps": _ps,
}
