"""What only the full edition has, and what to use instead.

The names are written out, so that an error loads none of that edition. A test compares them with
its classes.
"""

from collections.abc import Callable, Iterable, Mapping
from functools import wraps

from learnetcd import events
from learnetcd.errors import UserError
from learnetcd.hooks.guesses.errors import WrongArgumentsError, attribute_error, example_for
from learnetcd.hooks.guesses.examples import look_up
from learnetcd.hooks.hooks import ALL_EVENTS, EventTypes, parse_event_types
from learnetcd.util.signatures import signature
from learnetcd.util.text import join_with_and

FULL_EDITION = "learnetcd.Cluster, which runs the full edition"
EDITED_COPY = "edit=, or a class of your own as raft="

CLUSTER_ATTRIBUTES = {
    "act": "cluster.put, cluster.get and a member's methods",
    "configure RULES": EDITED_COPY,
    "play": "cluster.run(seconds=1) or cluster.run_until(...)",
    "promote": FULL_EDITION,
    "from_scene description goals": FULL_EDITION,
    "can_lose lose_entry possible_leaders": FULL_EDITION,
}
MEMBER_ATTRIBUTES = {
    "configure": EDITED_COPY,
    "transfer_leadership": "campaign() on the other member",
    "url": FULL_EDITION,
}
MESSAGE_ATTRIBUTES = {"sent_ms": FULL_EDITION}
OPTIONS = {
    "TinyCluster": {
        "snapshot_entries": "snapshot_count=",
        "rules_off": "edit=, which changes a line",
        "learners profile fsync_ms loss pre_vote check_quorum": FULL_EDITION,
    },
    "add_member": {"learner": FULL_EDITION},
}
V3_EVENTS = frozenset(
    {events.ReadConfirmed, events.StoreCompacted, events.LeaseExpired, events.LeaseRevoked}
    | {events.LeaseGranted, events.TransactionCompared}
)


def explains_options[**Arguments, Result](
    method: Callable[Arguments, Result],
) -> Callable[Arguments, Result]:
    """Make a method say what to use in place of a keyword that only `Cluster`'s takes."""

    @wraps(method)
    def call(*arguments: Arguments.args, **options: Arguments.kwargs) -> Result:
        check_options(method, options)
        return method(*arguments, **options)

    return call


def check_options(method: Callable[..., object], names: Iterable[str]) -> None:
    """Raise an error for a keyword that a method lacks."""
    own = list(signature(method).parameters)[1:]
    title = method.__name__.replace("__init__", "TinyCluster")
    for name in names:
        if name not in own:
            alternative = look_up(OPTIONS[title], name)
            advice = f"Use {alternative}" if alternative else f"It takes {join_with_and(own)}"
            raise WrongArgumentsError(f"{title}() has no {name}=. {advice}.")


def missing_attribute_error(owner: object, name: str, table: Mapping[str, str]) -> AttributeError:
    """Build the error for an attribute that a cluster, a member or a message lacks."""
    if alternative := look_up(table, name):
        problem = f"{type(owner).__name__} has no {name!r}. Use {alternative}."
        return AttributeError(problem + example_for(owner, name), name="")
    return attribute_error(owner, name)


def parse_types(given: Iterable[object], *, is_whole: bool) -> EventTypes:
    """Reject the types of events that would never happen. None at all stands for every type."""
    types = parse_event_types(given)
    if types == ALL_EVENTS:
        return types
    if events.MembershipChanged in types and not is_whole:
        raise UserError("MembershipChanged events need TinyCluster(layers=True).")
    if not is_whole and (missing := sorted(kind.__name__ for kind in types & V3_EVENTS)):
        raise UserError(f"{missing[0]} events need the v3 API. Use TinyCluster(v3=True).")
    return types
