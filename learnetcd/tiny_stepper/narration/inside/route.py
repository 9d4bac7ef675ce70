"""The route of a request through one member, read from the members' states after each step.

    1 receive   2 append   3 fsync (each member's)   4 commit   5 apply   6 respond
    1 receive   2 ask      3 confirm (each peer)     4 catch up   5 read   6 respond      a v3 read

A box appears when the states show that it has happened, and is numbered in that order. Nothing
here knows the correct order, so code that commits before its fsync is drawn that way.
"""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.tiny.raft import Entry
from learnetcd.tiny_stepper.drawing.frames.v3_labels import is_answer, is_read, skips_log
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.simulator.client import CLIENT, Request
from learnetcd.tiny_stepper.simulator.read_rounds import ReadRound
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.view_model.inside import (
    HTTP,
    MAX_PEERS,
    RAFT,
    RESULT,
    SNAPSHOT,
    STORE,
    WAL,
    stage_id,
)
from learnetcd.view_model.labels import pair_label
from learnetcd.view_model.model.board import BoardArrow, StepVerb, Tile, Tone


def latest_request(moment: Moment, member: str = "") -> Request | None:
    """The latest request to a member, or to any."""
    return next((sent for sent in reversed(moment.requests) if member in ("", sent.name)), None)


def is_answered(request: Request) -> bool:
    """Whether its client has a response, as opposed to a timeout or a lost connection."""
    return request.response.state in ("ok", "failed")


def steps_of(request: Request, moments: Sequence[Moment]) -> range:
    """The steps from a request's arrival until its end, or until the last of these moments."""
    states = {
        number: moment.requests[request.id - 1].response.state
        for number, moment in enumerate(moments)
        if len(moment.requests) >= request.id
    }
    last = next((number for number, state in states.items() if state != "waiting"), max(states))
    return range(min(states), last + 1)


class Route:
    """The boxes of a request at one member, and the arrows between them."""

    def __init__(self, name: str, now: Moment) -> None:
        self.name = name
        others = (other for other in now.state_of(name).roster or now.states if other != name)
        self.peers = sorted(others, key=lambda other: other != now.leader)[:MAX_PEERS]
        self.entry: Entry | None = None
        self.leader = now.leader
        """The member that has appended the entry."""
        self.tiles: dict[str, Tile] = {}
        self.arrows: list[BoardArrow] = []
        self.changed_in: dict[str, int] = {}
        """For each box, the step that has added or finished it."""
        self._head = CLIENT
        self._step = 0
        self._round: ReadRound | None = None
        """The round of a v3 read or renewal, as it was at the previous moment."""

    def follow(self, request: Request, moments: Sequence[Moment]) -> None:
        """Look at each moment since the request was sent, as long as the roles stay the same."""
        self._step = moments[0].beat.last
        self._head = self.add(HTTP, "receive")
        for moment in moments:
            self._step = moment.beat.last
            request = moment.requests[request.id - 1]
            if request.command and self.entry is None:
                self._find_entry(moment, request.command)
            if self.entry:
                self._follow_fsyncs(moment, self.entry)
                self._follow_commit(moment, self.entry)
            if skips_log(request.message) and request.response.state == "waiting":
                self._follow_round(moment, request)
            if is_answered(request):
                self._respond(request)

    def add_messages(self, now: Moment) -> None:
        """Add the copies of the entry that are in flight, and their acknowledgments."""
        if self.entry is None:
            return
        names = dict(enumerate(now.states, start=1))
        append = stage_id(self._row(self.leader, RAFT), "append")
        for message in now.beat.after.messages:
            sender, receiver = names.get(message.sender, ""), names.get(message.receiver, "")
            if (sender, receiver) in now.faults.cuts:
                continue
            if sender == self.leader and self.entry.index in message.entry_indexes:
                state = now.states[receiver]
                if state.is_up and not state.log.holds(self.entry):
                    row = self._row(receiver, RAFT)
                    self.arrows.append(BoardArrow(f"{append} to {row}", append, row))
            elif receiver == self.leader and message.match_index >= self.entry.index:
                self._add_ack(sender, self._counted_fsyncs(now.states[receiver], self.entry))

    def _add_ack(self, sender: str, counted: Sequence[str]) -> None:
        fsync = self.tiles.get(stage_id(self._row(sender, WAL), "fsync"))
        if fsync and fsync.id not in counted:  # a later reply only repeats the ack
            id_ = stage_id(fsync.row, "ack")
            column = fsync.first + 1
            ack = Tile(id_, fsync.row, column, column, "ack", "active", "dashed", verb="ack")
            self.tiles[id_] = ack

    def has_roles_of(self, now: Moment) -> bool:
        """Whether the entry's leader still leads. Otherwise, a follower would seem to append."""
        if self.entry is None:
            return True
        leader, own = now.states[self.leader], now.states[self.name]
        return leader.role == "leader" and leader.term == own.term == self.entry.term

    def omit_crashed_peers(self, now: Moment) -> None:
        """A box on a crashed peer would seem to be at work. Its card shows what it has saved."""
        down = [name for name in self.peers if not now.states[name].is_up]
        self._omit([id_ for id_, tile in self.tiles.items() if tile.row in down])

    def _omit(self, gone: Sequence[str]) -> None:
        self.tiles = {id_: tile for id_, tile in self.tiles.items() if id_ not in gone}
        self.arrows = [one for one in self.arrows if {one.source, one.target}.isdisjoint(gone)]

    def keep_only_own_part(self, now: Moment) -> None:
        """Under other roles, show only that the request came in, and what became of its entry."""
        assert self.entry is not None
        log = now.states[self.name].log
        receive = self.tiles[stage_id(HTTP, "receive")]
        verb: StepVerb = "append" if self.leader == self.name else "forward"
        taken = self.tiles.get(stage_id(RAFT, verb), receive)
        if taken is not receive:
            taken = replace(taken, text=f"{verb} (term {self.entry.term})")
        if log.last_index >= self.entry.index and not log.holds(self.entry):
            taken = replace(taken, tone="bad", style="dashed")  # Raft's box says why
        self.tiles = {receive.id: receive, taken.id: taken}
        self.arrows = [arrow for arrow in self.arrows if arrow.target in self.tiles]

    def _find_entry(self, moment: Moment, command: str) -> None:
        if moment.states[self.name].role != "leader":
            self._head = self.add(RAFT, "forward")
        for state in moment.states.values():
            for entry in state.log.entries:
                if entry.command == command:
                    self.entry, self.leader = entry, state.name
                    self._head = self.add(self._row(state.name, RAFT), "append")
                    return

    def _follow_fsyncs(self, moment: Moment, entry: Entry) -> None:
        append = stage_id(self._row(self.leader, RAFT), "append")
        for name in (self.name, *self.peers):
            state = moment.state_of(name)
            has_room = name == self.name or name != self.leader  # a peer has two boxes at most
            # Without either, the code has skipped the fsync, or has yet to begin it.
            is_synced = state.durable.holds(entry)
            if has_room and state.log.holds(entry) and (is_synced or name in moment.syncing):
                self.add(self._row(name, WAL), "fsync", [append], is_done=is_synced)

    def _follow_commit(self, moment: Moment, entry: Entry) -> None:
        leader, own = moment.states[self.leader], moment.states[self.name]
        if _has_committed(leader, entry):
            row = self._row(self.leader, RAFT)
            self._head = self.add(row, "commit", self._counted_fsyncs(leader, entry))
        if not _has_committed(own, entry):
            return
        self._head = self.add(RAFT, "commit")
        if own.applied_index >= entry.index:
            self._head = self.add(STORE, "apply")
        if own.log.snapshot.index >= entry.index:
            self.add(SNAPSHOT, "save", is_done=own.durable.snapshot.index >= entry.index)

    def _follow_round(self, moment: Moment, request: Request) -> None:
        state = moment.states[self.name]
        old, new = self._round, state.round_of(request.id)
        self._round = new
        asks_anew = old and new and new.question not in (0, old.question)
        if asks_anew or (new and not state.leader):  # a former leader's answers are void
            self._omit([id_ for id_, tile in self.tiles.items() if tile.verb != "receive"])
            self._head = stage_id(HTTP, "receive")
        if new and new.question:
            self._follow_question(moment, new.question)
            return
        if old is None:
            return
        senders = {moment.beat.after.name(one.sender) for one in moment.beat.after.arrived}
        boxes = (stage_id(peer, "confirm") for peer in sorted(old.answered | senders))
        counted = [box for box in boxes if box in self.tiles]
        is_done = new is None and old.has_ended(state.read_round)  # or else it has timed out
        if not is_read(request.message):
            self._head = counted[-1] if counted and old.question else self._head
        elif is_done or (new and new.index is not None):
            self._head = self.add(RAFT, "catch up", counted, is_done=is_done)

    def _follow_question(self, moment: Moment, question: int) -> None:
        ask = self._head = self.add(RAFT, "ask", [stage_id(HTTP, "receive")])
        leader = moment.states[self.name].leader
        has_arrived = any(
            (one.kind, one.sender) == ("other", moment.id_of(self.name))
            for one in moment.beat.after.arrived
        )
        theirs = moment.states[leader].read_round if leader in self.peers else None
        if has_arrived and theirs and theirs.question:
            self.add(leader, "ask", [ask])
        for message, _ in moment.wire.values():
            if is_answer(message.body, question) and message.sender in self.peers:
                self.add(message.sender, "confirm", [ask])

    def _counted_fsyncs(self, leader: State, entry: Entry) -> list[str]:
        matches = {**(leader.match_index or {}), leader.name: entry.index}
        counted = (name for name, index in matches.items() if index >= entry.index)
        boxes = (self.tiles.get(stage_id(self._row(name, WAL), "fsync")) for name in counted)
        return [box.id for box in boxes if box and box.style == "filled"]

    def _respond(self, request: Request) -> None:
        if self.entry is None and (request.verb == "get" or is_read(request.message)):
            self._head = self.add(STORE, "read")
        if RESULT not in self.tiles:
            respond = self.add(HTTP, "respond")
            column = self.tiles[respond].first
            tone: Tone = "good" if request.response.state == "ok" else "plain"
            if request.missed:
                tone = "bad"
            text = request.response.text
            if request.verb == "get" and request.key and text == request.response.value:
                text = pair_label(request.key.removeprefix("/"), text)
            self.tiles[RESULT] = Tile(RESULT, CLIENT, column, column, text, tone, verb="result")
            self.arrows.append(BoardArrow(f"{respond} to {RESULT}", respond, RESULT))

    def _row(self, name: str, part: str) -> str:
        return part if name == self.name else name

    def add(
        self,
        row: str,
        verb: StepVerb,
        sources: Sequence[str] = (),
        *,
        is_done: bool = True,
        label: str = "",
    ) -> str:
        """Return the ID of a box. Its first time counts, but an fsync may finish later."""
        id_ = stage_id(row, verb)
        if id_ not in self.tiles:
            column = self._column(verb)
            tone: Tone = "good" if verb in ("commit", "apply", "save") else "active"
            self.tiles[id_] = Tile(id_, row, column, column, verb, tone, verb=verb)
            self.changed_in[id_] = self._step
            sources = sources or [self._head]
        for source in sources:  # a commit also counts the acks that come after it
            if (arrow := BoardArrow(f"{source} to {id_}", source, id_, label)) not in self.arrows:
                self.arrows.append(arrow)
        if is_done and self.tiles[id_].style != "filled":
            self.changed_in[id_] = self._step
            self.tiles[id_] = replace(self.tiles[id_], style="filled")
        return id_

    def _column(self, verb: StepVerb) -> int:
        """A new box gets the next number, unless it runs beside the previous one."""
        last = next(reversed(self.tiles.values()), None)
        if last is None:
            return 0
        is_parallel = verb == last.verb == "fsync" and last.style != "filled"
        is_parallel |= verb == last.verb == "confirm"
        return last.first if is_parallel or verb == "save" else last.first + 1


def _has_committed(state: State, entry: Entry) -> bool:
    return state.commit_index >= entry.index and state.log.holds(entry)
