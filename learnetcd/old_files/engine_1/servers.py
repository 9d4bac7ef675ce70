"""What the simulated servers of engine 1 did differently, and what its checks left out."""

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.config import Config
from learnetcd.old_files.engine_1.replacing import in_engine_1, never, nothing, replace, without
from learnetcd.stepping.simulator import digest, environment
from learnetcd.stepping.simulator.disks import database_file
from learnetcd.stepping.simulator.invariants import membership
from learnetcd.stepping.simulator.language import client_commands
from learnetcd.stepping.simulator.server import reconfiguration, routing
from learnetcd.stepping.simulator.world import World


def own_config(world: World, member: int) -> Config:
    """A new member did not get the rule or profile that was switched on all the others."""
    return world.setup.config(member)


def is_measured(member: Member) -> bool:
    """A database had a size only once a command had asked for it."""
    return member.v3.database_bytes > 0


def is_forgiving_cluster(world: World, *_: object) -> bool:
    """With `Cluster(fidelity=0)`, only etcdctl's membership changes were checked."""
    setup = world.setup
    is_lowered = setup.engine == 1 and setup.profile != "paper" and not setup.fidelity
    return is_lowered and setup.has_profile_settings


def is_forgiving_scene(world: World, *_: object) -> bool:
    """The same held for a scene without `fidelity 1`."""
    setup = world.setup
    return setup.engine == 1 and not (setup.is_strict or setup.has_profile_settings)


replace(routing, "has_server", never, without("simulate_server"))
replace(database_file, "is_size_shown", is_measured, without("simulate_server"))
replace(routing, "check_permission", nothing, in_engine_1)
replace(routing, "has_received", never, in_engine_1)
replace(reconfiguration, "checks_changes", never, is_forgiving_cluster)
replace(client_commands, "check_change", nothing, is_forgiving_scene)

replace(environment, "inherit", nothing, without("inherit_environment"))
replace(environment, "initial_config", own_config, without("inherit_environment"))
replace(environment, "recovered_cluster", nothing, without("inherit_environment"))

replace(membership, "check_change_is_durable", lambda _: "", without("durable_changes"))
replace(digest, "v3_state", lambda *_: [], in_engine_1)
replace(digest, "responses", lambda *_: [], in_engine_1)
