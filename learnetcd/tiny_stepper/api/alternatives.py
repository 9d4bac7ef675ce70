"""What to use in place of the attributes and options that only the full edition has."""

from collections.abc import Callable
from functools import wraps
from inspect import signature

import learnetcd
from learnetcd.hooks.guesses.errors import WrongArgumentsError
from learnetcd.hooks.wrong_attributes import no_attribute_error
from learnetcd.util.text import join_with_and

FULL_EDITION = "learnetcd.Cluster, which runs the full edition"

ALTERNATIVES = {
    ("act", "etcdctl", "client", "run_program"): "cluster.put, cluster.get and a member's methods",
    ("configure", "RULES"): "an edited copy of the folder, or a class of your own as raft=",
    ("pause", "resume"): "cluster.isolate(member) and cluster.heal()",
    ("show",): "print(cluster), or `cluster` as the last line of a notebook's cell",
    ("save", "load"): "cluster.fork(), or the same seed and the same calls",
    ("play",): "cluster.run(seconds=1) or cluster.run_until(...)",
    ("transfer_leadership",): "campaign() on the other member",
}
OPTION_ALTERNATIVES = {
    ("one_way",): "cut() in both directions, or drop() on each of cluster.messages",
    ("snapshot_entries",): "snapshot_count=",
    ("rules_off",): "an edited copy of the folder",
}


def explains_options[**Arguments, Result](
    method: Callable[Arguments, Result],
) -> Callable[Arguments, Result]:
    """Make a method say what to use in place of a keyword that only `Cluster`'s takes."""
    own = list(signature(method).parameters)[1:]
    title = method.__name__.replace("__init__", "TinyCluster")

    @wraps(method)
    def call(*arguments: Arguments.args, **options: Arguments.kwargs) -> Result:
        for name in options:
            if name not in own:
                found = (text for names, text in OPTION_ALTERNATIVES.items() if name in names)
                advice = f"It takes {join_with_and(own)}"
                if name in signature(getattr(learnetcd.Cluster, method.__name__)).parameters:
                    advice = f"Use {next(found, FULL_EDITION)}"
                raise WrongArgumentsError(f"{title}() has no {name}=. {advice}.")
        return method(*arguments, **options)

    return call


def missing_attribute_error(owner: object, counterpart: str, name: str) -> AttributeError:
    """Build the error for an attribute that `owner` lacks, and that its counterpart may have.

    The counterpart is named, as in "Member", so that only an error loads the full edition.
    """
    if name.startswith("_") or not hasattr(getattr(learnetcd, counterpart), name):
        return no_attribute_error(owner, name)
    found = (text for names, text in ALTERNATIVES.items() if name in names)
    alternative = next(found, FULL_EDITION)
    return AttributeError(f"{type(owner).__name__} has no {name!r}. Use {alternative}.", name="")
