"""Replacing a function for some calls only.

    replace(transfer, "must_postpone_takeover", never, without("durable_changes"))

`packaging/expand_dataclasses.py` reads these calls, to keep compiled functions replaceable.
"""

from collections.abc import Callable
from functools import wraps
from types import ModuleType

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.config import Config
from learnetcd.etcd.raft.raft import Raft
from learnetcd.old_files.engine_1.settings import OldConfig
from learnetcd.stepping.simulator.invariants.step import Step
from learnetcd.stepping.simulator.machine import Machine
from learnetcd.stepping.simulator.world import World

Condition = Callable[..., bool]
"""It takes the arguments of a call, and says whether the old function handles that call."""


def replace(module: ModuleType, name: str, old: Callable[..., object], when: Condition) -> None:
    """Make a module's function run `old` for the calls that meet a condition."""
    current = getattr(module, name)

    @wraps(current)
    def dispatch(*arguments: object) -> object:
        function = old if when(*arguments) else current
        return function(*arguments)

    setattr(module, name, dispatch)


def without(switch: str) -> Condition:
    """The condition that a call is about a member of engine 1 that has this switch off."""

    def lacks_fix(*arguments: object) -> bool:
        config = _config_of(arguments)
        return isinstance(config, OldConfig) and not getattr(config, switch)

    return lacks_fix


def in_engine_1(subject: World | Member, *_: object) -> bool:
    """The condition that a call is about a run of engine 1, whatever its switches."""
    if isinstance(subject, World):
        return subject.setup.engine == 1
    return isinstance(subject.config, OldConfig)


def never(*_: object) -> bool:
    """Stand in for a check that engine 1 did not make."""
    return False


def nothing(*_: object) -> None:
    """Stand in for something that engine 1 did not do."""


def _config_of(arguments: tuple[object, ...]) -> Config | None:
    """The settings of the member that a call is about; None if that is no member of ours."""
    match arguments:
        case [World() as world, int() as member, *_]:
            is_new = member not in world.member_ids
            return world.setup.config(member) if is_new else world.config(member)
        case [World(), Machine() as machine, *_]:
            return machine.config
        case [Step() as step]:
            return step.raft.config
        case [Member() | Raft() | Machine() as subject, *_]:
            return subject.config
    return None
