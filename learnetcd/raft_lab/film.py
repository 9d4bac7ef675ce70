"""A failure as a film: each event of the shrunk run becomes one beat on the stage.

A beat is one captioned step of an animation (`learnetcd.stage`). Whether a message is drawn as lost
depends on later events, so the `Camera` first takes a `Shot` of every event, and then connects
them.
"""

import re
from collections.abc import Container, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, replace
from itertools import product, takewhile
from typing import Any

from learnetcd import code_view, stage
from learnetcd.raft_lab.advice import find_cause
from learnetcd.raft_lab.cluster import Cluster, Packet, Step
from learnetcd.raft_lab.guard import ENDLESS_LOOP, Program
from learnetcd.raft_lab.history import Finding, History, Moment
from learnetcd.raft_lab.member import INTERFACE, Member
from learnetcd.raft_lab.retries.runner import RetryFailure
from learnetcd.raft_lab.runner import Failure, replay
from learnetcd.text import join_with_and
from learnetcd.tiny.raft import Entry, Record
from learnetcd.verification.tiny.drawing import NOUNS, Animation, arrival, departure

HEALTHY_BEATS = 16
"""How much of a healthy network's long failure to make progress is shown."""
MAX_RECORDS = 3
MAX_MESSAGES = 2
REPLIES = {"ballot": "grants it", "crossed-ballot": "denies it", "reject": "rejects it"}
INPUTS = ("__init__", "tick", "step", "propose", "compact")
SETS_FOLLOWER = re.compile(r"\s*[\w., ]+=[^=#]*follower", re.IGNORECASE)
"""Matches an assignment such as `self.role = "follower"`."""


@dataclass(frozen=True)
class Film:
    """The beats of a failure, from the opening to the verdict."""

    title: str
    beats: list[stage.Beat]
    fault_beats: int
    """The number of beats, after the opening, that precede the healthy network's."""
    advice: str
    """What went wrong first, and the rule that forbids it, as far as the run shows them."""
    rule: str


@dataclass(frozen=True)
class Shot:
    """One beat, before it is known which of its messages will arrive."""

    kind: str
    caption: str
    frame: stage.Frame
    why: str = ""
    label: str = ""
    step: Step | None = None
    calls: Sequence[code_view.Call] = ()
    """The student's functions that handled the step."""
    code: code_view.CodeView | None = None


def verdict(failure: Failure | RetryFailure) -> str:
    """The violated property, or the line that failed."""
    error = failure.error
    if error.is_violation:
        return f"{error.headline}: {error.detail}"
    return f"The interface is misused: {error.detail}" if error.title == INTERFACE else error.detail


def record(program: Program, failure: Failure, suspects: Sequence[str] = ()) -> Film:
    """Replay a failure in front of a camera. `suspects` are lines of code to point out."""
    camera = Camera(Cluster(program, failure.setup), failure)
    program.around_call = camera.trace
    with program.watchdog():
        replay(camera.cluster, failure.events, failure.goal, camera.on_healing)
    program.around_call = nullcontext
    fault_beats = camera.healed_at or len(camera.shots) - 1
    cause = find_cause(camera.history, failure, camera.fault_moments)
    advice = camera.advise(cause) if cause else ""
    rule = cause.rule if cause else ""
    camera.add_verdict(advice, camera.blame(suspects))
    return Film(failure.test.name, camera.beats(), fault_beats, advice, rule)


def calls_of_last_input(calls: list[code_view.Call]) -> list[code_view.Call]:
    """Leave out the idle ticks before a timeout, and the calls with which the tests read a log."""
    for start, call in reversed(list(enumerate(calls))):
        if not call.callers and call.function in INPUTS:
            return [call, *takewhile(lambda inner: inner.callers, calls[start + 1 :])]
    return []


def without_decisive_line(code: code_view.CodeView) -> code_view.CodeView:
    """Point at no line, for a run that shows only which function is wrong."""
    lines = tuple(replace(line, is_decisive=False) for line in code.lines)
    return replace(code, lines=lines)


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


class Camera:
    """Takes a shot after each step of a cluster."""

    def __init__(self, cluster: Cluster, failure: Failure) -> None:
        self.cluster = cluster
        self.failure = failure
        self.animation = Animation(cluster.names)
        self.absent: list[str] = []
        self.history = History(cluster)
        self.healed_at = 0
        """The number of the shot at which the faults end, or 0 until they do."""
        self.fault_moments = 0
        """The number of moments in `history` before that."""
        self.arrived: set[Packet] = set()
        self.forgotten_votes: dict[tuple[str, int], int] = {}
        """By voter and term: how many of its votes a restart has lost."""
        self.has_restarts = any(event.is_crash for event in failure.events)
        opening = f"The test “{failure.test.name}” runs your code."
        why = "Only the events that the failure needs are left. All other messages are lost."
        self.shots = [Shot("start", opening, self._frame(), why)]
        self.calls: list[code_view.Call] = []
        """The student's functions that the latest step has run, as recorded by `trace`."""
        cluster.on_step = self.on_step

    @property
    def is_full(self) -> bool:
        """Whether the film is long enough."""
        return 0 < self.healed_at < len(self.shots) - HEALTHY_BEATS

    @contextmanager
    def trace(self) -> Iterator[None]:
        """Record the lines that one call into the student's code runs."""
        program = self.cluster.program
        with code_view.record({str(program.path): program.source}) as self.calls:
            yield
        if self.is_full:
            program.around_call = nullcontext

    def on_healing(self) -> None:
        """Mark the end of the faults."""
        assert self.failure.goal
        self.absent = self.failure.goal.absent.split()
        self.healed_at = len(self.shots)
        self.fault_moments = len(self.history.moments)
        verb = "is" if len(self.absent) == 1 else "are"
        down = f"{join_with_and(self.absent)} {verb} down. " if self.absent else ""
        caption = f"{down}From now on, all clocks run and no message is lost."
        if deposed := self.failure.goal.deposed:
            caption += f" Copies of {deposed}'s old heartbeats keep arriving."
        self.shots.append(Shot("heal", caption, self._frame(), label="healthy"))

    def on_step(self, step: Step) -> None:
        """Add a shot, unless nothing happened or the film is long enough."""
        self.history.add(step)
        if step.event.packet and not self.is_full:
            lines = (call.source.lines[n - 1] for call in self.calls for n in call.lines)
            self.history.moments[-1].sets_follower = any(map(SETS_FOLLOWER.match, lines))
        if self.is_full or (step.is_idle and step.event.kind == "tick"):
            return
        member = self.cluster.members[step.event.member]
        if step.event.kind == "crash":
            self.absent.append(member.name)
        has_won = member.role == "leader" and step.before.role != "leader"
        label = f"{member.name} leads" if has_won else ""
        actions = [self._describe_input(step), *self._effects(member, step)]
        caption = f"{member.name} {join_with_and(actions)}."
        if step.event.is_crash and (vote := self._vote(member)) and vote != member.saved_vote:
            voter = member.name, member.term
            self.forgotten_votes[voter] = len(self.cluster.properties.votes[voter])
            caption += f" Its vote for {vote} is not on its disk."
        kind = "timeout" if step.event.kind == "tick" else step.event.kind
        calls = calls_of_last_input(self.calls)
        why = self._why(step)
        code = self._code(member, step, calls)
        self.shots.append(Shot(kind, caption, self._frame(), why, label, step, calls, code))
        if step.event.packet:
            self.arrived.add(step.event.packet)

    def advise(self, cause: Finding) -> str:
        """Return the advice for a finding, and label its shot as the mistake."""
        text = cause.text
        if moment := cause.moment:
            text = f"{moment.name} {text}."
            place = "on the healthy network"
            if number := self._shot_during_faults(moment):
                place = f"in step {number}"
                shot = self.shots[number]
                self.shots[number] = replace(shot, label="mistake", why=f"{text} {shot.why}")
            text = f"The first mistake happens {place}: {text}"
        return f"{text}\nReread {cause.rule}" if cause.rule else text

    def _shot_during_faults(self, moment: Moment) -> int | None:
        """Return the number of a moment's shot, if it has one before the healthy network."""
        if self.failure.goal and moment.number >= self.fault_moments:
            return None
        for number, shot in enumerate(self.shots):
            if shot.step is moment.step:
                return number
        return None

    def blame(self, suspects: Sequence[str]) -> code_view.CodeView | None:
        """Return the code of the mistake, or else of the last step, and update its shot.

        For a violation, it points at a line only if that is one of the `suspects`.
        """
        mistakes = [number for number, shot in enumerate(self.shots) if shot.label == "mistake"]
        numbers = mistakes or range(len(self.shots))[::-1]
        if not self.failure.error.is_violation:
            return self.shots[numbers[0]].code
        for number, line in product(numbers, suspects):
            shot = self.shots[number]
            if shot.code and (calls := [call for call in shot.calls if call.has_run(line)]):
                code = code_view.view_of(calls[-1], shot.code.member, line)
                self.shots[number] = replace(shot, code=code)
                return code
        shot = self.shots[numbers[0]]
        if shot.code:
            shot = replace(shot, code=without_decisive_line(shot.code))
            self.shots[numbers[0]] = shot
        return shot.code

    def add_verdict(self, advice: str, code: code_view.CodeView | None) -> None:
        """End with the violation, on the cluster as it is by then."""
        frame = replace(self._frame(), violation=self.failure.error.headline)
        caption, _, details = verdict(self.failure).partition("\n")
        why = "\n".join(filter(None, [details, advice]))
        self.shots.append(Shot("violation", caption, frame, why, "fails", code=code))

    def beats(self) -> list[stage.Beat]:
        """Connect the shots. A message rests on its link until its last delivery."""
        last_delivery = {
            shot.step.event.packet: number for number, shot in enumerate(self.shots) if shot.step
        }
        resting: list[Packet] = []
        for number, shot in enumerate(self.shots):
            sent = shot.step.sent if shot.step else []
            flights = []
            if shot.step:
                is_healed = 0 < self.healed_at < number
                arriving = sent if is_healed else last_delivery
                flights = self._flights(shot.step, arriving)
            resting = [packet for packet in resting if last_delivery[packet] > number]
            resting += [packet for packet in sent if packet in last_delivery]
            frame = replace(shot.frame, messages=tuple(map(self._draw, resting)))
            name = shot.step.event.member if shot.step else ""
            self.animation.add(
                shot.kind, shot.caption, frame, *flights, why=shot.why, label=shot.label, focus=name
            )
        beats = zip(self.animation.beats, self.shots, strict=True)
        return [replace(beat, code=shot.code) for beat, shot in beats]

    def _flights(self, step: Step, arriving: Container[object]) -> list[stage.Flight]:
        """Draw the messages of a step. Those that it sends are lost unless they are `arriving`."""
        received = step.event.packet
        # An arrival and the departures that it causes take half of the beat each.
        arrival_ends = 0.5 if step.sent else 1
        departure_starts = 0.5 if received else 0
        flights = []
        if received:
            flights.append(arrival(self._draw(received), arrival_ends))
        for packet in step.sent:
            is_lost = packet not in arriving
            flights.append(departure(self._draw(packet), is_lost, departure_starts))
        return flights

    # -- captions ------------------------------------------------------------------------------

    def _describe_input(self, step: Step) -> str:
        event = step.event
        if event.packet:
            drawn = self._draw(event.packet)
            message: Any = self.cluster.messages[event.packet]
            noun = NOUNS.get(drawn.kind)
            if drawn.kind == "entry":
                noun = name_entries(message.body.entries)
            age = f" (sent in term {message.term})" if message.term < step.before.term else ""
            again = " again" if event.packet in self.arrived else ""
            return f"receives {noun or drawn.label} from {event.packet.sender}{again}{age}"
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

    def _effects(self, member: Member, step: Step) -> list[str]:
        before = step.before
        if step.event.torn_at is not None:
            return [f"loses power after saving {step.event.torn_at} of its new records"]
        if step.event.kind == "restart":
            return []
        effects = []
        for packet in step.sent:
            is_reply = step.event.packet and packet.receiver == step.event.packet.sender
            if is_reply and (reply := REPLIES.get(self._draw(packet).kind)):
                effects.append(reply)
        if member.role != before.role and member.role == "follower":
            effects.append("steps down")
        elif member.role != "follower" and (member.role, member.term) != (before.role, before.term):
            verb = "leads" if member.role == "leader" else "campaigns in"
            effects.append(f"{verb} term {member.term}")
        effects += self._log_changes(member, step)
        if self._has_committed(member):
            effects.append(f"commits index {member.commit_index}")
        return effects

    def _has_committed(self, member: Member) -> bool:
        """Whether a member's commit index has advanced since the previous shot."""
        drawn = self.shots[-1].frame.members[self.cluster.names.index(member.name)]
        return member.commit_index > drawn.commit_index

    def _log_changes(self, member: Member, step: Step) -> list[str]:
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

    def _code(
        self, member: Member, step: Step, calls: list[code_view.Call]
    ) -> code_view.CodeView | None:
        """The function that failed, or else the one that had the step's main effect."""
        clue = ""  # text to look for in the student's lines
        if step.has_failed:
            calls = [call for call in self.calls if call.raised_at][-1:] or calls
            if self.failure.error.title == ENDLESS_LOOP:
                clue = "while "
        elif step.event.kind == "restart":
            clue = "saved"
        elif self._has_committed(member) and member.role == step.before.role == "leader":
            clue = "commit_index = "
        elif member.role == "follower" and step.before.role != "follower" and not step.sent:
            clue = '"follower"'
        call = code_view.most_relevant(calls, clue)
        if not call:
            return None
        highlight = clue if step.has_failed else ""
        return code_view.view_of(call, member.name, highlight)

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
        listed = step.sent[:MAX_MESSAGES]
        unlisted = len(step.sent) - len(listed)
        sent = [f"{messages[packet].body} to {packet.receiver}" for packet in listed]
        more = f", and {unlisted} more" if unlisted else ""
        saved = f" saved {list_records(step.saved)} and" if self.has_restarts else ""
        return f"{call}{saved} sent {' and '.join(sent) or 'nothing'}{more}."

    # -- pictures ------------------------------------------------------------------------------

    def _vote(self, member: Member) -> str:
        """A member's latest vote in its term, unless a restart has lost it."""
        voter = member.name, member.term
        votes = self.cluster.properties.votes.get(voter, [])
        return votes[-1] if len(votes) > self.forgotten_votes.get(voter, 0) else ""

    def _draw(self, packet: Packet) -> stage.Message:
        key = f"{packet.cause}{packet.kind}-{packet.number}"
        return self.animation.message(self.cluster.messages[packet], key)

    def _frame(self) -> stage.Frame:
        return self.animation.frame(list(map(self._draw_member, self.cluster.members.values())))

    def _draw_member(self, member: Member) -> stage.Member:
        role = "down" if member.name in self.absent else member.role
        return self.animation.member(
            member.name, role, member.term, self._vote(member), member, member.commit_index
        )
