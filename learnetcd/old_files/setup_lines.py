"""The setup lines with which a scene asked for a fix, up to 0.17.0. Every scene has them now.

corrections on, knob atomic_install on      are dropped
corrections off, knob atomic_install off    are errors, unless the scene has `engine 1`
"""

from collections.abc import Sequence

from learnetcd.errors import UserError

SWITCHES = (
    "alarm_on_apply",
    "atomic_install",
    "confirm_renewals",
    "correction_level",
    "count_nested_puts",
    "durable_changes",
    "durable_database",
    "fair_catch_up",
    "fast_renewals",
    "inherit_environment",
    "simulate_server",
)
"""The settings that only engine 1 has."""

ADVICE = (
    "If it was written for learnetcd 0.17 or earlier, it may expect a bug that has been fixed. "
    "Add `setup: engine 1` to play it as before."
)
"""For a user's scene or lecture that fails."""


def without_old_lines(lines: Sequence[str]) -> list[str]:
    """Drop the lines that ask for a fix. Raise `UserError` for one that asks for a bug."""
    has_etcd_profile = any(line.startswith("profile etcd-") for line in lines)
    kept = []
    for line in lines:
        match line.split(" "):
            case ["corrections", "on" | "off" as value]:
                _require_fix(line, value)
            case ["fidelity", "0" as value] if has_etcd_profile:
                _require_fix(line, value)
            case ["knob", name, "on" | "off" | "0" | "1" as value, *_] if name in SWITCHES:
                _require_fix(line, value)
            case _:
                kept.append(line)
    return kept


def _require_fix(line: str, value: str) -> None:
    if value in ("off", "0"):
        raise UserError(
            f"{line!r} asks for a bug that has been fixed. Remove it, or add `setup: engine 1` to "
            "play the scene as learnetcd 0.17 did."
        )
