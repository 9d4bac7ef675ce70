"""The recorder: executes a command in the world, and keeps what the views need as a moment.

A `Command` goes in, and a `Moment` comes out, with the beat, the members' states and the events:

    moment = await recorder.execute(Command("next"))
    moment.beat.caption    # "S2 times out and votes for itself in term 2."

A moment shares nothing with the world, so looking back needs no world. To change the past, a new
world executes the earlier commands again with `repeat`, which checks that they end as before.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import permutations
from math import inf

import trio

from learnetcd.errors import UserError
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.narration.beats import frames
from learnetcd.tiny_stepper.narration.beats.details import details_of
from learnetcd.tiny_stepper.narration.beats.moment import Command, Moment, v3_command
from learnetcd.tiny_stepper.narration.beats.observer import with_observations
from learnetcd.tiny_stepper.narration.beats.stepper import Stepper
from learnetcd.tiny_stepper.narration.captions.faults import with_lying_disk
from learnetcd.tiny_stepper.narration.captions.membership import explain
from learnetcd.tiny_stepper.narration.captions.reasons import common_reason, without_rule
from learnetcd.tiny_stepper.narration.captions.steps import (
    cite,
    describe,
    subjects_of,
)
from learnetcd.tiny_stepper.narration.captions.tree import with_tree
from learnetcd.tiny_stepper.narration.captions.v3 import v3_citation, with_v3
from learnetcd.tiny_stepper.narration.captions.words import Words, kind_of, members
from learnetcd.tiny_stepper.narration.code_view.code import StepCode, code_of, edited_code_of
from learnetcd.tiny_stepper.narration.code_view.differences import differences_in
from learnetcd.tiny_stepper.narration.code_view.outline import outline_of
from learnetcd.tiny_stepper.narration.events.steps import events_of
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import NO_RESPONSE
from learnetcd.tiny_stepper.simulator.loading.changes import view_of_changes
from learnetcd.tiny_stepper.simulator.loading.recording import RECORDED_CLIENT
from learnetcd.tiny_stepper.simulator.machine import Gate
from learnetcd.tiny_stepper.simulator.system.hiding import hidden
from learnetcd.tiny_stepper.simulator.world import TICK_MS, Packet, World, time_to_wakeup_ms
from learnetcd.view_model import model, wording
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.facts.losses import describe_forgotten_commits, with_losses
from learnetcd.view_model.facts.members import with_earlier_commits
from learnetcd.view_model.facts.split_vote import SPLIT_VOTE, describe_split, with_split_vote
from learnetcd.view_model.focus.entry_names import with_entry_names
from learnetcd.view_model.focus.nouns import colored, element_looks
from learnetcd.view_model.model.sentence import Sentence, compose

HEALTHY_TICKS = 5
"""How long Next waits for something to happen while all running members follow one leader."""
MAX_TICKS = 60
"""How long it waits otherwise: longer than an election timeout and a request's timeout."""
TTL_TICKS = 150
"""How long it waits for a key to expire."""
MAX_QUIET_STEPS = 1000
"""Members that answer each other forever would otherwise never let the clock advance."""
STEPS_BETWEEN_PAUSES = 10


class UnfinishedError(Exception):
    """A long wait has paused. Executing its command again continues it."""


@dataclass
class Wait:
    """The steps that Next has skipped so far."""

    deadline_ms: int
    steps: int = 0
    skipped: list[Packet] = field(default_factory=list)


class Recorder(Stepper):
    """Makes one beat of each command."""

    pauses = False
    """Whether a long wait raises `UnfinishedError` now and then."""
    expects_routine = False
    """Whether it records no lines while only heartbeats are due."""
    has_missed_lines = False
    """Whether such a step has turned out not to be routine, so its lines should have a record."""
    _wait: Wait | None = None

    async def execute(self, command: Command) -> Moment:
        """Execute a command that is possible now."""
        world = self.world
        step = await self._dispatch(command)
        self.report(step)
        machines = world.machines
        code = code_of(step, machines.get(step.name))
        if not code.view.lines and (step.violations or step.failures) and world.sources.changes:
            code = StepCode(view_of_changes(world.sources.changes, world.sources.texts))
        message_ids = {packet: self._id(packet) for packet in step.sent}
        # A crash cancels the member's tasks, which runs lines that a power failure would not.
        has_run = step.name and step.cause != "crash"
        edited = edited_code_of(machines[step.name]) if has_run else None
        differences = differences_in(machines[step.name], code.call) if step.name else ()
        beat, words, meters = self._add_beat(step, code.view, edited, differences)
        return replace(
            self._moment(command, step, beat),
            statement=words.statement,
            meters=meters,
            details={name: details_of(machine) for name, machine in machines.items()},
            outline=outline_of(step, machines[step.name], code, message_ids) if step.name else None,
            edited_code=edited,
        )

    def _moment(self, command: Command, step: Step, beat: model.Beat) -> Moment:
        """The moment, without what only a view needs."""
        world = self.world
        upcoming = world.next_pending(command.delayed_links)
        machines = world.machines
        return Moment(
            command,
            beat,
            world.states,
            details={},
            busy=frozenset(
                name for name in machines if world.gates(name, "proposal", "message", "fsync")
            ),
            failures={
                name: machine.failure for name, machine in machines.items() if machine.failure
            },
            is_quiet=_is_quiet(world),
            note=_server_note(world),
            landmarks=_landmarks(step),
            events=tuple(events_of(step, self._id)),
            faults=world.faults,
            blocked=frozenset(
                self._id(item) if isinstance(item, Packet) else item.name
                for item in filter(world.is_blocked, world.pending)
            ),
            outline=None,
            requests=tuple(
                replace(request) if request.response.state == "waiting" else request
                for request in world.requests
            ),
            jobs=world.jobs,
            next_message=self._id(upcoming) if isinstance(upcoming, Packet) else "",
            next_gate=upcoming.kind if isinstance(upcoming, Gate) else "",
            wire={self._id(packet): (packet.message, packet.data) for packet in world.packets},
            syncing=frozenset(name for name in machines if world.gates(name, "fsync")),
            uses_v3=world.uses_v3,
        )

    async def repeat(self, moment: Moment, *, records_calls: bool) -> None:
        """Execute the command of an earlier world's moment, whose beat is already known."""
        world = self.world
        world.records_calls = records_calls
        with hidden():
            self.report(await self._dispatch(moment.command))
        world.records_calls = True
        self.journal.end_beat()
        self.animation.beats.append(moment.beat)
        if not self._has_reached(moment):
            raise UserError(
                "The run went differently when it was replayed, so it cannot be changed "
                "here. Read no clock, keep a member's state inside its data directory, and "
                "take random numbers only from `self.random`."
            )

    def _has_reached(self, moment: Moment) -> bool:
        world = self.world
        frame = moment.beat.after
        return (
            world.now_ms == frame.now_ms
            and all(state.looks_like(moment.states[name]) for name, state in world.states.items())
            and _unlabeled(frames.messages(self.animation, world)) == _unlabeled(frame.messages)
        )

    async def _dispatch(self, command: Command) -> Step:
        world = self.world
        name = command.name
        world.copies = None if command.copies is None else list(command.copies)
        match command.verb:
            case "start":
                return await self.take(Step("start", "S1"), self._start_all)
            case "next" | "step":
                return await self._next(command)
            case "deliver":
                return await self.advance(self._packet(command.message))
            case "drop":
                packet = self._packet(command.message)
                step = Step("drop", packet.message.receiver, packet)
                return await self.take(step, partial(world.drop, packet))
            case "duplicate":
                packet = self._packet(command.message)
                step = Step("action", packet.message.receiver, packet, action="duplicate")
                return await self.take(step, partial(world.duplicate, packet))
            case "hold" | "release":
                return await self._hold(command)
            case "pause":
                return await self.take(
                    Step("action", name, action="pause"), partial(world.pause, name)
                )
            case "resume":
                step = Step("action", name, action="resume")
                return await self.take(step, partial(world.resume, name))
            case "fail_disk":
                step = Step("action", name, action="fail_disk")
                return await self.take(step, partial(world.fail_disk, name, command.subject))
            case "timers":
                step = Step("action", action="timers", subject=" ".join(dict(command.timeouts_ms)))
                return await self.take(step, partial(world.set_timers, command.timeouts_ms))
            case "etcdctl":
                assert command.line
                return await self.advance(
                    await world.start_etcdctl(command.line, name, command.client)
                )
            case "cancel":
                if number := command.job or world.requests[command.request - 1].job:
                    job = world.jobs[number - 1]
                    step = Step("action", job.name, job=job, action="cancel")
                    return await self.take(step, partial(world.interrupt, number))
                request = world.requests[command.request - 1]
                step = Step("action", request.name, request=request, action="cancel")
                return await self.take(step, partial(world.cancel, request))
            case "put" | "get" | "delete" | "watch":
                request = command.as_request(len(world.requests) + 1)
                return await self.take(Step("request", name), partial(world.request, request))
            case "time_out":
                return await self._time_out(name)
            case "snapshot":
                return await self._snapshot(name)
            case "crash":
                return await self.take(Step("crash", name), partial(world.crash, name))
            case "restart":
                return await self.take(Step("restart", name), partial(world.start, name))
            case "restore":
                (names,) = command.groups
                restore = partial(world.restore, names, command.value or "")
                return await self.take(Step("backup", names[0]), restore)
            case "partition" | "heal":
                sides = {member: group for group in command.groups for member in group}
                links = frozenset(
                    (a, b)
                    for a, b in permutations(world.machines, 2)
                    if sides.get(a) != sides.get(b)
                    or {a, b} in command.links
                    or (a, b) in command.one_way_links
                )
                step = Step("partition" if links else "heal")
                return await self.take(step, partial(world.cut, links))

    async def _hold(self, command: Command) -> Step:
        world = self.world
        is_held = command.verb == "hold"
        step = Step("action", command.name, action="hold" if is_held else "release")
        if command.message:
            step.packet = self._packet(command.message)
            step.name = step.packet.message.receiver
            return await self.take(step, partial(world.hold_packet, step.packet, is_held=is_held))
        step.subject = command.subject
        return await self.take(step, partial(world.hold, step.name, step.subject, is_held=is_held))

    async def _start_all(self) -> None:
        await self.world.load()
        for name in self.world.machines:
            await self.world.start(name)
        self.world.tick_ms = _tick_ms(self.world)

    def _packet(self, message_id: str) -> Packet:
        for packet in self.world.packets:
            if frames.drawn(self.animation, packet).id == message_id:
                return packet
        raise UserError("That message is no longer in flight.")

    async def _next(self, command: Command) -> Step:
        """Take steps until one is worth a beat."""
        world = self.world
        if recorded := _next_recorded(world):
            world.replayed += 1
            return await self._dispatch(recorded)
        until_ms = command.until_ms
        deadline_ms = world.now_ms + _patience_ms(world) if until_ms is None else until_ms
        wait = self._wait or Wait(deadline_ms)
        self._wait = None
        records_calls = world.records_calls
        while wait.steps < MAX_QUIET_STEPS:
            if request := world.overdue_request():
                step = Step("action", request.name, request=request, action="give_up")
                return await self.take(step, partial(world.cancel, request, NO_RESPONSE))
            gates = (item for item in world.possible if isinstance(item, Gate))
            gate = next(gates, None) if command.prefers_gate else None
            item = gate or world.next_pending(command.delayed_links)
            if not item and world.now_ms >= wait.deadline_ms:
                break
            # A step that will be skipped is never shown, so its lines need no record.
            may_skip = records_calls and self.expects_routine and command.verb == "next"
            is_unrecorded = may_skip and _has_only_routine(world)
            world.records_calls = records_calls and not is_unrecorded
            if item:
                step = await self.advance(item)
            else:
                tick = partial(world.tick, wait.deadline_ms - world.now_ms)
                step = await self.take(Step("tick"), tick)
            world.records_calls = records_calls
            if command.verb == "step":
                for packet in filter(None, [step.packet, *step.sent]):
                    packet.is_routine = False
            if step.packet and step.woken:
                step.packet.is_routine = False
            is_notable = self._is_notable(step)
            if is_unrecorded and (is_notable or step.gates):
                self.has_missed_lines = True
            if is_notable:
                return step
            self.report(step, is_skipped=True)
            if step.packet:
                wait.skipped.append(step.packet)
            wait.steps += 1
            if self.pauses and wait.steps % STEPS_BETWEEN_PAUSES == 0:
                self._wait = wait
                raise UnfinishedError
        return await self.take(Step("idle" if until_ms is None else "wait", skipped=wait.skipped))

    async def _time_out(self, name: str) -> Step:
        for _ in range(_timeout_ticks(self.world)):
            step = await self.take(Step("tick", name), partial(self.world.hurry, name))
            if self._is_notable(step) or step.sent:
                return step
            # The first tick may start to save a snapshot, behind which the others would pile up.
            while gates := self.world.gates(name, "fsync"):
                if self.world.is_blocked(gates[0]):
                    return await self.take(Step("idle"))
                step = await self.advance(gates[0])
                if step.effect or step.sent or step.applied or step.cause == "crash":
                    return step
                self.report(step)
        return await self.take(Step("idle"))

    async def _snapshot(self, name: str) -> Step:
        step = await self.take(Step("tick", name), partial(self.world.snapshot, name))
        if self._is_notable(step):
            return step
        self.report(step, is_skipped=True)
        return await self.take(Step("idle"))

    def _is_notable(self, step: Step) -> bool:
        """What a leader sends again on every tick, only for it to be lost, is not notable."""
        if step.gate and not step.packet:
            return True
        if step.proposes_sync:
            return True
        if step.failures or step.violations or step.before != step.after:
            return True
        if step.packet and not step.packet.is_routine:
            return True
        return any(
            packet in self.world.pending or step.after[packet.message.sender].role != "leader"
            for packet in step.sent
            if not packet.is_routine
        )

    def _add_beat(
        self, step: Step, code: CodeView, edited: CodeView | None, differences: tuple[str, ...]
    ) -> tuple[model.Beat, Words, tuple[model.Meter, ...]]:
        animation = self.animation
        sent = [frames.drawn(animation, packet) for packet in step.sent if not packet.is_routine]
        arrived = []
        if step.packet and step.cause == "message" and not step.gate:
            arrived.append(frames.drawn(animation, step.packet))
        before, frame = self._frames_around(step, sent)
        explanation = explain(step)
        words = explanation.words if explanation else describe(step, frame)
        citation = "" if explanation else cite(step)
        is_correct = self.world.sources.is_ours and not (step.failures or explanation)
        cut_off = [peer for peer in step.after if (step.name, peer) in step.faults.cuts]
        if is_correct and (common := common_reason(step, words, cut_off)):
            words, citation = common
        if not explanation:
            words = with_v3(self._with_whole_cluster(words, step, frame, arrived), step, self.world)
            citation = v3_citation(step, words, citation)
            words = with_tree(words, step, self.world)
        words = with_lying_disk(words, step)
        if edited and not step.failures:
            words, citation = without_rule(words, edited.function), ""
        caption, why, label = words.caption, words.why, words.label
        if forgotten := _forgotten_commits(step, before, frame):
            committed = max(member.marked_index for member in frame.members)
            loss = describe_forgotten_commits(forgotten, committed)
            caption, why = Sentence(members(step.name).name, loss), f"{caption} {why}"
        if frame.violation != before.violation:
            why, label = f"{frame.violation} {why}", "violation"
        animation.add(
            step.effect or step.cause,
            caption,
            frame,
            *frames.message_flights(before, frame, arrived, sent),
            *frames.client_flights(before, frame),
            why=why,
            label=label,
            focus=step.name,
        )
        occurrences = self.journal.end_beat()
        beat = replace(animation.beats[-1], citation=citation, code=code, occurrences=occurrences)
        beat = replace(
            beat,
            caption=colored(Sentence(caption), element_looks(beat.after)),
            subjects=tuple(dict.fromkeys(subjects_of(step, caption))),
            topic=words.topic or beat.kind,
            differences=differences,
        )
        beat = with_losses(beat)
        if frame.follows_requests:
            beat = with_entry_names(beat, kept=before.drawn_messages)
            animation.beats[-1] = beat  # the next beat starts with these labels
        return self._with_passing_time(beat, step), words, frame.meters

    def _frames_around(
        self, step: Step, sent: Sequence[model.Message]
    ) -> tuple[model.Frame, model.Frame]:
        """The cluster before and after a step."""
        animation = self.animation
        world = self.world
        winner = step.name if step.effect == "elected" or _is_late_vote(step) else ""
        # Beside a response, the count of another entry would seem to contradict it.
        counts_copies = step.cause != "response" and not step.is_about_questions
        frame = frames.draw(animation, world, winner=winner, counts_copies=counts_copies)
        frame = replace(frame, meters=(*frames.read_meters(step, world), *frame.meters))
        before = animation.beats[-1].after if animation.beats else frame
        frame = replace(frame, clients=frames.clients(world.requests, before.clients))
        frame = with_earlier_commits(frame, before)
        candidates = (name for name, state in step.after.items() if state.role == "candidate")
        if not any(world.gates(name, "fsync") for name in candidates):  # their requests have left
            frame = with_split_vote(frame)
        frame = with_observations(frame, before, world)
        frame = frames.with_lost_messages(frame, sent, step.name)
        if step.cause == "message" and step.packet:
            frame = frames.with_arrived_message(frame, frames.drawn(animation, step.packet))
        return before, frames.with_old_replies(frame)

    def _with_whole_cluster(
        self, words: Words, step: Step, frame: model.Frame, arrived: Sequence[model.Message]
    ) -> Words:
        """Add to a step's own words what only the whole cluster shows."""
        if step.cause == "start" and not step.failures and (note := _server_note(self.world)):
            words = Words("The members start, but with our server.py.", facts=(note,))
        if _handles_rejection(step, arrived) and (split := describe_split(frame)):
            caption = compose(wording.SPLIT_VOTE, split=split)
            words = Words(caption, SPLIT_VOTE.rule, topic=SPLIT_VOTE.topic)
        return words

    def _with_passing_time(self, beat: model.Beat, step: Step) -> model.Beat:
        """Animate the heartbeats of an idle step, or the timers before a timeout."""
        if step.cause == "idle":
            latest = {(sent.message.sender, sent.message.receiver): sent for sent in step.skipped}
            messages = [frames.drawn(self.animation, packet) for packet in latest.values()]
            return frames.with_heartbeat_round(beat, messages, self.world.tick_ms)
        if step.cause != "tick" or step.effect != "timeout":
            return beat
        expired = [own.name for own in step.by_member() if own.effect == "timeout"]
        return frames.with_timers_run_down(beat, expired)


def _next_recorded(world: World) -> Command | None:
    """The recording's next request, once the previous one has had all its effects."""
    recording = world.sources.recording
    if recording is None or any(request.expects_response for request in world.requests):
        return None
    leaders = [state for state in world.states.values() if state.role == "leader"]
    left = (*recording.watches, *recording.requests)[world.replayed :]
    if not (_is_quiet(world) and leaders and left):
        return None
    leader = max(leaders, key=lambda state: state.term).name
    return v3_command(api.decode(left[0]), leader, RECORDED_CLIENT)


def _is_quiet(world: World) -> bool:
    return all(isinstance(item, Packet) and item.is_routine for item in world.possible)


def _handles_rejection(step: Step, arrived: Sequence[model.Message]) -> bool:
    is_rejection = any(message.kind == "crossed-ballot" for message in arrived)
    return is_rejection and not (step.is_queued or step.failures)


def _unlabeled(messages: tuple[model.Message, ...]) -> list[model.Message]:
    """A beat renames its acknowledgments, so only the rest of a message can be compared."""
    return [replace(message, label="") for message in messages]


def _landmarks(step: Step) -> tuple[object, ...]:
    """A step's effect, and its cause. After an edit, another member may win an election."""
    subject: object = step.request.label if step.request else ""
    if step.packet:
        subject = (step.packet.message.sender, type(step.packet.message.body).__name__)
    cause = (step.cause, step.name, subject)
    match step.effect:
        case "" | "stop":
            return (cause,)
        case "timeout" | "elected":
            return step.effect, cause
        case _:
            return (step.effect, step.name), cause


def _forgotten_commits(step: Step, before: model.Frame, after: model.Frame) -> range:
    """The indexes of the entries that lose their check marks in a restart."""
    if step.cause != "restart" or step.failures or after.is_at_risk:
        return range(0)
    marked = next(member.marked_index for member in before.members if member.name == step.name)
    return range(step.new.commit_index + 1, min(marked, step.new.log.last_index) + 1)


def _is_late_vote(step: Step) -> bool:
    """Whether a leader only handles a reply to its vote request."""
    if step.cause != "message" or step.packet is None or step.effect:
        return False
    return step.new.role == "leader" and kind_of(step.packet) in ("ballot", "crossed-ballot")


def _server_note(world: World) -> str:
    for name in world.modules.missing_handlers:
        return f"The simulator calls `{name}`, which your server.py lacks, so it runs ours instead."
    return ""


def _tick_ms(world: World) -> int:
    """The interval of the members' timers. The first task to wake up may be another one."""
    for task in world.machines["S1"].tasks:
        for frame, _ in task.iter_await_frames():
            if task.name.endswith(".run_timer") and frame.f_code is trio.sleep.__code__:
                return max(1, round(1000 * float(frame.f_locals["seconds"])))
    return time_to_wakeup_ms(MAX_TICKS * TICK_MS)


def _patience_ms(world: World) -> int:
    """How long Next waits for something to happen."""
    if _is_healthy(world) and _time_to_expiry_ms(world) < inf:
        return TTL_TICKS * world.tick_ms
    is_sleeping = any(machine.disk.waits for machine in world.machines.values())
    if _is_healthy(world) and not (is_sleeping or _has_lease_due(world, MAX_TICKS)):
        return HEALTHY_TICKS * world.tick_ms
    return _timeout_ticks(world) * max(world.tick_ms, TICK_MS)


def _timeout_ticks(world: World) -> int:
    """Enough ticks for an election timeout, also for one that a copy has made longer."""
    timers = [state.timer for state in world.states.values() if state.timer]
    return min(MAX_QUIET_STEPS, max([MAX_TICKS, *(ticks for _, ticks in timers)]))


def _is_healthy(world: World) -> bool:
    """Whether no timeout is to be expected."""
    if any(request.expects_response for request in world.requests):
        return False
    states = world.states
    faults = world.faults
    return all(
        state.leader in states
        and states[state.leader].role == "leader"
        and not faults.disturbs(state.leader, state.name)
        and state.name in (states[state.leader].roster or states)
        for state in states.values()
        if state.is_up and state.name not in faults.paused
    )


def _has_lease_due(world: World, ticks: int) -> bool:
    """Whether a lease may run out within some ticks."""
    keyspaces = (state.keyspace for state in world.states.values() if state.keyspace)
    left_ms = (one.left_ms(lease, world.now_ms) for one in keyspaces for lease in one.leases)
    return any(ms <= ticks * world.tick_ms for ms in left_ms)


def _time_to_expiry_ms(world: World) -> float:
    """How long it is until a key of the tree is overdue."""
    deadlines = (ms for state in world.states.values() for ms in state.deadlines_ms.values())
    return min(deadlines, default=inf) - world.now_ms


def _has_only_routine(world: World) -> bool:
    """Whether the original code could only count ticks or exchange heartbeats in the next step."""
    if world.faults.has_delays or world.faults.disks:
        return False
    running = [state for state in world.states.values() if state.is_up]
    is_timer_due = any(state.timer[0] <= 1 for state in running if state.timer)
    if is_timer_due or any(state.durable != state.log for state in running):  # a snapshot, say
        return False
    if all(state.timer for state in running):  # no member leads
        is_waiting = any(request.response.state == "waiting" for request in world.requests)
        # A member that joins or leaves has timers of its own.
        has_changed = any(state.roster_changes for state in world.states.values())
        return not (world.pending or is_waiting or has_changed)
    if not _is_healthy(world) or _has_lease_due(world, ticks=1):
        return False
    if _time_to_expiry_ms(world) <= world.tick_ms:
        return False
    positions = {(s.term, s.log.last_index, s.commit_index, s.applied_index) for s in running}
    has_caught_up = all(
        state.match_index.get(peer.name) == state.log.last_index
        for state in running
        if state.match_index
        for peer in running
        if peer is not state
    )
    return (
        len(positions) == 1
        and has_caught_up
        and all(isinstance(item, Packet) and item.is_routine for item in world.pending)
    )
