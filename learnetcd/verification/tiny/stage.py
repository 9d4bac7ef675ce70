"""The adapter from the tiny edition's trace hook to the stage: each step becomes a beat.

It records one run, in which the members elect a leader, replicate a write and replace the leader
after a crash. Heartbeats and their replies are left out.
"""

from dataclasses import replace

import trio

from learnetcd import stage
from learnetcd.tiny.raft import Entry, Message, Raft
from learnetcd.verification.tiny.cluster import NAMES, Cluster, Step, simulate
from learnetcd.verification.tiny.drawing import NOUNS, Animation, arrival, command_text, departure
from learnetcd.verification.tiny.editions import Edition
from learnetcd.verification.tiny.invariants import QUORUM, Invariants, ViolationError

MAX_BEATS = 200


def record(edition: Edition, seed: int) -> list[stage.Beat]:
    """Run the scenario and return its beats. A violation ends it early."""
    animation = Animation(NAMES)
    beats = animation.beats

    async def scenario(cluster: Cluster) -> None:
        await cluster.start()
        cluster.observers += [Recorder(cluster, animation), Invariants(cluster)]
        if await cluster.wait_until(cluster.leader):
            await trio.sleep(0.25)
            await cluster.request(cluster.leader() or NAMES[0], "PUT", "x", "1")
            await trio.sleep(0.25)
            cluster.crash(cluster.leader() or NAMES[0])
            await cluster.wait_until(cluster.leader)

    try:
        simulate(edition, seed, scenario)
    except ViolationError as violation:
        invariant, _, _ = str(violation).partition(":")
        frame = replace(beats[-1].after, violation=f"{invariant} is violated")
        beats[-1] = replace(beats[-1], why=str(violation), after=frame)
    return beats


class Recorder:
    """An observer of a cluster that adds beats to an animation."""

    def __init__(self, cluster: Cluster, animation: Animation) -> None:
        self.cluster = cluster
        self.animation = animation
        self.beats = animation.beats
        self.rafts = {name: member.raft for name, member in cluster.members.items()}
        self.in_flight: list[tuple[Message, stage.Message]] = []
        """Each message that is shown on a link, with its drawing."""
        self.got_heartbeat: dict[str, bool] = {}
        """By member: whether the last message that it received is left out."""
        self.add(Step(time_s=0, name="", verb="start"), "Three followers wait for a leader.")

    def __call__(self, step: Step) -> None:
        """Add a beat, unless the step is routine."""
        if len(self.beats) >= MAX_BEATS:
            return
        name = step.name
        subject = step.subject
        term = self.rafts[name].term
        # Each edition has record classes of its own, so they are matched by name.
        match step.verb, type(subject).__name__:
            case "sends", _:
                self.send(step)
            case "receives", _:
                self.receive(step)
            case "becomes", _:
                label = f"{name} leads" if subject == "leader" else ""
                self.add(step, f"{name} becomes a {subject} in term {term}.", label=label)
            case "crashes", _:
                self.in_flight = [
                    (sent, drawn) for sent, drawn in self.in_flight if sent.receiver != name
                ]
                self.add(step, f"{name} crashes. Only its disk survives.", label=f"{name} crashes")
            case "proposes", _:
                text = command_text(subject)
                self.add(step, f"{name} proposes a client's write, {text}.", label=text)
            case "saves", "HardState" if subject.voted_for:
                self.add(step, f"{name} saves its vote for {subject.voted_for} to disk.")
            case "saves", "Entry":
                self.add(step, f"{name} saves {entry_text(subject)}, to disk.")
            case "applies", "Entry" if subject.command:
                self.add(step, f"{name} applies {entry_text(subject)}, to its store.")

    def send(self, step: Step) -> None:
        """Move a message onto its link. The messages of one broadcast share a beat."""
        message = step.subject
        drawn = self.animation.message(message, f"{len(self.beats)}-0")
        kind = drawn.kind
        if kind == "heartbeat" or (kind == "ack" and self.got_heartbeat.get(step.name)):
            return
        is_lost = message.receiver not in self.cluster.members
        if not is_lost:
            self.in_flight.append((message, drawn))
        earlier = self._broadcast_so_far(drawn)
        if earlier:
            self.beats.pop()  # the new beat replaces it
        flights = [*earlier, departure(drawn, is_lost)]
        receivers = " and ".join(NAMES[flight.message.receiver - 1] for flight in flights)
        noun = NOUNS.get(kind, drawn.label)
        self.add(step, f"{step.name} sends {noun} to {receivers}.", *flights)

    def _broadcast_so_far(self, message: stage.Message) -> list[stage.Flight]:
        """Return the last beat's departures if this message is part of the same broadcast."""
        last = self.beats[-1]
        if last.kind != "sends" or last.focus != (message.sender,):
            return []
        departures = [flight for flight in last.flights if flight.start == 0]
        for flight in departures:
            if flight.message.kind != message.kind or flight.message.receiver == message.receiver:
                return []
        return departures

    def receive(self, step: Step) -> None:
        """Move a message from its link to the receiver."""
        drawn = next((drawn for sent, drawn in self.in_flight if sent is step.subject), None)
        self.got_heartbeat[step.name] = drawn is None
        if drawn:
            self.in_flight.remove((step.subject, drawn))
            noun = NOUNS.get(drawn.kind, drawn.label)
            flight = arrival(drawn)
            self.add(step, f"{step.name} receives {noun} from {step.subject.sender}.", flight)

    def add(self, step: Step, caption: str, *flights: stage.Flight, label: str = "") -> None:
        """Append a beat that leads from the last frame to the cluster as it is now."""
        is_timeout = step.subject == "candidate"
        kind = "timeout" if is_timeout else step.verb
        why = f"The trace hook reported: {str(step).strip()}" if step.name else ""
        frame = self.frame()
        self.animation.add(kind, caption, frame, *flights, why=why, label=label, focus=step.name)
        if is_timeout:
            self._run_down_timers(step.name)

    def _run_down_timers(self, expired: str) -> None:
        """Start the last beat with the timers running down, until this member's expires."""
        beat = self.beats[-1]
        members = []
        for old, new in zip(beat.before.members, beat.after.members, strict=True):
            timer = 0.0 if old.name == expired else new.timer
            members.append(replace(old, timer=timer))
        self.beats[-1] = replace(beat, ready=replace(beat.before, members=tuple(members)))

    def frame(self) -> stage.Frame:
        """The cluster as it is now."""
        running = [self.rafts[name] for name in NAMES if name in self.cluster.members]
        return self.animation.frame(
            members=[self.member(self.rafts[name]) for name in NAMES],
            messages=(drawn for _, drawn in self.in_flight),
            meters=(meter(raft, self.animation.ids) for raft in running if raft.role != "follower"),
            now_ms=round(1000 * trio.current_time()),
        )

    def member(self, raft: Raft) -> stage.Member:
        """One member, with its election timer and its log."""
        role = raft.role if raft.name in self.cluster.members else "down"
        disk = self.cluster.disks[raft.name].log
        member = self.animation.member(
            raft.name,
            role,
            raft.term,
            raft.voted_for,
            raft.log,
            raft.commit_index,
            is_saved=lambda entry: disk.term_at(entry.index) == entry.term,
        )
        return with_timer(member, raft, self.cluster.edition.member.TICK_SECONDS)


def with_timer(member: stage.Member, raft: Raft, tick_s: float) -> stage.Member:
    """Add a member's election timer, if it has one."""
    if member.role in ("down", "leader"):
        return member
    ticks_left = raft.election_timeout - raft.election_elapsed
    ms_left = round(ticks_left * 1000 * tick_s)
    return replace(member, timer=ticks_left / raft.election_timeout, timer_ms=ms_left)


def meter(raft: Raft, ids: dict[str, int]) -> stage.Meter:
    """A candidate's votes, or the replicas of a leader's last entry."""
    own_id = ids[raft.name]
    size = len(NAMES)

    def supporters(names: set[str]) -> tuple[int, ...]:
        others = sorted(ids[name] for name in names - {raft.name})
        return (own_id, *others)

    if raft.role != "leader":
        voters = supporters(raft.votes)
        text = f"{len(voters)} of {size} votes: needs {QUORUM - len(voters)} more"
        return stage.Meter("votes", own_id, size, QUORUM, voters, no=(), reached=False, text=text)
    index = raft.log.last.index
    holders = supporters({peer for peer, match in raft.match_index.items() if match >= index})
    is_committed = raft.commit_index >= index
    state = "committed" if is_committed else "not committed"
    text = f"{len(holders)} of {size} confirm entry {index}: {state}"
    return stage.Meter(
        "commit", own_id, size, QUORUM, holders, no=(), reached=is_committed, text=text, index=index
    )


def entry_text(entry: Entry) -> str:
    """Name an entry for a caption, as in `entry 2, x=1`."""
    return f"entry {entry.index}, {command_text(entry.command)}"
