"""The words of a use, for a reader who knows only Python. Each must hold under any fault."""

from collections.abc import Sequence

from learnetcd.recipes.demo.reports import Action, Report
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Version
from learnetcd.util.text import join_with_and

OPENINGS = {
    "discovery": "Two servers add themselves to a list in etcd, where Carol looks them up.",
    "pubsub": "Alice publishes messages through etcd, and Bob must receive each one.",
    "balance": "A proxy spreads its calls over the servers that are listed in etcd.",
    "coordinate": "Bob must start as soon as Alice sets a key in etcd to yes.",
    "lock": "Alice and Bob share a storage, and use a lock in etcd to write in turn.",
    "queue": "Alice adds a job to a queue in etcd, and either Bob or Carol must do it.",
    "election": "Alice and Bob use etcd to elect a leader. Only one may give orders at a time.",
}
RECIPES = {
    "discovery": "Each key has a lease: a timer in etcd that deletes it, unless it is renewed.",
    "pubsub": "Each change in etcd has a number, its revision. Bob remembers his last one.",
    "balance": "The proxy watches the list: etcd tells it of every change.",
    "coordinate": "Bob reads the key, and then asks etcd for every change since that read.",
    "lock": "Each holder gets a higher number, its fencing token, which the storage checks.",
    "queue": "A worker only claims a job. The job stays in etcd until it is done.",
    "election": "A leader gives an order only while it is sure that its key still exists.",
}
NAIVE_VERSIONS = {
    "discovery": "In this naive version, each server writes a key that has no lease.",
    "pubsub": "In this naive version, Bob only ever asks for the next message from now on.",
    "balance": "In this naive version, the proxy reads the list only once.",
    "coordinate": "In this naive version, Bob reads the key, and later waits for a new change.",
    "lock": "In this naive version, the storage accepts a write with any fencing token.",
    "queue": "In this naive version, a worker deletes a job from etcd before working on it.",
    "election": "In this naive version, a leader never checks whether it still leads.",
}

LEASE = "a lease: a timer in etcd that deletes the key, unless its owner keeps renewing it."
TOKEN = "The token is etcd's revision, a count of its changes, so a successor's is always higher."
REASONS = {
    Action.KILLED: "Nobody tells etcd, so for now nothing changes there.",
    Action.PAUSED: "Any program can freeze for a while, as when a laptop sleeps.",
    Action.CUT_OFF: "To etcd, a program that is cut off looks just like a dead one.",
    Action.RESUMED: "The program goes on at the line where it stopped.",
    Action.SERVES: f"Its key in the list has {LEASE}",
    Action.RECEIVES: "etcd keeps its changes, and sends all that follow the last one Bob has seen.",
    Action.STARTS: "etcd keeps each change, so Bob cannot miss one that follows the read.",
    Action.HOLDS_LOCK: f"The oldest key holds the lock. {TOKEN}",
    Action.WRITES: "The storage remembers this token, and will reject any lower one.",
    Action.IS_REJECTED: "A lock cannot stop a holder that lost it while paused. The token can.",
    Action.OVERWRITES: "A lock cannot stop a holder that lost it while paused. Only a check of the "
    "token could, and this storage makes none.",
    Action.CLAIMS: f"The claim is a second key, with {LEASE}",
    Action.TAKES: "From now on, the job exists only in the worker's memory.",
    Action.FINISHES: "A note replaces the job. It has a lease, so etcd deletes it in a minute.",
    Action.LEADS: f"The oldest key leads. {TOKEN}",
    Action.STEPS_DOWN: "Its own clock says so, even if etcd cannot be reached.",
    Action.COMMANDS_LATE: "Nothing has told the old leader that its key is gone.",
}
NAIVE_REASONS = {
    Action.SERVES: "Its key has no lease, so it stays in the list until someone deletes it.",
    Action.RECEIVES: "Bob asks for the next message only after handling this one.",
    Action.AWAITS_SIGNAL: "A signal between Bob's read and Bob's wait will go unnoticed.",
    Action.STARTS: "The signal did not happen to come between Bob's read and Bob's wait.",
    Action.CALLS_IN_VAIN: "The proxy never reads the list again, so it will keep trying.",
    Action.WRITES: "This storage does not check tokens.",
    Action.FINISHES: "",
}
"""They replace those above in a naive version."""

UNRENEWED = "A lease is a timer in etcd, and nobody renews this one. At zero, the key is deleted."
EXPIRIES = {
    "discovery": "That is how a dead service leaves the list: it stops renewing its lease.",
    "balance": "That is how a dead server leaves the list: it stops renewing its lease.",
    "lock": "Without leases, a dead holder would keep the lock forever.",
    "queue": "Without leases, a dead worker would keep its claim, and the job would never be done.",
    "election": "Without leases, a dead leader would never be replaced.",
}
DELETIONS = {"lock": "releases the lock", "election": "leaves the line", "queue": "ends the claim"}
OUTCOMES = {True: "holds", False: "is BROKEN", None: "could not be checked"}
MEMBER_FAULTS = {
    "kill": "crashes",
    "resume": "restarts",
    "cut": "is cut off from the other members",
    "heal": "is reconnected",
}
MEMBERS = "etcd is three members with copies of the same keys. It works as long as two do."
NEW_LEADER = "Nobody could renew without a leader, so each lease's timer starts afresh."
NO_MAJORITY = (
    "etcd needs two of its three members. Press Shift-U after a crash, or Shift-H after a cut."
)


def describe_report(use: str, report: Report, *, naive: bool) -> tuple[str, str]:
    """A caption and a reason for a report."""
    if report.action is Action.RESTARTS:
        return f"{report.program} gives up on a request, and starts over.", report.subject
    has_lease = (use, report.action) == ("balance", Action.SERVES)  # only its proxy is naive
    reasons = REASONS | NAIVE_REASONS if naive and not has_lease else REASONS
    return str(report), reasons.get(report.action, "")


def describe_expiry(use: str, owners: Sequence[str]) -> tuple[str, str]:
    """A caption and a reason for the leases that have run out together."""
    key = "the claim" if use == "queue" else f"{owners[0]}'s key"
    caption = f"{owners[0]}'s lease runs out, so etcd deletes {key}."
    if len(owners) > 1:
        caption = f"{join_with_and(owners)} lose their leases, so etcd deletes their keys."
    return caption, EXPIRIES.get(use, "")


def describe_change(use: str, author: str, change: Version, keys: Sequence[str]) -> tuple[str, str]:
    """A caption and a reason for a change that no program has reported, given the current keys."""
    if change.value is None:
        meaning = "takes the job" if "/jobs/" in change.key else DELETIONS.get(use, "leaves")
        return f"{author} {meaning}, by deleting a key from etcd.", ""
    if use in ("lock", "election") and len(keys) > 1:
        reason = f"An older key is ahead, so {author} waits until etcd reports that it is gone."
        return f"{author} puts a key into etcd, to get in line.", reason
    return f"{author} puts a key into etcd.", ""
