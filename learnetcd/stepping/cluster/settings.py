"""Settings: how the arguments of `Cluster` become the simulator's setup."""

from collections.abc import Iterable, Mapping
from dataclasses import fields, replace

from learnetcd.errors import UserError, closest_match
from learnetcd.etcd.raft.config import Config, ReadOption
from learnetcd.hooks import arguments
from learnetcd.stepping.simulator.defaults import default_setup, with_timeouts
from learnetcd.stepping.simulator.setup import SettingValue, Setup

MAX_MEMBERS = 7

MAIN_SETTINGS = (
    "size",
    "learners",
    "seed",
    "profile",
    "election_timeout_ms",
    "heartbeat_ms",
    "latency_ms",
    "fsync_ms",
    "loss",
    "pre_vote",
    "check_quorum",
    "snapshot_entries",
    "rules_off",
)
CONFIG_SETTINGS = {field.name for field in fields(Config)} - {"rules", "parts"}
SYNONYMS = {
    "members": "size",
    "nodes": "size",
    "rules": "rules_off",
    "disk_ms": "fsync_ms",
    "snapshot_count": "snapshot_entries",
    "delay": "latency_ms",
    "delay_ms": "latency_ms",
    "no_op": "empty_entry",
    "noop": "empty_entry",
    "drop_rate": "loss",
}

POSITIVE_SETTINGS = ("tick_ms", "expiry_ms", "ask_again_ms", "max_inflight_appends")


def build_setup(
    size: object = 3,
    *,
    learners: object = 0,
    seed: object = 1,
    profile: object = "paper",
    election_timeout_ms: object = None,
    heartbeat_ms: object = None,
    latency_ms: object = None,
    fsync_ms: object = None,
    loss: object = 0,
    rules_off: object = (),
    **config: object,
) -> Setup:
    """Check the settings, and apply them to the default cluster. None keeps a default."""
    voters = arguments.whole_number("size", size, 1, MAX_MEMBERS)
    total = voters + arguments.whole_number("learners", learners, high=MAX_MEMBERS - voters)
    setup = default_setup(
        voters,
        seed=arguments.whole_number("seed", seed, high=2**64 - 1),
        profile=arguments.text("profile", profile),
    )
    setup = replace(
        setup.with_knobs(**_check_config_fields(config)),
        learners=tuple(range(voters + 1, total + 1)),
        weather=(arguments.thousandths("loss", loss, 0, 1), 0, 0),  # no duplication or reordering
        broken_rules=_rule_names(rules_off),
    )
    if latency_ms is not None:
        latency = arguments.duration_range("latency_ms", latency_ms)
        setup = replace(setup, network_ms=latency, link_ms=())
    if fsync_ms is not None:
        setup = replace(setup, disk_ms=arguments.duration_range("fsync_ms", fsync_ms))
    timeouts = heartbeat = None
    if election_timeout_ms is not None:
        timeouts = arguments.duration_range("election_timeout_ms", election_timeout_ms)
    if heartbeat_ms is not None:
        heartbeat = arguments.whole_number("heartbeat_ms", heartbeat_ms)
    return with_timeouts(setup, timeouts, heartbeat)


def _check_config_fields(config: Mapping[str, object]) -> dict[str, SettingValue]:
    """Validate the settings that are fields of Raft's `Config`, which a setup calls knobs."""
    knobs: dict[str, SettingValue] = {}
    for name, value in config.items():
        if name not in CONFIG_SETTINGS:
            raise _unknown_setting_error(name)
        if isinstance(value, ReadOption):
            knobs[name] = value.value
        elif isinstance(value, bool | str):
            knobs[name] = value
        elif value is not None:
            lowest = 1 if name in POSITIVE_SETTINGS else 0
            knobs[name] = arguments.whole_number(name, value, lowest)
    if "snapshot_entries" in knobs:
        knobs.setdefault("keep_entries", 0)  # Raft §7; etcd's 5,000 would hide every effect
    return knobs


def _unknown_setting_error(name: str) -> UserError:
    if name in ("lease_reads", "lease_read", "reads"):
        advice = 'For lease reads, write read_option="lease", check_quorum=True.'
        return UserError(f"There is no setting {name!r}. {advice}")
    nearest = SYNONYMS.get(name) or closest_match(name, [*MAIN_SETTINGS, *CONFIG_SETTINGS])
    if nearest:
        return UserError(f"There is no setting {name!r}. Did you mean {nearest!r}?")
    main = ", ".join(MAIN_SETTINGS)
    others = ", ".join(sorted(CONFIG_SETTINGS.difference(MAIN_SETTINGS)))
    return UserError(f"There is no setting {name!r}. The main ones: {main}.\nThe others: {others}.")


def _rule_names(rules: object) -> tuple[str, ...]:
    if rules is None:
        return ()
    if isinstance(rules, str) or not isinstance(rules, Iterable):
        rules = [rules]
    names = sorted({arguments.text("A rule's name", rule) for rule in rules})
    for name in names:
        setting = name.replace("-", "_")
        setting = SYNONYMS.get(setting, setting)
        if setting in ("empty_entry", "pre_vote", "check_quorum"):
            raise UserError(f"{name!r} is a setting, not a safety rule. Write {setting}=False.")
    return tuple(names)
