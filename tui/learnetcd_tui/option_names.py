"""The options that describe a cluster, by their attributes in the parsed arguments."""

from __future__ import annotations

LIVE_OPTIONS = ("proxy", "size", "data")
SIMULATOR_OPTIONS = {
    "recording": "Use one or the other.",
    "members": "Use --size instead.",
    "own": "Real members run only the reference implementation.",
}
"""The options that conflict with `--live`, and what to do about it."""

CLUSTER_OPTIONS = ("scene", "live", "profile", "seed", "step", *SIMULATOR_OPTIONS, *LIVE_OPTIONS)
"""The options that describe a cluster to open, and therefore conflict with `--attach`."""


def flag_for_attribute(destination: str) -> str:
    """Return the flag that sets an attribute of the parsed arguments."""
    name = {"own": "impl", "data": "data_dir"}.get(destination, destination)
    return "--" + name.replace("_", "-")
