"""What etcd does before a member runs: it checks its flags, and opens or creates its data.

A start can fail in two ways. `UserError` is an error with which etcd would exit, and
`NotSimulatedError` refuses the command before anything has changed.

The server's code makes the checks. It is imported late, because few runs need it.

Source: etcd 3.4 etcdserver/server.go, NewServer.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.member import identity
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.prompt.cluster import endpoints, roster
from learnetcd.stepping.prompt.cluster.member_flags import (
    KNOBS,
    StartFlags,
    command_line,
    configure_decision,
    current_flags,
    default_flags,
    format_initial_cluster,
    help_text,
    is_simulated,
    read_flags,
    read_start_flags,
    typed_flags,
)
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Scheduler, Steps
from learnetcd.stepping.simulator.decisions import CreateData, CreateDatabase, ForceNewCluster
from learnetcd.stepping.simulator.disks import files
from learnetcd.stepping.simulator.server import listings
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell.syntax import ShellError, UnsupportedError

if TYPE_CHECKING:
    from learnetcd.etcd.server.options.settings import Settings

__all__ = [
    "KNOBS",
    "REFUSED_FLAGS",
    "Launch",
    "NotSimulatedError",
    "command_line",
    "default_flags",
    "help_text",
    "identify",
    "is_simulated",
    "new_cluster",
    "typed_flags",
]

REFUSED_FLAGS = ("config-file", "discovery", "discovery-srv", "proxy", "wal-dir")
"""Ignoring one of these would start another kind of member. Other flags only get a hint."""


class NotSimulatedError(UnsupportedError):
    """A start that etcd would attempt, but whose outcome the simulator cannot tell."""

    def __init__(self, what: str, advice: str) -> None:
        # Skip `UnsupportedError`, whose message blames the prompt instead of the simulator.
        ShellError.__init__(self, f"{what} is not simulated. {advice}")


class Launch:
    """One start of a member, with some flags and on the directory that they name."""

    def __init__(self, context: Context, member: int, arguments: Sequence[str]) -> None:
        """Refuse what is not simulated, before a restart stops the member."""
        self._context = context
        self._member = member
        self._flags_or_error: StartFlags | UserError
        try:
            self._flags_or_error = _check_start(context, member, arguments)
        except UserError as error:
            self._flags_or_error = error  # kept for `prepare`: a restart stops the member first

    def prepare(self) -> Steps[None]:
        """Set up the stopped member's machine to restart, or raise etcd's error as `UserError`."""
        if isinstance(self._flags_or_error, UserError):
            raise self._flags_or_error
        yield from _set_up_machine(self._context, self._member, self._flags_or_error)


def identify(context: Context, arguments: Sequence[str]) -> int:
    """The member that an `etcd` command starts, by its name, peer URL or data directory."""
    flags = read_flags(arguments, context.variables)
    world = context.scheduler.world
    for member in world.member_ids:
        if current_flags(world, member)["name"] == flags.get("name"):
            return member
    if member := endpoints.member_named(flags.get("name", "")):
        return member
    url = flags.get("initial-advertise-peer-urls") or flags.get("listen-peer-urls", "")
    if member := _member_at(context.scheduler, url):
        return member
    directory = files.find(world, context.world_path(flags.get("data-dir", "")))
    if isinstance(directory, files.DataDirectory):
        free_machine = max(world.member_ids) + 1 if world.alive(1) else 1
        return directory.member or free_machine
    example = min(world.member_ids, key=lambda member: world.machine(member).is_lost)
    raise UserError(f"name the member to start, as in `etcd --name S{example}`")


def _member_at(scheduler: Scheduler, url: str) -> int:
    """The member that has a peer URL, or 0 if none has."""
    if member := endpoints.peer_at(url):
        return member
    for member in scheduler.world.alive_ids:
        for listed in roster.members(scheduler, member):
            if url in listed.peer_urls:
                return listed.id
    return 0


def new_cluster(scheduler: Scheduler, urls: Sequence[str], token: str) -> tuple[int, int]:
    """Record a new cluster in `scheduler.foundings`, and return its ID and its members.

    The members are the digits of one number, as decisions store them: 123 for S1, S2 and S3.
    """
    voters = sorted(map(endpoints.peer_at, urls))
    if voters == [0]:  # a single member never uses its peer URL, so any will do
        voters = [1]
    if 0 in voters or len(set(voters)) < len(urls):
        known = ", ".join(format_initial_cluster((1, 2, 3)))
        raise NotSimulatedError("a cluster with these peer URLs", f"Here, they are {known} ...")
    cluster_id = identity.cluster_id(identity.member_id([url], token) for url in urls)
    scheduler.foundings[cluster_id] = token, tuple(urls)
    if token == roster.TOKEN and tuple(voters) == scheduler.world.setup.members:
        cluster_id = 0  # the cluster with which the run started
    return cluster_id, int("".join(map(str, voters)))


# -- before the member stops ------------------------------------------------------------------


def _check_start(context: Context, member: int, arguments: Sequence[str]) -> StartFlags:
    """Return the flags of a start, unless etcd or the simulator rejects them."""
    flags = read_start_flags(context, member, arguments)
    for name, value in flags.given.items():
        _check_simulated(context, member, name, value)
    _check_data_directory(context.scheduler, member, flags)
    return flags


def _check_simulated(context: Context, member: int, name: str, value: str) -> None:
    own_urls = {
        "listen-client-urls": endpoints.client_url(member),
        "listen-peer-urls": endpoints.peer_url(member),
    }
    if url := own_urls.get(name):
        port = url.rpartition(":")[2]
        if f":{port}" not in value:
            raise NotSimulatedError("another port", f"S{member} listens at {url}.")
    elif name in REFUSED_FLAGS and value not in ("", "off"):
        raise NotSimulatedError(f"--{name}", "`etcd --help` lists the flags that are.")
    elif not is_simulated(name):
        context.hint(f"--{name} is not simulated, so it has no effect here.")


def _check_data_directory(scheduler: Scheduler, member: int, flags: StartFlags) -> None:
    path = flags.data_dir
    file = files.find(scheduler.world, path)
    if isinstance(file, files.Backup):
        raise UserError(f"cannot access data directory: {path} is a snapshot file. Restore it.")
    if not file:
        # A dry run, to raise `NotSimulatedError` early. `_create_data` finds etcd's errors again.
        with suppress(UserError):
            _plan_first_start(scheduler, member, flags)
    elif file.member and file.member != member:
        owner = member_name(file.member)
        advice = f"etcd would run as {owner}, because the ID is in the data."
        raise NotSimulatedError(f"starting S{member} on {owner}'s data directory", advice)


# -- after it has stopped ---------------------------------------------------------------------


def _set_up_machine(context: Context, member: int, flags: StartFlags) -> Steps[None]:
    scheduler = context.scheduler
    if flags.given or member not in scheduler.world.member_ids:
        yield from _configure(scheduler, member, flags)
    if any(name.startswith("auto-compaction-") for name in flags.given):
        from learnetcd.stepping.prompt.cluster import auto_compaction

        auto_compaction.configure(context, member, flags.settings())
    if not scheduler.world.machine(member).has_data:
        yield from _create_data(context, member, flags)
    elif flags.given and flags.settings().force_new_cluster:
        if files.is_stored_as_learner(scheduler.world, member):
            context.hint("A learner cannot be a cluster's only member. Use a voter, or a backup.")
            raise UserError("panic: removed all voters")
        yield from scheduler.decide(ForceNewCluster(member))
    elif any(name.startswith("initial-cluster") for name in flags.given):
        context.hint_once("A member that has data ignores the --initial-cluster flags.")


def _configure(scheduler: Scheduler, member: int, flags: StartFlags) -> Steps[None]:
    decision = configure_decision(scheduler.world, member, flags)
    if flags.effective.get("initial-cluster-state") == "existing":
        # The peer that it asks must know of a `member add` that has only just returned.
        yield from scheduler.decide(decision, is_wanted=scheduler.after_replication())
    else:
        yield from scheduler.decide(decision)


def _create_data(context: Context, member: int, flags: StartFlags) -> Steps[None]:
    """Create the data directory. A refused start leaves a database, which etcd opens first."""
    scheduler = context.scheduler
    database = flags.data_dir + files.DATABASE
    has_database = bool(files.find(scheduler.world, database))
    flags.first_start_settings()  # an invalid --initial-cluster fails even earlier
    try:
        decision = _plan_first_start(scheduler, member, flags)
    except UserError:
        if not has_database:
            yield from scheduler.decide(CreateDatabase(database))
        raise
    yield from scheduler.decide(replace(decision, keeps_database=has_database))
    if not decision.peer:
        context.hint(f"{flags.data_dir} had no WAL, so S{member} founds a cluster.")


# -- a member without data --------------------------------------------------------------------


def _plan_first_start(scheduler: Scheduler, member: int, flags: StartFlags) -> CreateData:
    """Ask the first peer in `--initial-cluster` that responds about this member."""
    from learnetcd.etcd.server.bootstrap import first_start

    settings = flags.first_start_settings()
    first_start.own_entry(settings)  # etcd checks its own name before it asks a peer
    urls = list(first_start.remote_peer_urls(settings))
    url = _first_responding_url(scheduler.world, member, urls)
    if settings.initial_cluster_state != "existing":
        return _found_cluster(scheduler, member, flags, url)
    if not url:
        raise first_start.no_peer_error(f"{url}: no response" for url in urls)
    return _join_cluster(scheduler, member, settings, url)


def _first_responding_url(world: World, member: int, urls: Sequence[str]) -> str:
    """The URL of the first peer that a member can reach, or "" if there is none."""
    for url in urls:
        peer = endpoints.peer_at(url)
        if peer != member and world.can_reach(member, peer):
            return url
    return ""


def _join_cluster(scheduler: Scheduler, member: int, settings: Settings, url: str) -> CreateData:
    """Join the cluster of the peer at `url`, which must already list this member."""
    from learnetcd.etcd.server.bootstrap import first_start

    peer = endpoints.peer_at(url)
    known = roster.members(scheduler, peer)
    # As in etcd, URLs must match exactly: https is not http, and localhost is not 127.0.0.1.
    own_id = first_start.find_own_id(known, settings, url, resolve=frozenset)
    if own_id != member:
        advice = f"Use `member remove {own_id}` and `member add`, for a new ID."
        raise NotSimulatedError(f"starting S{member} with the ID of S{own_id}", advice)
    added_at = listings.listing(scheduler.world.member(peer), own_id).added_at
    return CreateData(own_id, peer, added_at=added_at)


def _found_cluster(scheduler: Scheduler, member: int, flags: StartFlags, url: str) -> CreateData:
    """Found a cluster, unless a peer at `url` knows that this member has run before."""
    from learnetcd.etcd.server.bootstrap import first_start

    settings = flags.first_start_settings()
    own = first_start.own_entry(settings)
    own_url = endpoints.peer_url(member)
    advertised = flags.effective.get("initial-advertise-peer-urls", own_url)
    if set(own.peer_urls) != set(advertised.split(",")):
        raise first_start.addresses_differ_error(own, [advertised])
    token = settings.initial_cluster_token
    founders = []
    if peer := endpoints.peer_at(url):
        for listed in roster.members(scheduler, peer):
            founders.append(replace(listed, id=roster.etcd_id(scheduler, peer, listed.id)))
    first_start.check_not_bootstrapped(identity.member_id(own.peer_urls, token), founders, url)
    if endpoints.peer_at(own.peer_urls[0]) != member:
        raise NotSimulatedError("another peer URL", f"Use {own_url}.")
    urls = [founder.peer_urls[0] for founder in settings.initial_cluster]
    cluster_id, voters = new_cluster(scheduler, urls, token)
    return CreateData(member, cluster_id=cluster_id, voters=voters)
