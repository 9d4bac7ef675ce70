"""The test's own record of a run. It uses neither the invariant checker nor any view."""

import re
from contextlib import suppress

from learnetcd.etcd.tracing.replication import EntryCommitted
from learnetcd.stepping.session import stores
from learnetcd.stepping.simulator import decisions
from learnetcd.stepping.simulator.decisions import ImpossibleDecisionError
from learnetcd.stepping.simulator.formatting import payload_text, request_text
from learnetcd.stepping.simulator.world import World
from tests.stepping.stage.claims.moment import are_in_contact


class Record:
    """A second world that follows the same decisions, and everything it has ever committed."""

    def __init__(self, setup):
        self.world = World(setup, tracer=self._note_commit)
        self.committed = {}
        """By index."""
        self.applied = 0
        """The highest index that any member has ever applied."""
        self.is_sound = True
        """Whether no rule has been disabled, and no disk has lied or been corrupted."""

    def follow(self, timeline, step):
        for decision in timeline.decisions_between(self.world.step, step):
            self.decide(decision)

    def decide(self, decision):
        self.world.decide(decision)
        match decision:
            case decisions.SetRule() | decisions.FailDisk(fault="lying" | "flipped"):
                self.is_sound = False
        for member in map(self.world.member, self.world.alive_ids):
            self.applied = max(self.applied, member.applied_index)

    def _note_commit(self, member, event):
        """A leader can commit and stop within one step, if its disk fails."""
        if isinstance(event, EntryCommitted):
            log = self.world.member(member).raft.log
            for index in range(len(self.committed) + 1, event.last + 1):
                self.committed[index] = log.entry(index)

    # -- the present ------------------------------------------------------------------------------

    def log(self, member):
        if member not in self.world.member_ids:
            return {}
        if not self.world.alive(member):
            return self.disk(member)
        log = self.world.member(member).raft.log
        return {index: log.entry(index) for index in range(log.first_index, log.last_index + 1)}

    def disk(self, member):
        return {entry.index: entry for entry in self.world.disk(member).recovered().entries}

    def has_on_disk(self, member, entry):
        is_compacted = entry.index <= self.world.disk(member).recovered().snapshot.index
        return is_compacted or self.disk(member).get(entry.index) == entry

    def is_committed(self, entry):
        return self.committed.get(entry.index) == entry

    def text(self, entry):
        return payload_text(entry.payload, self.world.setup.api)

    def took_effect(self, request):
        """Every put writes a value of its own, which therefore identifies its entry."""
        return written(request) in map(self.text, self.committed.values())

    def writes(self, last_index):
        """The committed writes of x and y up to an index, as `x=1`."""
        texts = [self.text(self.committed[index]) for index in range(1, last_index + 1)]
        return [text for text in texts if re.fullmatch(r"[xy]=\d+", text)]

    def leaders(self):
        world = self.world
        return {id_ for id_ in world.alive_ids if world.member(id_).raft.role.name == "leader"}

    def is_removed(self, member):
        """Whether a member of a repaired cluster has exited, or a leader has dropped it."""
        rafts = [self.world.member(leader).raft for leader in self.leaders()]
        is_listed = all(member in raft.configuration.members for raft in rafts)
        return not (is_listed and self.world.alive(member))

    def has_quorum(self):
        world = self.world
        for member in world.alive_ids:
            configuration = world.member(member).raft.configuration
            side = {one for one in world.alive_ids if are_in_contact(world, member, one)}
            halves = filter(None, (configuration.voters, configuration.outgoing))
            has_majorities = all(2 * len(side & set(half)) > len(half) for half in halves)
            if has_majorities and (configuration.is_voter(member) or member in self.leaders()):
                return True
        return False

    def is_stale(self, read):
        """Whether a client knew a later value before the read began. None if that is ambiguous."""
        order = self.writes(len(self.committed))
        if len(set(order)) < len(order):
            return None  # the network has duplicated a write
        key, value = observed(read)
        position = order.index(f"{key}={value}") if value else -1
        for other in self.world.clients.values():
            if observed(other) and other.answered_in < read.asked_in:
                its_key, its_value = observed(other)
                if its_key == key and f"{key}={its_value}" in order[position + 1 :]:
                    return True
        return False

    # -- possible futures -------------------------------------------------------------------------

    def fork(self):
        copy = Record.__new__(Record)
        copy.world = self.world.fork(tracer=copy._note_commit)
        copy.committed = dict(self.committed)
        copy.applied = self.applied
        copy.is_sound = self.is_sound
        return copy

    def run(self, ms, until=lambda: False):
        end = self.world.now + ms
        while (at := self.world.next_at()) is not None and at <= end and not until():
            self.decide(self.world.next_decision())

    def repair(self):
        """Undo all faults."""
        self.decide(decisions.Heal())
        for packet in self.world.packets():
            if packet.held:
                self.decide(decisions.Release(*packet.key))
        for member in self.world.member_ids:
            if self.world.machine(member).disk_fault != "sound":
                self.decide(decisions.FailDisk(member, "sound"))
            if self.world.machine(member).disk_ms != self.world.setup.disk_ms:
                self.decide(decisions.SlowDisk(member, *self.world.setup.disk_ms))
            if not self.world.alive(member):
                self.decide(decisions.Restart(member))
            elif self.world.paused(member):
                self.decide(decisions.Resume(member))
        rafts = [self.world.member(member).raft for member in self.world.alive_ids]
        listed = {member for raft in rafts for member in raft.configuration.members}
        for member in sorted(listed - set(self.world.member_ids)):
            self.decide(decisions.StartMember(member))

    def write(self, member):
        """Send a write, and return its ID."""
        request_id = self.world.clients.last_id + 1
        request = stores.put_request(self.world.setup.api, "probe", str(request_id))
        with suppress(ImpossibleDecisionError):  # it is paused
            self.decide(decisions.Submit(member, request_id, request))
        return request_id

    def endings(self):
        """The repaired cluster, and for each member a future in which it leads if it can."""
        repaired = self.fork()
        repaired.repair()
        for favorite in self.world.member_ids:
            future = repaired.fork()
            for member in future.world.alive_ids:
                future.decide(decisions.Crash(member))
            for packet in future.world.packets():
                future.decide(decisions.Drop(*packet.key))
            future.repair()
            for _ in range(3):  # its term may be behind
                if not future.leaders():
                    with suppress(ImpossibleDecisionError):
                        future.decide(decisions.Campaign(favorite))
                    future.run(80)
            future.write(favorite)
            future.run(150)
            yield future
        repaired.run(1_000)
        yield repaired


def _parse(record):
    """The verb and the operand of a plain put or get. The key `k` is for all other requests."""
    verb, text, *_ = request_text(record.request).removeprefix("v3 ").split()
    if verb in ("put", "get") and text.partition("=")[0] in ("x", "y", "probe"):
        return verb, text
    return "", ""


def is_answered(record):
    return record.outcome in ("done", "refused")


def written(record):
    """`x=1` for a put, and otherwise None."""
    verb, text = _parse(record)
    return text if verb == "put" else None


def observed(record):
    """The key and the value that a response has confirmed, or None. A missing key has no value."""
    verb, text = _parse(record)
    answer = record.answer
    if verb == "put" and record.outcome == "done":
        return tuple(text.split("="))
    if verb != "get" or answer is None:
        return None
    if response := getattr(answer, "response", None):
        return text, "".join(pair.value.decode() for pair in response.kvs)
    if answer.event:
        return text, answer.event.node.value
    if answer.error and answer.error.code == 100:
        return text, ""
    return None
