"""The stepper: lets one thing happen in the world, and notes what it has changed as a step."""

from collections.abc import Awaitable, Callable, Iterator
from functools import partial

from learnetcd.hooks.entry import Change
from learnetcd.tiny_stepper.drawing.frames.drawing import Animation
from learnetcd.tiny_stepper.drawing.frames.journal import Journal, Status
from learnetcd.tiny_stepper.drawing.frames.v3_labels import skips_log
from learnetcd.tiny_stepper.narration.beats import frames
from learnetcd.tiny_stepper.narration.beats.routine import classify
from learnetcd.tiny_stepper.narration.captions.words import kind_of
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.activity import Activity
from learnetcd.tiny_stepper.simulator.client import CANCELED, CONNECTION_LOST, NO_RESPONSE, Request
from learnetcd.tiny_stepper.simulator.loading.sources import IDS
from learnetcd.tiny_stepper.simulator.machine import CLIENT_GATES, Gate
from learnetcd.tiny_stepper.simulator.state import State, changes_after
from learnetcd.tiny_stepper.simulator.system.disk import has_new_contents, risk_of
from learnetcd.tiny_stepper.simulator.world import Packet, World
from learnetcd.view_model.model.occurrences import ChangeKind


class Stepper:
    """Takes the steps of one world, and enters them in a journal."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.animation = Animation(world.sources.names)
        self.journal = Journal(self.animation.ids)

    async def advance(self, item: Packet | Gate) -> Step:
        """Deliver a packet, or open a gate."""
        if isinstance(item, Packet):
            step = Step("message", item.message.receiver, packet=item)
        elif item.kind == "fsync" and self.world.faults.disk_of(item.name) == "torn":
            return await self.take(Step("crash", item.name), partial(self.world.crash, item.name))
        elif item.kind == "exit":
            step = Step("action", item.name, gate=item, job=self.world.jobs[item.job - 1])
        else:
            step = Step(item.kind, item.name, item.packet, item, item.request)
        return await self.take(step, partial(self.world.advance, item))

    async def take(self, step: Step, cause: Callable[[], Awaitable[object]] | None = None) -> Step:
        """Let something happen, and fill in a step with what has changed."""
        world = self.world
        world.sent = step.sent
        world.lost = step.lost
        step.before = world.states
        earlier_failures = {name: machine.failure for name, machine in world.machines.items()}
        earlier_violations = len(world.safety.violations)
        waiting = [request for request in world.requests if request.response.state == "waiting"]
        for name, machine in world.machines.items():
            machine.activity = Activity()
            machine.taken = step.taken[name] = []
        step.risk = self._risk(step.name)
        step.is_ruled_out = world.safety.is_ruled_out
        pending = set(world.pending)
        held = {packet for packet in world.packets if packet.is_held}
        cuts = world.faults.cuts
        is_lying = step.cause == "fsync" and world.faults.disk_of(step.name) == "lying"
        step.has_lying_disk = is_lying or world.has_lied(step.name)
        files = {name: machine.files for name, machine in world.machines.items()}
        if cause:
            await cause()
        for name in world.machines.keys() - step.before.keys():  # a roster has brought it in
            step.before[name] = world.machines[name].state
            step.taken[name] = []
            files[name] = ()
            self.animation.ids[name] = IDS[name]
            self.journal.statuses[name] = Status("down")
        step.faults = world.faults
        step.cut, step.healed = step.faults.cuts - cuts, cuts - step.faults.cuts
        step.held = [packet for packet in world.packets if packet.is_held and packet not in held]
        step.has_written = {
            name
            for name, machine in world.machines.items()
            if has_new_contents(files[name], machine.files)
        }
        reached = (gate for gate in world.pending if isinstance(gate, Gate) and gate not in pending)
        step.gates = [gate for gate in reached if gate.kind not in CLIENT_GATES]
        step.after = world.states
        step.store_changes = dict(self._batched_changes(step))
        step.violations = world.safety.violations[earlier_violations:]
        if step.cause == "request":
            step.request = world.requests[-1]
            waiting.append(step.request)
        step.finished = [request for request in waiting if request.response.state != "waiting"]
        for request in step.finished:
            request.answered_ms = world.now_ms
        for name, machine in world.machines.items():
            if machine.failure and machine.failure is not earlier_failures.get(name):
                step.failures[name] = machine.failure
        for packet in step.sent:
            classify(packet, step, world)
            if _answers_old_term(packet, step):
                self.animation.old_term_replies.add(self._id(packet))
        for packet in step.received if step.name else ():
            reply = packet.message
            if kind_of(packet) == "crossed-ballot" and reply.term == step.old.term:
                self.animation.rejections.add((reply.receiver, reply.term, reply.sender))
        if step.failures or step.cause == "tick":
            changed = [name for name in step.after if step.before[name] != step.after[name]]
            senders = sorted(step.sent, key=lambda packet: packet.is_routine)
            changed.sort(key=lambda name: not step.after[name].has_left)
            names = [*step.failures, *changed, *(packet.message.sender for packet in senders)]
            step.name = names[0] if names else step.name
        if step.proposes_sync and not (step.failures or step.before != step.after):
            step.name = step.proposes_sync
        if step.expired_lease:
            step.name = next(own.name for own in step.by_member() if own.appended)
        step.is_syncing = bool(world.gates(step.name, "fsync"))
        step.is_unsynced = bool(self._risk(step.name))
        return step

    def _batched_changes(self, step: Step) -> Iterator[tuple[str, list[Change]]]:
        for name, machine in self.world.machines.items():
            old_index = step.before[name].store_index
            new_index = step.after[name].store_index
            if not (isinstance(old_index, int) and isinstance(new_index, int)):
                continue
            if new_index > old_index + 1:
                yield name, changes_after(machine.member.store, old_index)

    def report(self, step: Step, *, is_skipped: bool = False) -> None:
        """Enter the latest step in the journal. All messages of a skipped step are routine."""
        journal = self.journal
        journal.now_ms = self.world.now_ms
        self._report_cause(step)
        for own in step.by_active_member():
            self._report_member(own)
        for packet in step.sent:
            drawn = frames.drawn(self.animation, packet)
            journal.send(packet.message, drawn, is_routine=is_skipped or packet.is_routine)
        for packet in step.held:
            journal.hold(self._id(packet), is_routine=is_skipped or packet.is_routine)
        for name in step.failures:
            journal.stop(name, "stopped")
            journal.observe(name, _status(step.after[name]))
        for packet in step.lost:
            journal.lose(self._id(packet), is_routine=is_skipped or packet.is_routine)
        for request in step.finished:
            if request.response in (CONNECTION_LOST, CANCELED, NO_RESPONSE):
                journal.abandon(self._id(request))
            else:
                id_ = f"response-{request.id}"
                journal.respond(id_, self._id(request), request.response.label, request.command)
                journal.arrive(id_)

    def _report_cause(self, step: Step) -> None:
        journal = self.journal
        match step.cause:
            case "message" if step.packet and not step.gate:
                journal.arrive(self._id(step.packet), is_routine=step.packet.is_routine)
                if step.is_queued and not step.packet.is_routine:
                    journal.queue(self._id(step.packet))
            case "request" if step.request:
                request = step.request
                journal.request(self._id(request), request.client, step.name, request.label)
            case "action" if step.action == "duplicate":
                journal.duplicate(self._id(step.packet), self._id(self.world.packets[-1]))
            case "action" if step.action in ("pause", "resume"):
                journal.handle(step.name)
                journal.note(step.name, "paused" if step.action == "pause" else "resumed")
            case "crash":
                journal.stop(step.name)
            case "partition" | "heal":
                journal.cut(step.faults.cuts)

    def _report_member(self, step: Step) -> None:
        journal = self.journal
        name = step.name
        taken = step.taken[name]
        if taken or step.received:
            inputs = [*step.received, *(item for item in taken if isinstance(item, Request))]
            journal.handle(name, *map(self._id, inputs))
            if step.gate and step.packet and step.committed and step.new.role == "leader":
                # Without a note, a leader that is now cut off would seem to commit by itself.
                journal.note(name, "dequeued")
        if step.cause == "start" and step.new.log.last_index:  # what its disk had is no news
            journal.statuses[name] = _status(step.new)
        if name in step.failures or step.cause == "start":
            return
        if step.new.cluster != step.old.cluster:  # the backup has replaced its log
            journal.handle(name)
            journal.note(name, "new-cluster")
            journal.statuses[name] = _status(step.new)
        if step.new.has_left and step.old.is_up:
            journal.stop(name, "stopped")
        if step.cause == "fsync" and step.gate and step.gate.name == name and not step.saved:
            journal.note(name, "saved", step.synced)
        if step.has_timed_out and step.new.term == step.old.term:
            journal.note(name, "pre-campaigned")
        journal.observe(name, _status(step.new), step.discarded if step.installs_snapshot else ())
        if step.old.is_up and step.new.is_up and step.old.roster != step.new.roster:
            journal.note(name, "reconfigured")
        if confirmed := step.confirmed:
            kind: ChangeKind = "confirmed-read" if confirmed.has_reads else "confirmed-leader"
            journal.confirm(name, kind, confirmed.answered)
        for request in step.woken if step.received else ():
            if request.name == name and skips_log(request.message):
                journal.wake(name, self._id(request))

    def _id(self, item: object) -> str:
        if isinstance(item, Request):
            return f"request-{item.id}"
        assert isinstance(item, Packet)
        return self.animation.message_id(item.message, item.key)

    def _risk(self, name: str) -> str:
        return risk_of(self.world.machines[name].files) if name else ""


def _answers_old_term(packet: Packet, step: Step) -> bool:
    """Whether a reply goes to a member that its sender has not heard from as this term's leader."""
    reply = packet.message
    cause = step.packet.message if step.packet else None
    if cause and (cause.sender, cause.term) == (reply.receiver, reply.term):
        return False
    states = step.before[reply.sender], step.after[reply.sender]
    return all((state.leader, state.term) != (reply.receiver, reply.term) for state in states)


def _status(state: State) -> Status:
    return Status(
        state.role,
        state.term,
        state.voted_for,
        state.leader,
        state.commit_index,
        state.log.snapshot.index,
        state.log.entries,
        state.durable.entries,
        len(state.roster),
    )
