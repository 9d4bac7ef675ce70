"""What to use in place of the attributes that only `Cluster`, its members or its messages have."""

from learnetcd.cluster.arguments import no_attribute_error

ALTERNATIVES = {
    ("act", "etcdctl", "client", "run_program"): "cluster.put, cluster.get and a member's methods",
    ("configure", "RULES"): "an edited copy of the folder, or a class of your own as raft=",
    ("cut", "pause", "resume"): "cluster.isolate(member) and cluster.heal()",
    ("draw", "show", "why"): "print(cluster), or `cluster` as the last line of a notebook's cell",
    ("fork", "save", "load"): "cluster.back(), or the same seed and the same calls",
    ("is_linearizable",): "cluster.violations, or `learnetcd check tiny`",
    ("play",): "cluster.run(ms) or cluster.run_until(...)",
    ("watch",): "cluster.on(events.EntryApplied, hook)",
    ("put", "get"): "cluster.put and cluster.get, or member.store for a local read",
    ("crashed", "running", "is_leader"): "member.role",
    ("entry", "last_index"): "member.log",
    ("transfer_leadership",): "campaign() on the other member",
    ("voted_for", "leader", "next_index", "match_index", "body", "entries", "term"): (
        "cluster.on(lambda member, verb, subject: ...), which sees member.raft and each message"
    ),
}


def missing_attribute_error(owner: object, counterpart: type, name: str) -> AttributeError:
    """Build the error for an attribute that `owner` lacks, and that its counterpart may have."""
    if name.startswith("_") or not hasattr(counterpart, name):
        return no_attribute_error(owner, name)
    found = (text for names, text in ALTERNATIVES.items() if name in names)
    alternative = next(found, "learnetcd.Cluster, which runs the full edition")
    return AttributeError(f"{type(owner).__name__} has no {name!r}. Use {alternative}.", name="")
