"""Why Kubernetes sends each kind of request. A run says the first sentence only once."""

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.frontends.kubectl.story import (
    DIGEST,
    Kind,
    describe,
    fields_of,
    has_finalizer,
    is_event,
    name_of,
)

RESOURCE_VERSION = (
    "An object's resourceVersion is its key's mod_revision: the store's revision when that key "
    "was last written."
)

REASONS: dict[Kind, tuple[str, str]] = {
    "create": (
        "kubectl and the controllers never contact etcd. Only kube-apiserver does.",
        "A missing key has mod_revision 0, so the condition says that the name is free.",
    ),
    "exists": (
        "The key exists, so its mod_revision is not 0.",
        "kube-apiserver reports this as AlreadyExists.",
    ),
    "stale": (
        "It reports the error only after it has seen the key's current version.",
        RESOURCE_VERSION,
    ),
    "read": (
        RESOURCE_VERSION,
        "It is not stored in the object. kube-apiserver fills it in from etcd's response.",
    ),
    "update": (
        "An update succeeds only if the object is still at the resourceVersion that was read.",
        "The watch cache gets the change as an event, and passes it on to the controllers. "
        "That is how they learn that there is work to do.",
    ),
    "conflict": (
        "Another write came first. kubectl reports a Conflict, so no edit is lost unnoticed.",
        "Both writers read the same resourceVersion. The log orders their transactions, and the "
        "first one changes the mod_revision that the second one expects.",
    ),
    "retried": (
        "Another write came first, so it starts again from that version, and reports nothing.",
        "A patch or a delete need not name a resourceVersion, so it fits any version.",
    ),
    "cached list": (
        "The list comes from the watch cache, once that has reached this revision.",
        "So a list is only as right as the events that `poll` has delivered.",
    ),
    "mark": (
        "Deleting a Pod takes two writes. The first only sets its deletionTimestamp.",
        "A kubelet would now stop its containers. This Pod has no node, so nothing waits.",
    ),
    "delete": (
        "The store appends a tombstone. Its event removes the object from the watch cache.",
        "The older versions stay readable until a compaction.",
    ),
    "missing": (
        "The key's latest version is a tombstone, or it never had one.",
        "kube-apiserver reports this as NotFound.",
    ),
    "list": (
        "A list at an old resourceVersion reads the store as it was at that revision.",
        "Each page of a long list is read at the same revision, so the pages fit together.",
    ),
    "too old": (
        "Those versions are gone. The client gets 410 Gone, and must list the present instead.",
        "A read fails if its revision is older than the latest compaction.",
    ),
    "watch": (
        "Only Events bypass the watch cache, so only their watchers are watchers in etcd.",
        "A watcher is a position in the store's history.",
    ),
    "missed": (
        "The changes since then are gone, so the watcher must list again.",
        "Only Events bypass the watch cache. Its own watchers keep up, so a compaction does not "
        "disturb them.",
    ),
    "grant": ("Events are attached to a lease, so that they expire.", ""),
    "revoke": (
        "Events are attached to a lease. When it ends, all its keys go in one revision.",
        "Only the leader's clock counts, and its verdict goes through the log.",
    ),
    "compact": (
        "A compaction drops old versions, but keeps each key's latest one, however old.",
        "By default, kube-apiserver asks for one every five minutes.",
    ),
    "other": ("", ""),
}


def reasons_for(step: Step) -> tuple[str, str]:
    """Those of the request's kind. A list of the present and a slow deletion have their own."""
    kind, request = describe(step).kind, step.record.message
    if kind == "list" and isinstance(request, api.Range) and not request.revision:
        bypass = "Events are not in the watch cache, so etcd serves each list of them."
        return (
            "This list names no revision, so it reads the store as it is now.",
            bypass if is_event(request.keys.start) else "",
        )
    match request:
        case api.Txn(_, [api.Put(key, value) as write]) if kind == "mark":
            stays = f"{name_of(key)} stays Terminating"
            if has_finalizer(write):
                only = "kube-controller-manager runs only those of Deployments and ReplicaSets"
                return f"{stays} until a controller has cleaned up. Here, {only}.", ""
            if f"{DIGEST}spec.nodeName" in fields_of(value):
                return f"{stays} until a kubelet has stopped it, and none runs here.", ""
    return REASONS[kind]
