"""The adapter from the tiny edition's trace hook to the stage: each step becomes a beat.

It records one run, in which the members elect a leader, replicate a write and replace the leader
after a crash. Heartbeats and their replies are left out.
"""

from dataclasses import replace
from itertools import combinations

import trio

from learnetcd import stage
from learnetcd.tiny.raft import Entry, Message, Raft
from learnetcd.verification.tiny.cluster import NAMES, Cluster, Step, simulate
from learnetcd.verification.tiny.drawing import (
    MAX_TILES,
    MIDWAY,
    NOUNS,
    command_text,
    entry_text,
    message_kind_and_label,
)
from learnetcd.verification.tiny.editions import Edition
from learnetcd.verification.tiny.invariants import QUORUM, Invariants, ViolationError

IDS = {name: number for number, name in enumerate(NAMES, start=1)}
LINKS = tuple(stage.Link(a, b, True, True) for a, b in combinations(IDS.values(), 2))
MAX_BEATS = 200


def record(edition: Edition, seed: int) -> list[stage.Beat]:
    """Run the scenario and return its beats. A violation ends it early."""
    beats: list[stage.Beat] = []

    async def scenario(cluster: Cluster) -> None:
        await cluster.start()
        cluster.observers += [Recorder(cluster, beats), Invariants(cluster)]
        if await cluster.wait_until(cluster.leader):
            await trio.sleep(0.25)
            await cluster.request(cluster.leader() or NAMES[0], "PUT", "x", "1")
            await trio.sleep(0.25)
            cluster.crash(cluster.leader() or NAMES[0])
            await cluster.wait_until(cluster.leader)

    try:
        simulate(edition, seed, scenario)
    except ViolationError as violation:
        frame = replace(
            beats[-1].after, violation=str(violation).partition(":")[0] + " is violated"
        )
        beats[-1] = replace(beats[-1], why=str(violation), after=frame)
    return beats


class Recorder:
    """An observer of a cluster that appends beats to a list."""

    def __init__(self, cluster: Cluster, beats: list[stage.Beat]) -> None:
        self.cluster, self.beats = cluster, beats
        self.rafts = {name: member.raft for name, member in cluster.members.items()}
        self.in_flight: list[tuple[Message, stage.Message]] = []
        self.got_heartbeat: dict[str, bool] = {}
        """By member: whether the last message that it received is left out."""
        self.add(Step(0, "", "start"), "Three followers wait for a leader.")

    def __call__(self, step: Step) -> None:
        """Add a beat, unless the step is routine."""
        if len(self.beats) >= MAX_BEATS:
            return
        name, subject = step.name, step.subject
        term = self.rafts[name].term
        match step.verb, type(subject).__name__:
            case "sends", _:
                self.send(step)
            case "receives", _:
                self.receive(step)
            case "becomes", _:
                label = f"{name} leads" if subject == "leader" else ""
                self.add(step, f"{name} becomes a {subject} in term {term}.", label=label)
            case "crashes", _:
                self.in_flight = [pair for pair in self.in_flight if pair[0].receiver != name]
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
        kind, label = message_kind_and_label(message)
        if kind == "heartbeat" or (kind == "ack" and self.got_heartbeat.get(step.name)):
            return
        ends = IDS[message.sender], IDS[message.receiver]
        id_ = f"{ends[0]}-{ends[1]}-{len(self.beats)}-0"
        drawn = stage.Message(id_, kind, *ends, label, str(message.body), message.term, MIDWAY)
        is_lost = message.receiver not in self.cluster.members
        if not is_lost:
            self.in_flight.append((message, drawn))
        flights = [stage.Flight(drawn, 0, 1, 0, MIDWAY, "lost" if is_lost else "travels")]
        last = self.beats[-1]
        if (last.kind, last.focus) == ("sends", ends[:1]):
            earlier = [flight for flight in last.flights if flight.start == 0]
            if all(
                flight.message.kind == kind and flight.message.receiver != ends[1]
                for flight in earlier
            ):
                flights = [*earlier, *flights]
                self.beats.pop()
        receivers = " and ".join(NAMES[flight.message.receiver - 1] for flight in flights)
        self.add(step, f"{step.name} sends {NOUNS.get(kind, label)} to {receivers}.", *flights)

    def receive(self, step: Step) -> None:
        """Move a message from its link to the receiver."""
        drawn = next((drawn for sent, drawn in self.in_flight if sent is step.subject), None)
        self.got_heartbeat[step.name] = drawn is None
        if drawn:
            self.in_flight.remove((step.subject, drawn))
            noun = NOUNS.get(drawn.kind, drawn.label)
            flight = stage.Flight(drawn, 0, 1, MIDWAY, 1, "arrives")
            self.add(step, f"{step.name} receives {noun} from {step.subject.sender}.", flight)

    def add(self, step: Step, caption: str, *flights: stage.Flight, label: str = "") -> None:
        """Append a beat that leads from the last frame to the cluster as it is now."""
        after = self.frame()
        before = self.beats[-1].after if self.beats else after
        ready = before
        is_timeout = step.subject == "candidate"
        if is_timeout:
            members = (
                replace(old, timer=0.0 if old.name == step.name else new.timer)
                for old, new in zip(before.members, after.members, strict=True)
            )
            ready = replace(before, members=tuple(members))
        moving = {flight.message.id for flight in flights}
        resting = (
            stage.Flight(message, 0, 1, MIDWAY, MIDWAY, "travels")
            for message in after.messages
            if message.id not in moving
        )
        beat = stage.Beat(
            first=max(1, after.step),
            last=after.step,
            kind="timeout" if is_timeout else step.verb,
            caption=caption,
            why=f"The trace hook reported: {str(step).strip()}" if step.name else "",
            citation="",
            label=label,
            focus=(IDS[step.name],) if step.name else (),
            waited_ms=after.now_ms - before.now_ms,
            before=before,
            ready=ready,
            after=after,
            flights=(*flights, *resting),
        )
        self.beats.append(beat)

    def frame(self) -> stage.Frame:
        """The cluster as it is now."""
        last = max(raft.log.last.index for raft in self.rafts.values())
        first = max(1, last - MAX_TILES + 1)
        running = [self.rafts[name] for name in NAMES if name in self.cluster.members]
        return stage.Frame(
            step=len(self.beats),
            now_ms=round(1000 * trio.current_time()),
            members=tuple(self.member(self.rafts[name], first) for name in NAMES),
            links=LINKS,
            groups=(),
            messages=tuple(drawn for _, drawn in self.in_flight),
            clients=(),
            meters=tuple(meter(raft) for raft in running if raft.role != "follower"),
            first_index=first,
            last_index=last,
            violation="",
        )

    def member(self, raft: Raft, first_index: int) -> stage.Member:
        """One member, with its election timer and its log."""
        is_up = raft.name in self.cluster.members
        has_timer = is_up and raft.role != "leader"
        ticks_left = raft.election_timeout - raft.election_elapsed
        tick_ms = 1000 * self.cluster.edition.member.TICK_SECONDS
        return stage.Member(
            id=IDS[raft.name],
            name=raft.name,
            role=raft.role if is_up else "down",
            term=raft.term,
            up=is_up,
            paused=False,
            voted_for=IDS.get(raft.voted_for, 0),
            timer=ticks_left / raft.election_timeout if has_timer else None,
            timer_ms=round(ticks_left * tick_ms) if has_timer else None,
            log=tuple(
                self.tile(raft, entry) for entry in raft.log.entries if entry.index >= first_index
            ),
            last_index=raft.log.last.index,
            commit_index=raft.commit_index,
            snapshot_index=raft.log.snapshot.index,
        )

    def tile(self, raft: Raft, entry: Entry) -> stage.Tile:
        """One entry of a member's log."""
        tile = stage.Tile(entry.index, entry.term, command_text(entry.command), "memory")
        if entry.index <= raft.commit_index:
            return replace(tile, state="committed")
        is_saved = self.cluster.disks[raft.name].log.term_at(entry.index) == entry.term
        return replace(tile, state="disk") if is_saved else tile


def meter(raft: Raft) -> stage.Meter:
    """A candidate's votes, or the replicas of a leader's last entry."""
    index, size = raft.log.last.index, len(NAMES)
    is_leader = raft.role == "leader"
    holders = {peer for peer, match in raft.match_index.items() if match >= index}
    others = sorted(IDS[name] for name in (holders if is_leader else raft.votes) - {raft.name})
    yes = (IDS[raft.name], *others)
    if not is_leader:
        text = f"{len(yes)} of {size} votes: needs {QUORUM}"
        return stage.Meter("votes", yes[0], size, QUORUM, yes, (), False, text)
    reached = raft.commit_index >= index
    text = f"entry {index} is on {len(yes)} of {size}: {'' if reached else 'not '}committed"
    return stage.Meter("commit", yes[0], size, QUORUM, yes, (), reached, text, index)
