"""The error for an attribute that a cluster, one of its parts or an event does not have."""

from learnetcd.errors import did_you_mean

ELSEWHERE = {
    "mod_revision": "put() returns it. For all fields, use cluster.act('etcdctl get x -w fields').",
    "drop": "Use cluster.messages[0].drop(), or cluster.act('lose next 1 append S1>S2').",
    "time_to_live": "Use cluster.etcdctl(f'lease timetolive {lease:x}').",
}
"""Hints for attributes that users expect, and that no similar name would lead them to."""


def no_attribute_error(owner: object, name: str) -> AttributeError:
    """Build the error for a wrong attribute. Notebooks do not show Python's own suggestion."""
    known = [attribute for attribute in dir(type(owner)) if not attribute.startswith("_")]
    hint = ELSEWHERE.get(name) or did_you_mean(name, known) or f"It has: {', '.join(known)}."
    # An empty `name` keeps Python from adding a second suggestion to the traceback.
    return AttributeError(f"{type(owner).__name__} has no attribute {name!r}. {hint}", name="")
