"""A failure as a film: each event of the shrunk run becomes one beat on the stage.

A beat is one captioned step of an animation (`learnetcd.stepping.stage`). Whether a message is
drawn as lost depends on later events, so the `Camera` first takes a `Shot` of every event, and then
connects them.
"""

import re
from collections.abc import Container, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, field, replace
from itertools import product, takewhile
from typing import Any

from learnetcd.checks.raft_lab.advice import find_cause
from learnetcd.checks.raft_lab.cluster import Cluster, Event, Packet, Step
from learnetcd.checks.raft_lab.guard import ENDLESS_LOOP, Program
from learnetcd.checks.raft_lab.history import Finding, History
from learnetcd.checks.raft_lab.member import INTERFACE, Member
from learnetcd.checks.raft_lab.retries.runner import RetryFailure
from learnetcd.checks.raft_lab.runner import Failure, replay
from learnetcd.tiny.raft import Entry, Record
from learnetcd.tiny_stepper.drawing.frames.drawing import NOUNS, Animation, arrival, departure
from learnetcd.tiny_stepper.drawing.frames.journal import Journal, Status
from learnetcd.util.text import join_with_and
from learnetcd.view_model import code as code_view
from learnetcd.view_model import model
from learnetcd.view_model.model.kinds import BeatKind

HEALTHY_BEATS = 16
"""How much of a healthy network's long failure to make progress is shown."""
MAX_HEALTHY_BEATS = 48
MAX_RECORDS = 3
MAX_MESSAGES = 2
MISTAKE = "mistake"
"""The label of the shot in which a rule is first broken."""
REPLIES = {"ballot": "grants it", "crossed-ballot": "denies it", "reject": "rejects it"}
INPUTS = ("__init__", "tick", "step", "propose", "compact")
SETS_FOLLOWER = re.compile(r"\s*[\w., ]+=[^=#]*follower", re.IGNORECASE)
"""Matches an assignment such as `self.role = "follower"`."""


@dataclass(frozen=True)
class Film:
    """The beats of a failure, from the opening to the verdict."""

    title: str
    beats: list[model.Beat]
    fault_beats: int
    """The number of beats, after the opening, that precede the healthy network's."""
    advice: str
    """What went wrong first, and the rule that forbids it, as far as the run shows them."""
    rule: str
    beat_numbers: dict[Event, int] = field(default_factory=dict)
    """The beat that shows each event."""


@dataclass(frozen=True)
class Shot:
    """One beat, before it is known which of its messages will arrive."""

    kind: BeatKind
    caption: str
    frame: model.Frame
    why: str = ""
    label: str = ""
    step: Step | None = None
    calls: Sequence[code_view.Call] = ()
    """The student's functions that handled the step."""
    code: code_view.CodeView | None = None
    status: Status | None = None
    """The step's member afterward."""


def verdict(failure: Failure | RetryFailure) -> str:
    """The violated property, or the line that failed."""
    error = failure.error
    if error.is_violation:
        return f"{error.headline}: {error.detail}"
    if error.title == INTERFACE:
        return f"The interface is misused: {error.detail}"
    return error.detail


def record(
    program: Program,
    failure: Failure,
    suspects: Sequence[str] = (),
    method: str = "",
    must_show: Event | None = None,
) -> Film:
    """Replay a failure in front of a camera. `suspects` are lines of code to point out.

    If the student has written only one `method` of our Raft, each step that runs it shows it.
    A stall is filmed for longer if that lets it reach the event `must_show`.
    """
    camera = Camera(Cluster(program, failure.setup), failure, method, must_show)
    program.around_call = camera.trace
    with program.watchdog():
        replay(camera.cluster, failure.events, failure.goal, camera.on_healing)
    program.around_call = nullcontext
    fault_beats = camera.healed_at or len(camera.shots) - 1
    cause = find_cause(camera.history, failure, camera.fault_moments)
    advice = camera.advise(cause) if cause else ""
    rule = cause.rule if cause else ""
    code = camera.blame(suspects)
    camera.add_verdict(advice, code)
    numbers = {shot.step.event: number for number, shot in enumerate(camera.shots) if shot.step}
    return Film(failure.test.name, camera.beats(), fault_beats, advice, rule, numbers)


class Camera:
    """Takes a shot after each step of a cluster."""

    def __init__(
        self, cluster: Cluster, failure: Failure, method: str = "", must_show: Event | None = None
    ) -> None:
        self.cluster = cluster
        self.method = method
        self.must_show = must_show
        """An event that has yet to be filmed."""
        self.failure = failure
        self.animation = Animation(cluster.names)
        self.absent: list[str] = []
        """The members that are drawn as down."""
        self.history = History(cluster)
        self.healed_at = 0
        """The number of the shot at which the faults end, or 0 until they do."""
        self.fault_moments = 0
        """The number of moments in `history` before that."""
        self.arrived: set[Packet] = set()
        """The messages whose delivery has been shown."""
        self.forgotten_votes: dict[tuple[str, int], int] = {}
        """By voter and term: how many of its votes a restart has lost."""
        self.has_restarts = any(event.is_crash for event in failure.events)
        opening = f"The test “{failure.test.name}” runs your code."
        why = "Only the events that the failure needs are left. All other messages are lost."
        if failure.setup.adds_empty_heartbeats:
            why += " This test adds an empty copy of each heartbeat that has entries."
        self.shots = [Shot("start", opening, self._frame(), why)]
        self.calls: list[code_view.Call] = []
        """The student's functions that the latest step has run, as recorded by `trace`."""
        cluster.on_step = self.on_step

    @property
    def is_full(self) -> bool:
        """Whether the film is long enough."""
        has_healed = self.healed_at > 0
        limit = MAX_HEALTHY_BEATS if self.must_show else HEALTHY_BEATS
        return has_healed and len(self.shots) > self.healed_at + limit

    # -- during the run ------------------------------------------------------------------------

    @contextmanager
    def trace(self) -> Iterator[None]:
        """Record the lines that one call into the student's code runs."""
        program = self.cluster.program
        with code_view.record({str(program.path): program.source}) as calls:
            self.calls = calls
            yield
        if self.is_full:
            program.around_call = nullcontext

    def on_healing(self) -> None:
        """Mark the end of the faults."""
        assert self.failure.goal
        self.absent = self.failure.goal.absent.split()
        self.healed_at = len(self.shots)
        self.fault_moments = len(self.history.moments)
        caption = "From now on, all clocks run and no message is lost."
        if self.absent:
            verb = "is" if len(self.absent) == 1 else "are"
            caption = f"{join_with_and(self.absent)} {verb} down. {caption}"
        if deposed := self.failure.goal.deposed:
            caption += f" Copies of {deposed}'s old heartbeats keep arriving."
        self.shots.append(Shot("heal", caption, self._frame(), label="healthy"))

    def on_step(self, step: Step) -> None:
        """Add a shot, unless nothing happened or the film is long enough."""
        self.history.add(step)
        event = step.event
        if self.is_full or (step.is_idle and event.kind == "tick"):
            return
        member = self.cluster.members[event.member]
        caption = self._caption(member, step)
        if event.packet:
            self.history.moments[-1].sets_follower = any(map(_sets_follower, self.calls))
            self.arrived.add(event.packet)
            if self.cluster.messages[event.packet].term < step.before.term:
                self.animation.old_term_replies.update(self._draw(one).id for one in step.sent)
        if event.kind == "crash":
            self.absent.append(member.name)
        vote = self._vote(member)
        if event.is_crash and vote and vote != member.saved_vote:
            self._forget_votes(member)
            caption += f" Its vote for {vote} is not on its disk."
        self.shots.append(self._shot(member, step, caption))
        if event == self.must_show:
            self.must_show = None

    def _forget_votes(self, member: Member) -> None:
        voter = member.name, member.term
        self.forgotten_votes[voter] = len(self.cluster.properties.votes[voter])

    def _shot(self, member: Member, step: Step, caption: str) -> Shot:
        kind: BeatKind = "timeout" if step.event.kind == "tick" else step.event.kind
        has_won = member.role == "leader" and step.before.role != "leader"
        label = f"{member.name} leads" if has_won else ""
        calls = calls_of_last_input(self.calls)
        why = self._why(step)
        code = self._code(member, step, calls)
        return Shot(
            kind, caption, self._frame(), why, label, step, calls, code, self._status(member)
        )

    def _status(self, member: Member) -> Status:
        return Status(
            "down" if member.name in self.absent else member.role,
            member.term,
            self._vote(member),
            member.leader or "",
            member.commit_index,
            member.snapshot.index,
            tuple(member.entries),
            saved=[entry for entry in member.entries if _is_saved(member, entry)],
        )

    # -- after the run -------------------------------------------------------------------------

    def advise(self, cause: Finding) -> str:
        """Return the advice for a finding, and label its shot as the mistake."""
        text = cause.text
        if moment := cause.moment:
            text = f"{moment.name} {text}."
            place = "on the healthy network"
            for number, shot in enumerate(self.shots):
                if shot.step is moment.step:
                    self.shots[number] = replace(shot, label=MISTAKE, why=f"{text} {shot.why}")
                    if not self.failure.goal or moment.number < self.fault_moments:
                        place = f"in step {number}"
            text = f"The first mistake happens {place}: {text}"
        return f"{text}\nReread {cause.rule}" if cause.rule else text

    def blame(self, suspects: Sequence[str]) -> code_view.CodeView | None:
        """Return the code of the mistake, or else of the last step, and update its shot.

        For a violation, it points at a line only if that is one of the `suspects`.
        """
        numbers = [number for number, shot in enumerate(self.shots) if shot.label == MISTAKE]
        if not numbers:
            numbers = list(reversed(range(len(self.shots))))
        number = numbers[0]
        if self.failure.error.is_violation:
            number, code = self._find_suspect(numbers, suspects)
            self.shots[number] = replace(self.shots[number], code=code)
        return self.shots[number].code

    def _find_suspect(
        self, numbers: list[int], suspects: Sequence[str]
    ) -> tuple[int, code_view.CodeView | None]:
        """Return the first of these shots that ran a suspected line, and a view of that line.

        If none did, return the first shot, and a view that points at no line.
        """
        for number, line in product(numbers, suspects):
            shot = self.shots[number]
            calls = [call for call in shot.calls if call.has_run(line)]
            if shot.code and calls:
                return number, code_view.view_of(calls[-1], shot.code.member, line)
        code = self.shots[numbers[0]].code
        if code:
            code = code.without_decisive_line()
        return numbers[0], code

    def add_verdict(self, advice: str, code: code_view.CodeView | None) -> None:
        """End with the violation, on the cluster as it is by then."""
        frame = replace(self._frame(), violation=self.failure.error.headline)
        caption, _, details = verdict(self.failure).partition("\n")
        why = "\n".join(filter(None, [details, advice]))
        self.shots.append(Shot("violation", caption, frame, why, "fails", code=code))

    def beats(self) -> list[model.Beat]:
        """Connect the shots. A message rests on its link until its last delivery."""
        last_delivery = {
            shot.step.event.packet: number for number, shot in enumerate(self.shots) if shot.step
        }
        resting: list[Packet] = []
        journal = Journal(self.animation.ids)
        beats = []
        for number, shot in enumerate(self.shots):
            resting = [packet for packet in resting if last_delivery[packet] > number]
            flights = []
            name = ""
            if step := shot.step:
                is_healed = 0 < self.healed_at < number
                arriving = step.sent if is_healed else last_delivery
                flights = self._flights(step, arriving)
                resting += [packet for packet in step.sent if packet in last_delivery]
                name = step.event.member
                self._report(journal, shot, arriving)
            elif shot.kind == "heal":
                for absent in self.absent:
                    journal.stop(absent)
            elif shot.kind == "violation":  # a long run has gone on since the previous shot
                earlier = self.shots[number - 1].frame.members
                for each, old, new in zip(
                    self.cluster.names, earlier, shot.frame.members, strict=True
                ):
                    if new.term != old.term:
                        journal.handle(each)
                        journal.note(each, "entered-term", new.term)
            frame = replace(shot.frame, messages=tuple(map(self._draw, resting)))
            self.animation.add(
                shot.kind, shot.caption, frame, *flights, why=shot.why, label=shot.label, focus=name
            )
            beat = self.animation.beats[-1]
            beats.append(replace(beat, code=shot.code, occurrences=journal.end_beat()))
        return beats

    def _report(self, journal: Journal, shot: Shot, arriving: Container[object]) -> None:
        """Enter a shot's step in the journal."""
        assert shot.step
        assert shot.status
        event = shot.step.event
        name = event.member
        inputs = []
        if event.packet:
            inputs.append(self._draw(event.packet).id)
            journal.arrive(inputs[0])
        elif event.kind == "propose":
            inputs.append(f"request-{journal.step}")
            journal.request(inputs[0], "client", name, event.command)
        journal.handle(name, *inputs)
        if event.is_crash or event.kind == "crash":
            journal.stop(name)
        journal.observe(name, shot.status)
        for packet in shot.step.sent:
            journal.send(self.cluster.messages[packet], self._draw(packet))
        for packet in shot.step.sent:
            if packet not in arriving:
                journal.lose(self._draw(packet).id)

    def _flights(self, step: Step, arriving: Container[object]) -> list[model.Flight]:
        """Draw the messages of a step. Those that it sends are lost unless they are `arriving`."""
        received = step.event.packet
        flights = []
        if received:
            flights.append(arrival(self._draw(received)))
        for packet in step.sent:
            is_lost = packet not in arriving
            flights.append(departure(self._draw(packet), is_lost))
        return flights

    # -- captions ------------------------------------------------------------------------------

    def _caption(self, member: Member, step: Step) -> str:
        actions = [self._describe_input(step), *self._effects(member, step)]
        return f"{member.name} {join_with_and(actions)}."

    def _describe_input(self, step: Step) -> str:
        event = step.event
        if event.packet:
            return self._describe_delivery(event.packet, step.before.term)
        if event.kind in ("tick", "timeout"):
            if step.before.role == "leader" and step.sent:
                return "sends heartbeats"
            return "times out" if step.sent else "lets its clock run"
        return {
            "propose": f"is given the command {event.command}",
            "restart": "crashes and restarts",
            "crash": "loses power",
            "compact": "takes a snapshot",
        }[event.kind]

    def _describe_delivery(self, packet: Packet, receiver_term: int) -> str:
        drawn = self._draw(packet)
        message: Any = self.cluster.messages[packet]
        noun = NOUNS.get(drawn.kind) or drawn.label
        if drawn.kind == "entry":
            noun = name_entries(message.body.entries)
        text = f"receives {noun} from {packet.sender}"
        if packet in self.arrived:
            text += " again"
        if message.term < receiver_term:
            text += f" (sent in term {message.term})"
        return text

    def _effects(self, member: Member, step: Step) -> list[str]:
        if step.event.torn_at is not None:
            return [f"loses power after saving {step.event.torn_at} of its new records"]
        if step.event.kind == "restart":
            return []
        effects = self._replies(step) + _role_changes(member, step) + _log_changes(member, step)
        if self._has_committed(member):
            effects.append(f"commits index {member.commit_index}")
        return effects

    def _replies(self, step: Step) -> list[str]:
        request = step.event.packet
        if request is None:
            return []
        replies = [self._draw(packet) for packet in step.sent if packet.receiver == request.sender]
        return [REPLIES[reply.kind] for reply in replies if reply.kind in REPLIES]

    def _has_committed(self, member: Member) -> bool:
        """Whether a member's commit index has advanced since the previous shot."""
        drawn = self.shots[-1].frame.members[self.cluster.names.index(member.name)]
        return member.commit_index > drawn.commit_index

    def _why(self, step: Step) -> str:
        """The call into the student's code, and the records and messages that it queued."""
        event = step.event
        messages = self.cluster.messages
        if event.kind == "restart":
            return f"Raft(saved) got {list_records(self.cluster.members[event.member].disk)}."
        if event.kind == "compact":
            return "compact(snapshot) was called. Its records are saved after the next input."
        call = f"propose({event.command!r})" if event.kind == "propose" else "tick()"
        if event.packet:
            call = f"step(term {messages[event.packet].term}, {messages[event.packet].body})"
        if step.has_failed:
            return f"{call} failed. The next step shows the error."
        sent = self._list_messages(step.sent)
        if self.has_restarts:
            return f"{call} saved {list_records(step.saved)} and sent {sent}."
        return f"{call} sent {sent}."

    def _list_messages(self, packets: list[Packet]) -> str:
        if not packets:
            return "nothing"
        shown = " and ".join(
            f"{self.cluster.messages[packet].body} to {packet.receiver}"
            for packet in packets[:MAX_MESSAGES]
        )
        if len(packets) > MAX_MESSAGES:
            return f"{shown}, and {len(packets) - MAX_MESSAGES} more"
        return shown

    # -- code ----------------------------------------------------------------------------------

    def _code(
        self, member: Member, step: Step, calls: list[code_view.Call]
    ) -> code_view.CodeView | None:
        """The function that failed, or else the one that had the step's main effect."""
        failed_calls = [call for call in self.calls if call.raised_at]
        if step.has_failed and failed_calls:
            calls = [failed_calls[-1]]
        calls = [call for call in calls if call.function == self.method] or calls
        clue = self._clue(member, step)
        call = code_view.most_relevant(calls, clue)
        if not call:
            return None
        highlight = clue if step.has_failed else ""
        return code_view.view_of(call, member.name, highlight)

    def _clue(self, member: Member, step: Step) -> str:
        """Return text that the relevant function probably contains, or "" if none is known."""
        if step.has_failed:
            return "while " if self.failure.error.title == ENDLESS_LOOP else ""
        if step.event.kind == "restart":
            return "saved"
        if self._has_committed(member) and member.role == step.before.role == "leader":
            return "commit_index = "
        if member.role == "follower" and step.before.role != "follower" and not step.sent:
            return '"follower"'
        return ""

    # -- pictures ------------------------------------------------------------------------------

    def _vote(self, member: Member) -> str:
        """A member's latest vote in its term, unless a restart has lost it."""
        voter = member.name, member.term
        votes = self.cluster.properties.votes.get(voter, [])
        return votes[-1] if len(votes) > self.forgotten_votes.get(voter, 0) else ""

    def _draw(self, packet: Packet) -> model.Message:
        key = f"{packet.cause}{packet.kind}-{packet.number}"
        return self.animation.message(self.cluster.messages[packet], key)

    def _frame(self) -> model.Frame:
        members = []
        meters: list[model.Meter] = []
        for member in self.cluster.members.values():
            drawn = self._draw_member(member)
            if self.method:  # another design may keep its counts anywhere
                if drawn.role == "leader" and member.entries:
                    drawn = self.animation.with_copies(drawn, member.raft.match_index)
                elif drawn.role in ("candidate", "leader"):
                    meters += self.animation.votes(drawn, member.raft.votes)
            members.append(drawn)
        return self.animation.frame(members, meters=meters)

    def _draw_member(self, member: Member) -> model.Member:
        role = "down" if member.name in self.absent else member.role
        return self.animation.member(
            member.name, role, member.term, self._vote(member), member, member.commit_index
        )


def _is_saved(member: Member, entry: Entry) -> bool:
    """The records on the disk may be of the student's classes, so compare their fields."""
    return any(vars(record) == vars(entry) for record in member.disk)


# -- reading the traced calls ------------------------------------------------------------------


def calls_of_last_input(calls: list[code_view.Call]) -> list[code_view.Call]:
    """Leave out the idle ticks before a timeout, and the calls with which the tests read a log."""
    for start, call in reversed(list(enumerate(calls))):
        if not call.callers and call.function in INPUTS:
            return [call, *takewhile(lambda inner: inner.callers, calls[start + 1 :])]
    return []


def _sets_follower(call: code_view.Call) -> bool:
    """Whether a call has run a line that makes the member a follower."""
    return any(SETS_FOLLOWER.match(call.source.lines[number - 1]) for number in call.lines)


# -- phrases -----------------------------------------------------------------------------------


def _role_changes(member: Member, step: Step) -> list[str]:
    before = step.before
    if member.role == "follower":
        return [] if before.role == "follower" else ["steps down"]
    if member.role == before.role and member.term == before.term:
        return []
    verb = "leads" if member.role == "leader" else "campaigns in"
    return [f"{verb} term {member.term}"]


def _log_changes(member: Member, step: Step) -> list[str]:
    """What is gone from the log and, where that is in question, what is still there."""
    old = [entry for entry in step.before.entries if entry.index > member.snapshot.index]
    dropped = [entry for entry in old if entry not in member.entries]
    kept = [entry for entry in old if entry in member.entries]
    is_new_snapshot = member.snapshot.index != step.before.snapshot.index
    changes = ["installs it"] if is_new_snapshot and step.event.packet else []
    if dropped:
        change = f"drops {name_entries(dropped)}"
        if len(dropped) == 1 and dropped[0].command:
            change += f" ({dropped[0].command})"
        changes.append(change)
        kept = [entry for entry in kept if entry.index > dropped[0].index]
    if kept and (dropped or is_new_snapshot):
        changes.append(f"keeps {name_entries(kept)}")
    return changes


def name_entries(entries: list[Entry]) -> str:
    """`entry 2`, or `entries 2 to 4`."""
    first, last = entries[0].index, entries[-1].index
    return f"entry {first}" if first == last else f"entries {first} to {last}"


def list_records(records: list[Record]) -> str:
    """The newest few of some records."""
    shown = ", ".join(map(str, records[-MAX_RECORDS:])) or "nothing"
    if len(records) > MAX_RECORDS:
        return f"{shown} after {len(records) - MAX_RECORDS} more"
    return shown
