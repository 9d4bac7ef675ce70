"""The flags of a simulated member's `etcd` command, as a mapping from names to unparsed values.

A flag of the current command overrides one of an earlier start, which overrides the default.

The server's code parses the flags. It is imported late, because few runs need it.
"""

import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.prompt.cluster import endpoints, roster
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.simulator.decisions import Configure
from learnetcd.stepping.simulator.disks import files
from learnetcd.stepping.simulator.world import World

if TYPE_CHECKING:
    from learnetcd.etcd.server.options.settings import Settings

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


@dataclass(frozen=True, slots=True)
class StartFlags:
    """The flags of one start of a member."""

    given: dict[str, str]
    """Those of this command."""
    effective: dict[str, str]
    """The given ones, on top of the defaults and those of earlier starts."""

    @property
    def data_dir(self) -> str:
        """The path of the data directory."""
        return self.effective["data-dir"]

    def settings(self) -> Settings:
        """Parse all flags but `--initial-cluster`, which a member with data never reads."""
        return _parse_settings(self.effective | {"initial-cluster": ""})

    def first_start_settings(self) -> Settings:
        """Parse all flags, as a member without data does."""
        return _parse_settings(self.effective)


def read_start_flags(context: Context, member: int, arguments: Sequence[str]) -> StartFlags:
    """Read a command's flags and variables, or raise etcd's error as `UserError`."""
    world = context.scheduler.world
    current = current_flags(world, member)
    given = read_flags(arguments, _variables_for(context, member))
    if "data-dir" in given:
        given["data-dir"] = context.world_path(given["data-dir"])
    name = given.get("name", current["name"])
    if name != current["name"] and files.find(world, f"{name}.etcd"):
        given.setdefault("data-dir", f"{name}.etcd")  # as `snapshot restore` names it
    flags = StartFlags(given, effective=current | given)
    if given:
        _check_values(flags)
    return flags


def read_flags(arguments: Sequence[str], variables: Mapping[str, str]) -> dict[str, str]:
    """Check some flags and `ETCD_` variables, and return the text of each by the flag's name."""
    from learnetcd.etcd.server.options import setting_sources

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


def _variables_for(context: Context, member: int) -> Mapping[str, str]:
    """The shell's variables, unless `ETCD_NAME` shows that they are meant for another member."""
    owner = endpoints.member_named(context.variables.get("ETCD_NAME", ""))
    if owner and owner != member:
        return {}
    return context.variables


def _check_values(flags: StartFlags) -> None:
    from learnetcd.etcd.server.options.configuration import check_timers
    from learnetcd.etcd.server.options.retention import retention_from_settings

    settings = flags.settings()
    if "heartbeat-interval" in flags.given or "election-timeout" in flags.given:
        check_timers(settings)
    retention_from_settings(settings)  # raises if the retention is invalid


def configure_decision(world: World, member: int, flags: StartFlags) -> Configure:
    """Build the decision that applies the flags to a machine, and keeps them for later starts."""
    knobs = " ".join(f"{knob}={value}" for knob, value in _knob_values(flags).items())
    kept = typed_flags(world, member) | flags.given
    kept.pop("force-new-cluster", None)  # it applies to this start only
    return Configure(member, flags.data_dir, shlex.join(_words(kept)), knobs)


def _knob_values(flags: StartFlags) -> dict[str, object]:
    from learnetcd.etcd.server.options.raft_config import build_raft_config

    values: dict[str, object] = {}
    for name in flags.given:
        for knob in KNOBS.get(name, ()):
            value = getattr(build_raft_config(flags.settings()), knob)
            if isinstance(value, bool):
                value = "on" if value else "off"
            values[knob] = value
    return values


def current_flags(world: World, member: int) -> dict[str, str]:
    """The flags that a member has now: the typed ones, on top of the defaults."""
    name = member_name(member)
    config = world.setup.config(member)
    founders = world.setup.members if member in world.setup.members else (member,)
    flags = {
        "name": name,
        "data-dir": f"{name}.etcd",
        "listen-client-urls": endpoints.client_url(member),
        "listen-peer-urls": endpoints.peer_url(member),
        "initial-cluster": ",".join(format_initial_cluster(founders)),
        "initial-cluster-token": roster.TOKEN,
        "heartbeat-interval": str(config.tick_ms * config.heartbeat_ticks),
        "election-timeout": str(config.tick_ms * config.election_ticks),
        "quota-backend-bytes": str(config.quota_bytes),
    }
    return flags | typed_flags(world, member)


def typed_flags(world: World, member: int) -> dict[str, str]:
    """The flags that the operator has given to a member."""
    return world.machine(member).typed_flags() if member in world.member_ids else {}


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


def command_line(world: World, member: int) -> str:
    """The command with which a member was started."""
    return shlex.join(["etcd", *_words(current_flags(world, member))])


def help_text(arguments: Sequence[str]) -> str:
    """The output of `etcd --version` or `etcd --help`."""
    from learnetcd.etcd.member.version import SERVER_VERSION
    from learnetcd.etcd.server.options.flags import FLAGS

    if "--version" in arguments:
        return f"etcd Version: {SERVER_VERSION}\n"
    simulated = (flag for flag in FLAGS if is_simulated(flag.name))
    return "".join(f"  --{flag.name}\n      {flag.help}\n" for flag in simulated)


def is_simulated(flag: str) -> bool:
    """Whether one of etcd's flags has an effect on a simulated member."""
    return flag.startswith((*KNOBS, *OTHER_FLAGS))


def format_initial_cluster(members: Sequence[int]) -> list[str]:
    """The `NAME=URL` items of `--initial-cluster`."""
    return [f"{member_name(member)}={endpoints.peer_url(member)}" for member in members]


def _parse_settings(flags: Mapping[str, str]) -> Settings:
    from learnetcd.etcd.server.options import configuration, setting_sources

    return configuration.with_defaults(setting_sources.from_command_line(_words(flags)).values())


def _words(flags: Mapping[str, str]) -> list[str]:
    return [f"--{name}={value}" for name, value in flags.items()]
