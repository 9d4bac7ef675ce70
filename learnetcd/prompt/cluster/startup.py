"""What etcd does before a member runs: it reads its flags, and opens or creates its data directory.

The server's code makes the checks. It is imported late, because few runs need it.

Source: etcd 3.4 etcdserver/server.go, NewServer.
"""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.core.member import identity
from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError
from learnetcd.prompt.cluster import endpoints, roster
from learnetcd.prompt.shell.context import Context
from learnetcd.prompt.shell.scheduler import Scheduler, Steps
from learnetcd.prompt.shell.syntax import ShellError, UnsupportedError
from learnetcd.simulator import files
from learnetcd.simulator.decisions import Configure, CreateData, CreateDatabase, ForceNewCluster
from learnetcd.simulator.world import World

if TYPE_CHECKING:
    from learnetcd.server.options.settings import Settings

KNOBS = {
    "heartbeat-interval": ("tick_ms", "heartbeat_ticks", "election_ticks"),
    "election-timeout": ("tick_ms", "heartbeat_ticks", "election_ticks", "request_timeout_ms"),
    "quota-backend-bytes": ("quota_bytes",),
    "snapshot-count": ("snapshot_entries",),
    "pre-vote": ("pre_vote",),
    "max-txn-ops": ("max_txn_ops",),
    "max-request-bytes": ("max_request_bytes",),
}
"""The settings of a simulated member that depend on each flag."""
OTHER_FLAGS = (
    "name",
    "data-dir",
    "force-new-cluster",
    "auto-compaction-",
    "strict-",
    "initial-",
    "listen-",
    "advert",
)
"""Prefixes of the other flags that are simulated, or that only repeat a member's address."""
REFUSED_FLAGS = ("config-file", "discovery", "discovery-srv", "proxy", "wal-dir")
"""Ignoring one of these would start another kind of member. Other flags only get a hint."""


class NotSimulatedError(UnsupportedError):
    """A start that etcd would attempt, but whose outcome the simulator cannot tell."""

    def __init__(self, what: str, advice: str) -> None:
        # Skip `UnsupportedError`, whose message blames the prompt instead of the simulator.
        ShellError.__init__(self, f"{what} is not simulated. {advice}")


def typed_flags(world: World, member: int) -> dict[str, str]:
    """The flags that the operator has given to a member."""
    flags = {}
    if member in world.member_ids:
        for word in shlex.split(world.machine(member).flags):
            name, _, value = word.removeprefix("--").partition("=")
            flags[name] = value
    return flags


def is_simulated(flag: str) -> bool:
    """Whether one of etcd's flags has an effect on a simulated member."""
    return flag.startswith((*KNOBS, *OTHER_FLAGS))


def default_flags(world: World, member: int) -> dict[str, str]:
    """The value that undoes each flag that tunes a member."""
    config = world.setup.config(member)
    return {
        "heartbeat-interval": str(config.tick_ms * config.heartbeat_ticks),
        "election-timeout": str(config.tick_ms * config.election_ticks),
        "quota-backend-bytes": str(config.quota_bytes),
        "max-txn-ops": str(config.max_txn_ops),
        "max-request-bytes": str(config.max_request_bytes),
        "snapshot-count": "0",
        "auto-compaction-mode": "periodic",
        "auto-compaction-retention": "0",
        "initial-cluster-state": "new",
    }


def _all_flags(world: World, member: int) -> dict[str, str]:
    name = member_name(member)
    config = world.setup.config(member)
    first = world.setup.members if member in world.setup.members else (member,)
    flags = {
        "name": name,
        "data-dir": f"{name}.etcd",
        "listen-client-urls": endpoints.client_url(member),
        "listen-peer-urls": endpoints.peer_url(member),
        "initial-cluster": ",".join(_initial_cluster(first)),
        "initial-cluster-token": roster.TOKEN,
        "heartbeat-interval": str(config.tick_ms * config.heartbeat_ticks),
        "election-timeout": str(config.tick_ms * config.election_ticks),
        "quota-backend-bytes": str(config.quota_bytes),
    }
    return flags | typed_flags(world, member)


def _initial_cluster(members: Sequence[int]) -> list[str]:
    return [f"{member_name(member)}={endpoints.peer_url(member)}" for member in members]


def _words(flags: Mapping[str, str]) -> list[str]:
    return [f"--{name}={value}" for name, value in flags.items()]


def command_line(world: World, member: int) -> str:
    """The command with which a member was started."""
    return shlex.join(["etcd", *_words(_all_flags(world, member))])


def help_text(arguments: Sequence[str]) -> str:
    """The output of `etcd --version` or `etcd --help`."""
    from learnetcd.core.member.version import SERVER_VERSION
    from learnetcd.server.options.flags import FLAGS

    if "--version" in arguments:
        return f"etcd Version: {SERVER_VERSION}\n"
    simulated = (flag for flag in FLAGS if is_simulated(flag.name))
    return "".join(f"  --{flag.name}\n      {flag.help}\n" for flag in simulated)


def _read_flags(arguments: Sequence[str], variables: Mapping[str, str]) -> dict[str, str]:
    """Check some flags and `ETCD_` variables, and return the text of each by the flag's name."""
    from learnetcd.server.options import setting_sources

    given = setting_sources.from_command_line(arguments)
    from_variables, _ = setting_sources.from_environment(variables, given)
    flags = {setting.flag.name: variables[setting.origin] for setting in from_variables}
    rest = list(arguments)
    while rest and rest != ["--"]:
        flag, value = setting_sources.split_argument(rest.pop(0))
        if value is None:
            value = "true" if flag.kind.is_switch else rest.pop(0)
        flags[flag.name] = value
    return flags


def identify(context: Context, arguments: Sequence[str]) -> int:
    """The member that an `etcd` command starts, by its name, peer URL or data directory."""
    flags = _read_flags(arguments, context.variables)
    world = context.scheduler.world
    for member in world.member_ids:
        if _all_flags(world, member)["name"] == flags.get("name"):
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
        known = ", ".join(_initial_cluster((1, 2, 3)))
        raise NotSimulatedError("a cluster with these peer URLs", f"Here, they are {known} ...")
    cluster_id = identity.cluster_id(identity.member_id([url], token) for url in urls)
    scheduler.foundings[cluster_id] = token, tuple(urls)
    if token == roster.TOKEN and tuple(voters) == scheduler.world.setup.members:
        cluster_id = 0  # the cluster with which the run started
    return cluster_id, int("".join(map(str, voters)))


class Launch:
    """One start of a member, with some flags and on the directory that they name."""

    def __init__(self, context: Context, member: int, arguments: Sequence[str]) -> None:
        """Refuse what is not simulated, before a restart stops the member."""
        self._context = context
        self._scheduler = context.scheduler
        self._member = member
        world = context.scheduler.world
        self._flags = _all_flags(world, member)
        self._given: dict[str, str] = {}
        """The flags of this command, as opposed to the defaults and those of earlier starts."""
        self._error = ""
        """Why etcd would exit. `prepare` raises it, because a restart stops the member first."""
        try:
            self._read_settings(arguments)
        except UserError as error:
            self._error = str(error)
            return
        for name, value in self._given.items():
            self._check_simulated(name, value)
        self._check_data_directory()

    def _check_data_directory(self) -> None:
        member = self._member
        path = self._flags["data-dir"]
        found = files.find(self._scheduler.world, path)
        if isinstance(found, files.Backup):
            self._error = f"cannot access data directory: {path} is a snapshot file. Restore it."
        elif found and found.member not in (0, member):
            owner = member_name(found.member)
            advice = f"etcd would run as {owner}, because the ID is in the data."
            raise NotSimulatedError(f"starting S{member} on {owner}'s data directory", advice)
        elif not found:
            # A dry run, to raise `NotSimulatedError` early. `prepare` finds etcd's errors again.
            with suppress(UserError):
                self._first_start()

    def _read_settings(self, arguments: Sequence[str]) -> None:
        """Set `_given`, merge it into `_flags`, and, unless it is empty, parse `_settings`."""
        context = self._context
        world = self._scheduler.world
        owner = endpoints.member_named(context.variables.get("ETCD_NAME", ""))
        variables = context.variables if owner in (0, self._member) else {}
        self._given = _read_flags(arguments, variables)
        if "data-dir" in self._given:
            self._given["data-dir"] = context.world_path(self._given["data-dir"])
        name = self._given.get("name", self._flags["name"])
        if name != self._flags["name"] and files.find(world, f"{name}.etcd"):
            self._given.setdefault("data-dir", f"{name}.etcd")  # as `snapshot restore` names it
        self._flags |= self._given
        if self._given:
            from learnetcd.server.options.configuration import check_timers
            from learnetcd.server.options.retention import retention_from_settings

            # Only a member without data reads --initial-cluster, so it is not checked yet.
            self._settings = _parse_settings(self._flags | {"initial-cluster": ""})
            if {"heartbeat-interval", "election-timeout"} & set(self._given):
                check_timers(self._settings)
            retention_from_settings(self._settings)  # raises if the retention is invalid

    def _check_simulated(self, name: str, value: str) -> None:
        own_urls = {
            "listen-client-urls": endpoints.client_url(self._member),
            "listen-peer-urls": endpoints.peer_url(self._member),
        }
        if url := own_urls.get(name):
            port = url.rpartition(":")[2]
            if f":{port}" not in value:
                raise NotSimulatedError("another port", f"S{self._member} listens at {url}.")
        elif name in REFUSED_FLAGS and value not in ("", "off"):
            raise NotSimulatedError(f"--{name}", "`etcd --help` lists the flags that are.")
        elif not is_simulated(name):
            self._context.hint(f"--{name} is not simulated, so it has no effect here.")

    def prepare(self) -> Steps[None]:
        """Set up the stopped member's machine to restart, or raise etcd's error as `UserError`."""
        scheduler = self._scheduler
        member = self._member
        if self._error:
            raise UserError(self._error)
        if self._given or member not in scheduler.world.member_ids:
            yield from self._configure()
        if any(name.startswith("auto-compaction-") for name in self._given):
            from learnetcd.prompt.cluster import auto_compaction

            auto_compaction.configure(self._context, member, self._settings)
        if not scheduler.world.machine(member).has_data:
            yield from self._create_data()
        elif self._given and self._settings.force_new_cluster:
            yield from scheduler.decide(ForceNewCluster(member))
        elif any(name.startswith("initial-cluster") for name in self._given):
            self._context.hint_once("A member that has data ignores the --initial-cluster flags.")

    def _configure(self) -> Steps[None]:
        scheduler = self._scheduler
        if self._flags.get("initial-cluster-state") == "existing":
            # The peer that it asks must know of a `member add` that has only just returned.
            is_known = scheduler.after_replication()
            yield from scheduler.decide(self._configuration(), is_wanted=is_known)
        else:
            yield from scheduler.decide(self._configuration())

    def _configuration(self) -> Configure:
        from learnetcd.server.options.raft_config import build_raft_config

        knobs = {}
        for name in self._given:
            for knob in KNOBS.get(name, ()):
                value = getattr(build_raft_config(self._settings), knob)
                if isinstance(value, bool):
                    value = "on" if value else "off"
                knobs[knob] = value
        settings = " ".join(f"{knob}={value}" for knob, value in knobs.items())
        kept = typed_flags(self._scheduler.world, self._member) | self._given
        kept.pop("force-new-cluster", None)
        return Configure(self._member, self._flags["data-dir"], shlex.join(_words(kept)), settings)

    def _create_data(self) -> Steps[None]:
        """Create the data directory. A refused start leaves a database, which etcd opens first."""
        path = self._flags["data-dir"]
        has_database = bool(files.find(self._scheduler.world, path + files.DATABASE))
        _parse_settings(self._flags)  # an invalid --initial-cluster fails even earlier
        try:
            decision = replace(self._first_start(), keeps_database=has_database)
        except UserError:
            if not has_database:
                yield from self._scheduler.decide(CreateDatabase(path + files.DATABASE))
            raise
        yield from self._scheduler.decide(decision)
        if not decision.peer:
            self._context.hint(f"{path} had no WAL, so S{self._member} founds a cluster.")

    def _first_start(self) -> CreateData:
        """Ask the first peer in `--initial-cluster` that responds about this member."""
        from learnetcd.server.bootstrap import first_start

        settings = _parse_settings(self._flags)
        first_start.own_entry(settings)  # etcd checks its own name before it asks a peer
        urls = list(first_start.remote_peer_urls(settings))
        url = next(filter(self._responds, urls), "")
        if settings.initial_cluster_state != "existing":
            return self._found_cluster(settings, url)
        if not url:
            raise first_start.no_peer_error(f"{url}: no response" for url in urls)
        return self._join_cluster(settings, url)

    def _responds(self, url: str) -> bool:
        peer = endpoints.peer_at(url)
        world = self._scheduler.world
        return peer != self._member and endpoints.can_reach(world, self._member, peer)

    def _join_cluster(self, settings: Settings, url: str) -> CreateData:
        from learnetcd.server.bootstrap import first_start

        peer = endpoints.peer_at(url)
        known = roster.members(self._scheduler, peer)
        # As in etcd, URLs must match exactly: https is not http, and localhost is not 127.0.0.1.
        own_id = first_start.find_own_id(known, settings, url, resolve=frozenset)
        if own_id != self._member:
            advice = f"Use `member remove {own_id}` and `member add`, for a new ID."
            raise NotSimulatedError(f"starting S{self._member} with the ID of S{own_id}", advice)
        added_at = roster.listing(self._scheduler.world.member(peer), own_id).added_at
        return CreateData(own_id, peer, added_at=added_at)

    def _found_cluster(self, settings: Settings, url: str) -> CreateData:
        from learnetcd.server.bootstrap import first_start

        scheduler = self._scheduler
        own = first_start.own_entry(settings)
        own_url = endpoints.peer_url(self._member)
        advertised = self._flags.get("initial-advertise-peer-urls", own_url)
        if set(own.peer_urls) != set(advertised.split(",")):
            raise first_start.addresses_differ_error(own, [advertised])
        token = settings.initial_cluster_token
        founders = []
        if peer := endpoints.peer_at(url):
            for listed in roster.members(scheduler, peer):
                founders.append(replace(listed, id=roster.etcd_id(scheduler, peer, listed.id)))
        first_start.check_not_bootstrapped(identity.member_id(own.peer_urls, token), founders, url)
        if endpoints.peer_at(own.peer_urls[0]) != self._member:
            raise NotSimulatedError("another peer URL", f"Use {own_url}.")
        urls = [founder.peer_urls[0] for founder in settings.initial_cluster]
        cluster_id, voters = new_cluster(scheduler, urls, token)
        return CreateData(self._member, cluster_id=cluster_id, voters=voters)


def _parse_settings(flags: Mapping[str, str]) -> Settings:
    from learnetcd.server.options import configuration, setting_sources

    return configuration.with_defaults(setting_sources.from_command_line(_words(flags)).values())
