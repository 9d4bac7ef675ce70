"""An outage in words. It is told as it happens, so nothing here looks ahead.

m2, the leader, is down, but m1 and m3 are still a quorum.
kubectl's request to create ConfigMap a fails, because m2 has died without responding.
The failed request to create ConfigMap a takes effect after all.
"""

from collections import deque
from dataclasses import dataclass
from typing import Literal

from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.recording import Command, Incident, Record, Restore
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.frontends.kubectl.incidents import QUORUM, Members, Stall
from learnetcd.tiny_stepper.frontends.kubectl.story import (
    APISERVER,
    KUBECTL,
    WRITES,
    describe,
    key_of,
    name_of,
    resource_of,
    verb_of,
)
from learnetcd.util.text import join_with_and, printable

HEALTH_KEY = "/registry/health"
"""kube-apiserver reads it for `/readyz`."""
MAX_TICKETS = 10_000
"""More writes than the members apply while one request waits."""
RELOAD_LIMIT = 10_000
"""kube-apiserver fills its cache in pages of this size, which tells it from other clients."""
QUORUM_IS = "A quorum is a majority of the members. etcd needs one to write or choose a leader."
NO_EFFECT = "It never got to a leader, so it has had no effect."
HAS_EFFECT = "Yet the write has taken effect. Only the response was lost."
UNKNOWN_EFFECT = "It has had no effect yet. But a member may have stored it, so it still can."

Topic = Literal[
    "down", "up", "leader", "quorum lost", "quorum back", "wait", "failure", "late write",
    "cache dropped", "restore", "cache ahead", "stale list", "missed write", "request",
    "cache list", "survivor", "repair", "watch fails",
]  # fmt: skip
RESTORES = "restore", "repair"
OF_MEMBERS = "down", "up", "leader", "quorum lost", "quorum back", "cache dropped", *RESTORES
"""The topics that no kubectl command has caused."""


@dataclass(frozen=True)
class News:
    """What has happened, and why it matters."""

    topic: Topic
    text: str
    reason: str = ""


class Outage:
    """The state of the members, of the failed writes and of the watch cache."""

    def __init__(self) -> None:
        self.command: Command | None = None
        self.members = Members(list(NAMES))
        self.reloading: set[str] = set()
        """The resources that the cache has dropped, and cannot list again."""
        self.ahead: dict[str, int] = {}
        """The resources whose cache has survived a restore, each with the revision that it has."""
        self._backup_revision: int | None = None
        self._highest_revision = 0
        self._awaits_failed_watch = False
        self._relisted: set[str] = set()
        self._has_quorum = True
        self._applied: deque[tuple[int, bool]] = deque(maxlen=MAX_TICKETS)
        self._failed: dict[int, Stall] = {}
        self._told: set[tuple[str, ...]] = set()

    @property
    def has_restored(self) -> bool:
        """Whether etcd has started from a backup."""
        return self._backup_revision is not None

    def take(self, event: Command | Record | Step | Incident) -> News | None:
        """Tell the next event, unless it is routine. A `Record` comes as its `Step`."""
        match event:
            case Command():
                self.command = event
                self._told.clear()
            case Members():
                before, self.members = self.members, event
                return self._tell_members(before, event)
            case Stall():
                return self._tell_stall(event)
            case Restore():
                return self._tell_restore(event)
            case Step():
                self._applied.append((event.record.ticket, has_effect(event)))
                if response := event.outcome.response:
                    self._highest_revision = max(self._highest_revision, response.revision)
                return self._tell_late_write(event) or self._tell_cache(event)
        return None

    def _tell_members(self, before: Members, now: Members) -> News | None:
        up = join_with_and(now.up)
        gone = join_with_and([name for name in before.up if name not in now.up])
        if self._has_quorum and len(now.up) < QUORUM:
            self._has_quorum = False
            down = join_with_and([name for name in NAMES if name not in now.up])
            return News(
                "quorum lost",
                f"The quorum is lost: {down} are down.",
                "Writes fail, and so do reads that must be up to date. Running Pods may go on "
                "running, but no new Pod can be scheduled.",
            )
        if not self._has_quorum:
            self._has_quorum = now.can_commit
            text = f"The quorum is back: {up} are up, and {now.leader} is the leader."
            return News("quorum back", text) if now.can_commit else None
        if gone:
            role = ", the leader," if gone == before.leader else ""
            return News("down", f"{gone}{role} is down, but {up} are still a quorum.", QUORUM_IS)
        if now.leader and now.leader != before.leader:
            return News("leader", f"{now.leader} is elected leader, so writes can succeed.")
        if now.leader != before.leader:
            return News("leader", f"{before.leader} steps down. Writes wait for a new leader.")
        back = join_with_and([name for name in now.up if name not in before.up])
        return News("up", f"{back} is up again, and catches up.") if back else None

    def _tell_stall(self, stall: Stall) -> News | None:
        """Clients retry for as long as the outage lasts, so tell each thing once per command."""
        aim = aim_of(stall.record)
        is_users = stall.actor == KUBECTL or key_of(stall.record) == HEALTH_KEY
        if stall.actor == APISERVER and not is_users:
            return self._tell_reload(stall.record)
        key = stall.actor, stall.error, aim if is_users else ""
        if key in self._told or not (is_users or stall.error):
            return None
        self._told.add(key)
        subject = f"{printable(stall.actor) or 'A client'}'s request to {aim}"
        if not stall.error:
            return News("wait", f"{subject} waits.", _why_it_waits(stall))
        if stall.member not in self.members.up:
            text = f"{subject} fails, because {stall.member} has died without responding."
        elif stall.error == api.TIMEOUT:
            text = f"{subject} times out."
        else:
            text = f"{subject} is canceled, since no response has come."
        if stall.is_read:
            reason = "etcd would rather give no response than an outdated one."
            if stall.error == api.TIMEOUT or stall.member not in self.members.up:
                reason = "A read changes nothing, so kube-apiserver tries again."
            return News("failure", text, reason)
        return News("failure", text, self._effect_of(stall))

    def _effect_of(self, stall: Stall) -> str:
        if not stall.may_be_stored:
            return NO_EFFECT
        applied = dict(self._applied)
        if stall.ticket in applied:
            return HAS_EFFECT if applied[stall.ticket] else "Another write came first anyway."
        self._failed[stall.ticket] = stall
        return UNKNOWN_EFFECT

    def _tell_reload(self, record: Record) -> News | None:
        if len(self.members.up) >= QUORUM or not is_reload(record):
            return None
        is_first = not self.reloading
        self.reloading.add(resource_of(key_of(record)))
        text = "kube-apiserver drops its cache, as it does after 30 s without a leader."
        reason = "To fill it again, it must read from etcd, and that needs a quorum."
        return News("cache dropped", text, reason) if is_first else None

    def _tell_late_write(self, step: Step) -> News | None:
        stall = self._failed.pop(step.record.ticket, None)
        if stall is None:
            return None
        subject = f"The failed request to {aim_of(stall.record)}"
        if not has_effect(step):
            return News("late write", f"{subject} has no effect: another write came first.")
        return News(
            "late write",
            f"{subject} takes effect after all.",
            "Members had stored it before the failure, and a leader has now completed it. "
            "Its error meant only that etcd had not responded.",
        )

    def _tell_restore(self, restore: Restore) -> News:
        revision, compacted, *_ = api.decode(restore.snapshot)
        self._backup_revision = revision
        self._relisted.clear()
        self._awaits_failed_watch = compacted > self._highest_revision
        if self._awaits_failed_watch:
            self.ahead.clear()
            return News(
                "repair",
                f"etcd is restored, and jumps to revision {revision}.",
                "That is beyond any revision that a cache has. All earlier ones are marked as "
                "compacted, which means that etcd no longer has their changes.",
            )
        if revision >= self._highest_revision:
            return News("restore", "etcd is restored from a backup that has every write.")
        return News(
            "restore",
            f"etcd is restored from a backup, and is back at revision {revision}.",
            "A revision is the number of a write. The later writes are gone, and new ones will "
            "get their numbers. Nothing tells kube-apiserver.",
        )

    def _tell_cache(self, step: Step) -> News | None:
        message, response = step.record.message, step.outcome.response
        resource = resource_of(key_of(step.record))
        if is_reload(step.record):
            self.reloading.discard(resource)
            self.ahead.pop(resource, None)
            self._relisted.add(resource)
        is_refused = isinstance(message, api.Watch) and step.outcome.error == api.COMPACTED
        if is_refused and self._awaits_failed_watch:
            self._awaits_failed_watch = False
            return News(
                "watch fails",
                "kube-apiserver's watch fails, because its revision is compacted.",
                "So it fills its cache again, and makes each controller do the same with its own.",
            )
        if self._backup_revision is None or resource in self._relisted:
            return None
        if isinstance(message, api.Watch) and message.start_revision > self._backup_revision + 1:
            self.ahead[resource] = message.start_revision - 1
            if resource == "pods":  # each resource has its own watch, but one example is enough
                return News(
                    "cache ahead",
                    f"kube-apiserver asks for the changes after revision {self.ahead[resource]}.",
                    "Such a request is a watch, and it is how the cache stays current. etcd has "
                    "not reached that revision, so it sends nothing, not even an error.",
                )
        if resource not in self.ahead or not response or step.record.actor == APISERVER:
            return None
        line = describe(step)
        if line.kind == "cached list":
            return News(
                "stale list",
                f"This list of {resource} comes from the cache, which has missed the restore.",
                "kube-apiserver checks only that its cache is not behind. That holds: etcd is at "
                f"revision {response.revision}, and the cache at {self.ahead[resource]}.",
            )
        if line.kind in WRITES and not step.outcome.events:
            return News(
                "missed write",
                f"{line.text}, but no controller finds out.",
                f"The write gets revision {response.revision}, and the watch skips everything up "
                f"to {self.ahead[resource]}. Controllers see only the cache.",
            )
        return None


def has_effect(step: Step) -> bool:
    """Whether a store has performed a write."""
    return step.outcome.response is not None and step.outcome.response.succeeded


def is_reload(record: Record) -> bool:
    """Whether kube-apiserver fills its cache with this request."""
    request = record.message
    is_page = isinstance(request, api.Range) and request.limit == RELOAD_LIMIT
    return is_page and record.actor == APISERVER


def aim_of(record: Record) -> str:
    """What a request is for: `create ConfigMap a`."""
    key = key_of(record)
    match record.message:
        case api.Txn([api.Compare(operand=expected)], [api.Put() | api.Delete() as write]):
            return f"{verb_of(write, expected)} {name_of(key)}"
        case api.Range() if key == HEALTH_KEY:
            return "check etcd's health"
        case api.Range(keys) if keys != api.only(key) or name_of(key) == key:  # not an object's
            return f"list {resource_of(key)}"
        case api.Range():
            return f"read {name_of(key)}"
    return "write"


def _why_it_waits(stall: Stall) -> str:
    if stall.is_in("wait_for_leader"):
        return f"Only a leader can accept a write, and {stall.member} knows of none."
    if stall.is_read:
        return f"{stall.member} has the data, but may have missed a write, so it must ask a quorum."
    if not stall.may_be_stored:
        return f"{stall.member} is still busy with earlier writes."
    return f"{stall.member} responds only once two of the three members have stored the write."
