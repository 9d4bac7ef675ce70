"""Compares the frames in the middle of each animation with a replay of the run.

`expect(kind, is_true, *details)` receives each claim, as in `Audit.expect`.
"""

from random import Random
from typing import NamedTuple

from learnetcd.stepping.simulator.decisions import Deliver, Drop
from learnetcd.stepping.stage.assembly.building import build_beat
from learnetcd.stepping.stage.captions import opening_text
from learnetcd.view_model.model import CLIENT


class State(NamedTuple):
    """A running member, as far as its messages depend on it."""

    role: str
    term: int
    last_index: int


class Moment(NamedTuple):
    """The cluster after one step."""

    states: dict[int, State]
    votes: dict[int, tuple[int, int]]
    commit_indexes: dict[int, int]
    cuts: frozenset[tuple[int, int]]


def assert_claim(kind, is_true, *details):
    assert is_true, (kind, *details)


def check_animations(timeline, beats, expect=assert_claim):
    """Check some beats of one run, in their order. Those with a board have no such frames."""
    replay = None
    for beat in beats:
        if beat.board or beat.first > beat.last:
            continue
        replay = replay or Replay(timeline, beat.before.step)
        replay.follow(beat.last)
        for hop in beat.hops:
            check_hop(hop, replay, expect)
        for flight in beat.flights:
            check_flight(flight, beat, replay, expect)


def merged_beats(stage, seed):
    """A run's beats in random groups, as a script's captions would merge them."""
    random = Random(seed)
    text = opening_text(stage.view().beat.after)
    parts = stage._outline.parts
    while parts:
        count = random.randint(2, 20)
        yield build_beat(parts[:count], text, has_board=False)
        parts = parts[count:]


class Replay:
    """What was true at each step, and the steps that sent and ended each message."""

    def __init__(self, timeline, step):
        self.timeline = timeline
        self.world = timeline.world_at(step).fork()
        self.moments = {}
        self.sent_in = {}
        self.ended_in = {}
        self.dropped = set()
        self._observe()

    def follow(self, step):
        for decision in self.timeline.decisions_between(self.world.step, step):
            self.world.decide(decision)
            self._observe()
            if isinstance(decision, Deliver | Drop):
                self.ended_in[decision.key] = self.world.step
            if isinstance(decision, Drop):
                self.dropped.add(decision.key)

    def _observe(self):
        world = self.world
        rafts = [world.member(member).raft for member in world.alive_ids]
        self.moments[world.step] = Moment(
            {raft.id: State(raft.role.name, raft.term, raft.log.last_index) for raft in rafts},
            {raft.id: (raft.term, raft.vote) for raft in rafts},
            {raft.id: raft.log.commit_index for raft in rafts},
            frozenset(world.cuts),
        )
        self.sent_in |= {packet.key: packet.sent_in for packet in world.packets()}


def shown_states(frame):
    states = {}
    for member in frame.members:
        if member.up:
            role = "follower" if member.role == "learner" else member.role
            states[member.id] = State(role, member.term, member.last_index)
    return states


def check_hop(hop, replay, expect):
    frame = hop.after
    where = f"the frame of step {frame.step}"
    moment = replay.moments[frame.step]
    earlier = shown_states(hop.before)
    expect("frame in order", hop.before.step <= frame.step, where)
    expect("frame in order", hop.before.now_ms <= hop.ready.now_ms <= frame.now_ms, where)
    expect("frame waits", shown_states(hop.ready) == earlier, where)
    expect("frame is real", shown_states(frame) == moment.states, where)
    for link in frame.links:
        expect("frame link", link.a_to_b == ((link.a, link.b) not in moment.cuts), where, link)
    for member in frame.members:
        marks = [tile.state == "committed" for tile in member.log]
        expect("frame commits a prefix", marks == sorted(marks, reverse=True), where, member.name)
        if member.up:
            expect("frame is real", member.commit_index == moment.commit_indexes[member.id], where)
        if member.role == "leader":
            steps = range(hop.before.step, frame.step)
            skipped = {replay.moments[step].states.get(member.id) for step in steps} - {None}
            if any(state.role == "candidate" for state in skipped):
                was_seen = member.id in earlier and earlier[member.id].role == "candidate"
                expect("frame shows the candidate", was_seen, where, member.name)


def check_flight(flight, beat, replay, expect):
    message = flight.message
    numbers = flight.moves_in(len(beat.hops))
    at_departure = beat.hops[numbers[0]].before
    last_hop = beat.hops[numbers[-1]]
    if CLIENT in (message.sender, message.receiver):
        record = replay.world.clients[int(message.id.partition("-")[2])]
        if message.sender == CLIENT:
            is_timely = last_hop.before.step < record.asked_in <= last_hop.after.step
            expect("request arrives", is_timely, message)
        else:
            expect("response leaves", record.answered_in <= at_departure.step, message)
        return
    key = tuple(map(int, message.id.split("-")))
    if flight.start == 0:
        sent_in = replay.sent_in[key]
        sender = replay.moments[sent_in].states.get(message.sender)
        shown = shown_states(at_departure).get(message.sender)
        expect("message leaves its sender", shown == sender, message, shown, sender)
        expect("message leaves in time", sent_in <= at_departure.step, message)
    if flight.fate != "travels":
        is_timely = last_hop.before.step < replay.ended_in[key] <= last_hop.after.step
        expect("message arrives in time", is_timely, message)
