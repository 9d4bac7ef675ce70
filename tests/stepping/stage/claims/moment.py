"""One step of a replayed run, and what can be asked about it. It uses no view."""

from learnetcd.stepping.simulator.disks.disk import CorruptDiskError


class Moment:
    """A world just after a decision, with the trace events of that step."""

    def __init__(self, world):
        self.events = []
        self.earlier_events = []
        self.decision = None
        self.sent = []
        """The messages that have left a member in this step."""
        self.earlier_sent = []
        self.liars = set()
        """The members whose disks have ever been told to lie."""
        self.world = world.fork(tracer=lambda member, event: self.events.append((member, event)))

    def advance(self, decision):
        self.earlier_events += self.events
        self.events = []
        self.decision = decision
        self.world.decide(decision)
        self.earlier_sent += self.sent
        step = self.world.step
        self.sent = [packet.message for packet in self.world.packets() if packet.sent_in == step]
        if self.has("FailDisk", fault="lying"):
            self.liars.add(decision.member)

    def has(self, name, at=None, **fields):
        """Whether this step is a decision, or has an event, of the class with this name."""
        return _contains([(None, self.decision), *self.events], name, at, fields)

    def had(self, name, at=None, **fields):
        """Like `has`, for the whole replay so far."""
        return _contains([*self.events, *self.earlier_events], name, at, fields)

    def sends(self, name, **fields):
        """Whether a message of the class with this name has left in this step."""
        return _contains([(None, message) for message in self.sent], name, None, fields)

    def waiting(self, member):
        """The messages that a member may send only after an fsync."""
        raft = self.raft(member)
        return [message for batch in raft.batches for message in batch.promises] if raft else []

    def requests(self):
        """The requests that were sent or answered in this step."""
        recent = self.world.clients.latest(50)
        return [one for one in recent if self.world.step in (one.asked_in, one.answered_in)]

    def responses(self, name):
        """The v3 responses of one class in this step, each after its request."""
        for record in self.requests():
            response = getattr(record.answer, "response", None)
            if type(response).__name__ == name:
                yield record.request.message, response

    def raft(self, member):
        return self.world.member(member).raft if self.world.alive(member) else None

    def rafts(self):
        return [self.raft(member) for member in self.world.alive_ids]

    def leaders(self):
        return [raft for raft in self.rafts() if raft.role.name == "leader"]

    def saved(self, member):
        """What a member would find on its disk after a power failure."""
        try:
            return self.world.machine(member).disk_after_crash.recovered()
        except CorruptDiskError as error:
            return error.stored

    def has_saved(self, member, index):
        stored = self.saved(member)
        return index <= stored.snapshot.index + len(stored.entries)

    def log_end(self, member):
        """The index and the term of a member's last entry."""
        if raft := self.raft(member):
            return raft.log.last_index, raft.log.last_term
        stored = self.saved(member)
        last = stored.entries[-1] if stored.entries else stored.snapshot
        return last.index, last.term

    def disk_fault(self, member):
        return self.world.machine(member).disk_fault

    def rules_off(self):
        world = self.world
        return {name for member in world.member_ids for name in world.config(member).rules.broken}

    def is_sound(self):
        """Whether all that Raft needs to keep its log safe is in place."""
        harmless = {"read-quorum", "own-entry-before-read", "leaders-clock"}
        harmless |= {"save-index", "index-with-data"}
        faults = map(self.disk_fault, self.world.member_ids)
        return self.rules_off() <= harmless and "lying" not in faults


def moment_at(timeline, step):
    """One step on its own, without earlier events."""
    moment = Moment(timeline.world_at(step - 1))
    moment.advance(timeline.decision(step))
    return moment


def are_in_contact(world, member, other):
    is_active = all(world.alive(one) and not world.paused(one) for one in (member, other))
    blocked = world.cuts | world.network.mismatches
    return is_active and not {(member, other), (other, member)} & blocked


def _contains(events, name, at, fields):
    return any(
        type(event).__name__ == name
        and at in (None, member)
        and all(getattr(event, field) == value for field, value in fields.items())
        for member, event in events
    )
