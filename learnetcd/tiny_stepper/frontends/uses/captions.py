"""Why each step matters, for a reader who knows only Python. Each must hold under any fault."""

from learnetcd.recipes.system.history import Event

OPENINGS = {
    "discovery": "Each key has a lease: a timer in etcd that deletes it, unless it is renewed.",
    "pubsub": "Each change in etcd has a number, its revision. Bob remembers his last one.",
    "balance": "The proxy watches the list: etcd notifies it of every change.",
    "coordinate": "Bob reads the key, and then asks etcd for every change since that read.",
    "lock": "Each holder gets a higher number, its fencing token, which the storage checks.",
    "queue": "A worker only claims a job. The job stays in etcd until it is done.",
    "election": "A leader stops before its lease can end, and the worker checks its token.",
}
NAIVE_OPENINGS = {
    "discovery": "each server writes a key that has no lease.",
    "pubsub": "Bob only ever asks for the next message from now on.",
    "balance": "the proxy reads the list only once.",
    "coordinate": "Bob reads the key, and later waits for a new change.",
    "lock": "the storage accepts a write with any fencing token.",
    "queue": "a worker deletes a job from etcd before working on it.",
    "election": "a leader never checks whether it still leads, and nobody checks its token.",
}

LEASE = "a lease: a timer in etcd that deletes the key, unless its owner keeps renewing it."
TOKEN = "The token is the revision that created the key, so a successor's is always higher."
IN_LINE = "The key has a lease. Its owner waits until all older keys are gone."
FENCED = "A lease cannot stop a program that lost it while paused. The token can."
ACCEPTED = "A token protects only once a higher one has arrived, and none has yet."
UNCHECKED = "Nobody checks the token here, so even a former holder succeeds."
REASONS = {
    "discovery": {"serves": f"Its key in the list has {LEASE}"},
    "pubsub": {"calls": "etcd keeps its changes, and sends all that follow the last one Bob saw."},
    "balance": {"serves": f"Its key in the list has {LEASE}"},
    "coordinate": {"calls": "etcd keeps each change, so Bob cannot miss one after his read."},
    "lock": {"puts": IN_LINE, "holds": TOKEN, "raises": FENCED, "calls": ACCEPTED},
    "queue": {
        "claimed": f"The claim is a second key, with {LEASE}",
        "done by": "A note replaces the job. It has a lease, so etcd deletes it in a minute.",
    },
    "election": {
        "puts": IN_LINE,
        "leads": TOKEN,
        "raises": FENCED,
        "calls": ACCEPTED,
        "steps down": "It is no longer sure that it leads, even if etcd has not said so.",
    },
}
"""For each use, by the first of these words that a program's event has."""
NAIVE_REASONS = {
    "discovery": {"serves": "Its key has no lease, so it stays until someone deletes it."},
    "pubsub": {"calls": "Bob asks for the next message only after handling this one."},
    "balance": REASONS["balance"] | {"False": "The proxy never reads the list again."},
    "coordinate": {"no signal": "A signal between this read and Bob's wait will go unnoticed."},
    "lock": REASONS["lock"] | {"calls": UNCHECKED},
    "queue": {"taken": "The job now exists only in the worker's memory."},
    "election": REASONS["election"] | {"calls": UNCHECKED},
}

FAULTS = {
    "kill": "It has no time to clean up, and nobody tells etcd.",
    "pause": "Any program can freeze at any line, as when a laptop sleeps or memory runs low.",
    "cut": "It keeps running. To etcd, it looks just like a dead program.",
    "lose": "The program cannot tell whether etcd has executed its request.",
    "compact": "A watch or a read that needs an earlier revision now fails.",
}
EXPIRIES = {
    "dead": "A dead program cannot renew its lease. That is how others learn that it is gone.",
    "paused": "A paused program cannot renew its lease, and does not notice the loss.",
    "cut off": "Its owner still runs, but no renewal reaches etcd.",
    "": "No renewal has reached etcd's leader in time.",
}
"""By the owner's fault."""
OUTCOMES = {True: "holds", False: "is BROKEN", None: "could not be checked"}
MEMBERS = "etcd is three members with copies of the same keys. It works as long as two do."
NEW_LEADER = "Nobody could renew without a leader, so each lease's timer starts again."
NO_MAJORITY = (
    "etcd needs two of its three members. Press Shift-U after a crash, or Shift-H after a cut."
)


def opening_reason(use: str, *, naive: bool) -> str:
    """How this version of a use works."""
    if naive:
        return f"In this naive version, {NAIVE_OPENINGS[use]}"
    return f"This is the correct version. {OPENINGS[use]}"


def reason_for(event: Event, fault: str | None, use: str, *, naive: bool) -> str:
    """`fault` is the fault of the event's program, or None if the event has no program."""
    if event.kind == "election":
        return NEW_LEADER
    if event.kind == "expiry":
        return EXPIRIES[fault or ""]
    if event.fault:
        return MEMBERS if fault is None and event.actor else FAULTS.get(event.fault.verb, "")
    reasons = (NAIVE_REASONS if naive else REASONS).get(use, {})
    return next((reasons[word] for word in reasons if word in event.text), "")
