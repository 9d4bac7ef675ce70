"""The settings of engine 1, in which each fix was a switch that was off by default."""

from dataclasses import dataclass, fields, replace
from functools import cache

from learnetcd.etcd.raft.config import PROFILES, UNLIMITED, Config
from learnetcd.stepping.simulator.setup import SettingValue, Setup, profile_settings


@dataclass(frozen=True, slots=True, kw_only=True)
class OldConfig(Config):
    """Today's settings with their old defaults, and the switches that `Config` no longer has."""

    ask_again_ms: int = UNLIMITED
    durable_campaigns: bool = False
    exit_on_removal: bool = False
    hold_proposals: bool = False
    keep_tombstones: bool = False
    recover_changes: bool = False
    step_down_on_removal: bool = False

    alarm_on_apply: bool = False
    atomic_install: bool = False
    confirm_renewals: bool = False
    correction_level: int = 0
    count_nested_puts: bool = False
    durable_changes: bool = False
    durable_database: bool = False
    fair_catch_up: bool = False
    fast_renewals: bool = False
    inherit_environment: bool = False
    simulate_server: bool = False


CORRECTIONS: dict[str, SettingValue] = {
    "durable_campaigns": True,
    "recover_changes": True,
    "atomic_install": True,
    "hold_proposals": True,
    "ask_again_ms": 500,
    "confirm_renewals": True,
    "keep_tombstones": True,
    "count_nested_puts": True,
    "alarm_on_apply": True,
    "fast_renewals": True,
    "fair_catch_up": True,
    "step_down_on_removal": True,
    "inherit_environment": True,
    "durable_database": True,
    "simulate_server": True,
    "exit_on_removal": True,
}
"""What a scene meant by `corrections on`."""


@cache
def profile(name: str) -> OldConfig:
    """A profile as it was."""
    config = PROFILES[name]
    names = [field.name for field in fields(Config) if field.name not in CORRECTIONS]
    return OldConfig(**{name: getattr(config, name) for name in names})


def with_corrections(setup: Setup) -> Setup:
    """Add each of the `CORRECTIONS` that a setup does not set itself."""
    own = dict(setup.knobs)
    missing = {name: value for name, value in CORRECTIONS.items() if name not in own}
    return setup.with_knobs(**missing)


def with_profile(setup: Setup, name: str) -> Setup:
    """Change the profile. A cluster's fidelity and `profile_settings` followed it."""
    changed = replace(setup, profile=name)
    settings = profile_settings(name)
    if setup.has_profile_settings:
        return replace(changed.with_knobs(**settings), fidelity=int(name != "paper"))
    if "paper_timer" in dict(setup.knobs):  # in the recordings of 0.4.0, only this one follows
        return changed.with_knobs(paper_timer=settings["paper_timer"])
    return changed
