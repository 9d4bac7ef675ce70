"""The journal: the occurrences of a run of the tiny edition's Raft, or of a student's.

    journal.arrive(id_)
    journal.handle("S2", id_)       what S2 does next is caused by this message
    journal.observe("S2", status)
    journal.send(reply, drawn)

An engine reports each message as it moves. A student's code emits no events, so the engine also
reports a member's status after each input.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import count
from typing import Any, NamedTuple

from learnetcd.tiny.raft import Entry, Message
from learnetcd.tiny_stepper.drawing.frames.drawing import command_text, index_in
from learnetcd.view_model import model
from learnetcd.view_model.labels import Label, option
from learnetcd.view_model.labels.entries import brief_label
from learnetcd.view_model.model.message_labels import Gist, arrow_label
from learnetcd.view_model.model.occurrences import (
    MAX_LISTED_ENTRIES,
    NO_CONTENT,
    REMOVALS,
    Change,
    ChangeKind,
    Content,
    MessageKind,
    NetworkChange,
    Occurrence,
    Party,
    Tally,
    Transit,
)

CONTENTS = {
    "ForwardProposal": Content("forward"),
    "v3.ConfirmLeader": Content("read-check"),
    "v3.ForwardReadReply": Content("read-index"),
}


class Status(NamedTuple):
    """A member between two inputs."""

    role: str = "follower"
    term: int = 0
    voted_for: str = ""
    leader: str = ""
    commit_index: int = 0
    snapshot_index: int = 0
    entries: Sequence[Entry] = ()
    saved: Sequence[Entry] = ()
    roster_size: int = 0
    """0 if the members never change."""


class Position(NamedTuple):
    """A message's term, and the index that it acknowledges, if any."""

    term: int
    acknowledged: int


class Journal:
    """Collects the occurrences of one beat after another."""

    def __init__(self, ids: Mapping[str, int]) -> None:
        self.step = 0
        self.now_ms = 0
        self.statuses = dict.fromkeys(ids, Status())
        self._ids = ids
        self._occurrences: list[Occurrence] = []
        self._numbers = count(1)
        self._sent: dict[str, Transit] = {}
        self._positions: dict[str, Position] = {}
        """By a message's ID."""
        self._confirmed: set[tuple[object, ...]] = set()
        """What each member has heard from each peer in replies to heartbeats."""
        self._waiting: set[str] = set()
        """The requests without a response."""
        self._latest_request = ""
        self._arrived: set[str] = set()
        self._causes: dict[str, list[str]] = defaultdict(list)
        """By member: its current inputs, and the changes that they have led to."""
        self._replies: dict[tuple[str, int], list[str]] = defaultdict(list)
        """By member and term: the votes and acknowledgments that it has handled."""
        self._writes: dict[tuple[str, int], str] = {}
        """By member and index: the change that last appended or saved the entry."""
        self._commits: dict[tuple[str, str], str] = {}
        """By member and command."""
        self._wakers: dict[str, list[str]] = {}
        """By a v3 read or renewal: what has ended its wait."""
        self._leader_commit: str | None = None
        """The latest change in which a leader has committed."""
        self._faults: dict[object, str] = {}
        """By the ID of a member that is down, or by a link that is cut: the fault."""

    def end_beat(self) -> tuple[Occurrence, ...]:
        """Return what has occurred since the previous beat."""
        occurrences = tuple(self._occurrences)
        self._occurrences = []
        self.step += 1
        return occurrences

    # Messages

    def send(self, message: Message, drawn: model.Message, *, is_routine: bool = False) -> None:
        """A message leaves a member."""
        body: Any = message.body
        causes = list(self._causes[message.sender])
        kind = drawn.kind
        inputs = [self._sent[cause] for cause in causes if cause in self._sent]
        if kind == "ack" and len(inputs) == 1 and _is_empty_heartbeat(inputs[0]):
            kind = "heartbeat-reply"
        if drawn.kind in ("entry", "ack"):
            subject = body.entries[-1] if drawn.kind == "entry" else body
            causes.append(self._writes.get((message.sender, index_in(subject)), ""))
        self._positions[drawn.id] = Position(message.term, index_in(body))
        label = arrow_label(kind, drawn.label)
        link = (drawn.sender, drawn.receiver)
        content = _content(kind, body)._replace(
            indexes=drawn.entry_indexes,
            is_broadcast=kind in ("vote-request", "entry")
            or type(body).__name__ == "v3.ConfirmLeader",
        )
        index = self.statuses[message.sender].commit_index
        follows_commit = self._leader_commit in causes
        # A leader resends what is not acknowledged yet, but then only the commit index is news.
        is_repeat = kind == "entry" and self._has_entries(message, drawn.entry_indexes)
        tells_commit = follows_commit and getattr(body, "commit_index", 0) == index
        if tells_commit and (kind == "heartbeat" or is_repeat):
            kind = "heartbeat"
            content = content._replace(purpose="commit", log_index=index, is_broadcast=True)
            label = Gist("commit", index).on_arrow
        self._depart(drawn.id, kind, link, label, causes, content, is_routine)

    def _has_entries(self, message: Message, indexes: range) -> bool:
        """Whether the receiver of a message already has its sender's entries at some indexes."""
        own, theirs = (self.statuses[name].entries for name in (message.sender, message.receiver))
        shared = [entry for entry in own if entry.index in indexes and entry in theirs]
        return len(shared) == len(indexes) > 0

    def arrive(self, message_id: str, *, is_routine: bool = False) -> None:
        """A message reaches its receiver. If it has done so before, this is a duplicate."""
        transit = self._sent[message_id]._replace(
            step=self.step, at_ms=self.now_ms, causes=(), is_routine=is_routine
        )
        if message_id in self._arrived:
            transit = transit._replace(id=f"{message_id}-copy-{self.step}", names=(message_id,))
            self._occurrences.append(transit._replace(phase="duplicated"))
        self._arrived.add(message_id)
        self._occurrences.append(transit._replace(phase="arrived"))

    def duplicate(self, message_id: str, copy_id: str) -> None:
        """The network puts a copy of a message in flight."""
        copy = self._sent[message_id]._replace(
            id=copy_id, step=self.step, at_ms=self.now_ms, causes=(message_id,), is_routine=False
        )
        self._sent[copy_id] = copy
        self._positions[copy_id] = self._positions[message_id]
        self._occurrences.append(copy._replace(phase="duplicated"))

    def hold(self, message_id: str, *, is_routine: bool = False) -> None:
        """A message stays in flight."""
        held = self._sent[message_id]._replace(step=self.step, at_ms=self.now_ms, phase="held")
        self._occurrences.append(held._replace(causes=(), is_routine=is_routine))

    def queue(self, message_id: str) -> None:
        """A message that has arrived waits, because its receiver is busy."""
        self._add("queued", self._sent[message_id].receiver, "", range(0), [message_id])

    def lose(self, message_id: str, *, is_routine: bool = False) -> None:
        """A message will never arrive."""
        sent = self._sent[message_id]
        fault = self._faults.get(sent.receiver) or self._faults.get((sent.sender, sent.receiver))
        lost = sent._replace(step=self.step, at_ms=self.now_ms, phase="lost")
        self._occurrences.append(lost._replace(causes=_known([fault]), is_routine=is_routine))

    def cut(self, links: Iterable[tuple[str, str]]) -> None:
        """Exactly these one-way links are cut from now on."""
        cuts = frozenset((self._ids[a], self._ids[b]) for a, b in links)
        change = NetworkChange(f"network-{next(self._numbers)}", self.step, self.now_ms, cuts)
        self._occurrences.append(change)
        self._faults = {key: id_ for key, id_ in self._faults.items() if isinstance(key, int)}
        self._faults.update(dict.fromkeys(cuts, change.id))

    # Clients

    def request(self, request_id: str, client: str, name: str, label: str) -> None:
        """A client's request reaches a member."""
        self._depart(request_id, "request", (client, self._ids[name]), label, ())
        self.arrive(request_id)
        self._waiting.add(request_id)
        self._latest_request = request_id

    def respond(self, response_id: str, request_id: str, label: str, command: str) -> None:
        """A member sends the response to a request, whose entry may hold `command`."""
        request = self._sent[request_id]
        (name,) = (name for name, id_ in self._ids.items() if id_ == request.receiver)
        causes = (request_id, self._commits.get((name, command)), *self._wakers.pop(request_id, ()))
        which_request = self._finish(request)
        content = Content(result=label, names_request=bool(which_request))
        label = Label(label, option(which_request))
        link = (request.receiver, request.sender)
        self._depart(response_id, "response", link, label, causes, content)

    def abandon(self, request_id: str) -> None:
        """A client will get no response."""
        request = self._sent[request_id]
        causes = (request_id, self._faults.get(request.receiver))
        self._add("no-response", request.sender, self._finish(request), range(0), causes)

    def _finish(self, request: Transit) -> str:
        """Return `to put x=1`, unless this is the latest request, and no other one is waiting."""
        self._waiting.discard(request.id)
        follows_another = any(
            isinstance(item, Change) and item.kind == "no-response"
            for item in self._occurrences[-1:]
        )
        if request.id == self._latest_request and not (self._waiting or follows_another):
            return ""
        return Label("to ", brief_label(Label(request.label)))

    # Members

    def handle(self, name: str, *inputs: str) -> None:
        """A member begins to handle some messages or requests, or else a tick or a fault."""
        self._causes[name] = list(inputs)
        for id_ in inputs:
            sent = self._sent[id_]
            if sent.kind == "heartbeat-reply":
                # Only the first one can count toward a commit, and an idle run has thousands.
                news = name, sent.sender, self._positions[id_]
                if news in self._confirmed:
                    continue
                self._confirmed.add(news)
            if sent.kind in ("ballot", "ack", "heartbeat-reply"):
                self._replies[name, self._positions[id_].term].append(id_)

    def note(self, name: str, kind: ChangeKind, subject: object = "") -> None:
        """Add a change, on which whatever else the member does with this input depends."""
        causes = self._causes[name]
        text = subject if isinstance(subject, str) else str(subject)  # a label keeps its parts
        causes.append(self._add(kind, self._ids[name], text, range(0), causes))

    def confirm(self, name: str, kind: ChangeKind, repliers: Collection[str]) -> None:
        """A leader has heard from a majority that it still leads."""
        self.note(name, kind)
        self._add_tally(self._ids[replier] for replier in repliers)

    def wake(self, name: str, request_id: str) -> None:
        """A member's current input ends the wait of a request that has no entry."""
        self._wakers[request_id] = self._causes[name][-1:]

    def stop(self, name: str, kind: ChangeKind = "crashed") -> None:
        """A member loses power, or is stopped by an error."""
        if kind == "crashed":
            self.handle(name)
        self.note(name, kind)
        self._faults[self._ids[name]] = self._causes[name][-1]
        self.statuses[name] = self.statuses[name]._replace(role="down")

    def observe(self, name: str, new: Status, superseded: Sequence[Entry] = ()) -> None:
        """Add the changes that have led to a member's new status.

        The `superseded` entries have given way to a snapshot that does not include them.
        """
        old = self.statuses[name]
        self.statuses[name] = new
        if new == old:
            return
        gone = [e for e in _without(old.entries, new.entries) if e.index > new.snapshot_index]
        if old.role == "down":
            self._note_entries(name, "lost-entries", gone, self._causes[name])
            if new.role != "down":
                self._faults.pop(self._ids[name], None)
                self.handle(name)
                self.note(name, "started")
            if new.role == "leader":  # a student's mistake
                self.note(name, "elected")
            return
        self._observe_role(name, old, new)
        self._note_entries(name, "discarded", superseded or gone, self._causes[name])
        self._observe_writes(name, "appended", _without(new.entries, old.entries))
        self._observe_writes(name, "saved", _without(new.saved, old.saved))
        inputs = [self._sent[cause].kind for cause in self._causes[name] if cause in self._sent]
        is_compacted = new.snapshot_index > old.snapshot_index
        last_index = old.entries[-1].index if old.entries else old.snapshot_index
        if is_compacted and ("snapshot" in inputs or superseded or new.snapshot_index > last_index):
            self.note(name, "installed-snapshot", new.snapshot_index)
            return
        self._observe_commit(name, old, new)
        if is_compacted:
            self.note(name, "took-snapshot", new.snapshot_index)

    def _observe_role(self, name: str, old: Status, new: Status) -> None:
        if old.role == new.role == "leader" and old.term != new.term and new.voted_for != name:
            self.note(name, "entered-term", new.term)  # a student's leader has not stepped down
        elif (old.role, old.term) != (new.role, new.term):
            if old.role == "leader":
                self.note(name, "stepped-down")
            if new.role == "candidate":
                self.note(name, "campaigned" if self._causes[name] else "timed-out", new.term)
            elif new.role == "leader":
                self._causes[name] += self._replies[name, new.term]
                self.note(name, "elected")
                voters = (self._sent[id_].sender for id_ in self._replies[name, new.term])
                self._add_tally(voters, new.term, old.roster_size)
            elif old.role != "leader" and new.term != old.term:
                self.note(name, "entered-term", new.term)
        if new.leader not in ("", name) and (old.leader, old.term) != (new.leader, new.term):
            self.note(name, "followed", new.leader)
        has_voted = (old.voted_for, old.term) != (new.voted_for, new.term)
        if has_voted and new.voted_for not in ("", name):
            self.note(name, "voted", new.voted_for)

    def _add_tally(self, repliers: Iterable[Party], term: int = 0, size: int = 0) -> None:
        """Give the latest change its count: those who have replied, and its own member."""
        change = self._occurrences[-1]
        assert isinstance(change, Change)
        voters = {change.party, *repliers}
        self._occurrences[-1] = change._replace(
            term=term, tallies=(Tally(len(voters), size or len(self._ids)),)
        )

    def _observe_writes(self, name: str, kind: ChangeKind, entries: Sequence[Entry]) -> None:
        causes = self._causes[name]
        if kind == "saved":
            causes = [self._writes.get((name, entry.index), "") for entry in entries]
        if change := self._note_entries(name, kind, entries, causes):
            self._causes[name].append(change)
            self._writes.update({(name, entry.index): change for entry in entries})

    def _observe_commit(self, name: str, old: Status, new: Status) -> None:
        known = {entry.index: entry for entry in (*old.entries, *new.entries)}
        entries = [known[i] for i in sorted(known) if old.commit_index < i <= new.commit_index]
        if not entries:
            return
        causes = self._causes[name]
        if new.role == "leader":
            index = entries[-1].index
            acknowledgments: dict[Party, str] = {}
            for id_ in self._replies[name, new.term]:
                if self._positions[id_].acknowledged >= index:
                    acknowledgments.setdefault(self._sent[id_].sender, id_)
            counted = [*causes, *acknowledgments.values(), self._writes.get((name, index), "")]
            change = self._note_entries(name, "committed", entries, counted)
            self._add_tally(acknowledgments, size=old.roster_size)
            causes.append(change)
            self._leader_commit = change
        else:
            change = self._note_entries(name, "learned-commit", entries, causes)
        self._commits.update({(name, str(e.command)): change for e in entries if e.command})

    def _note_entries(
        self, name: str, kind: ChangeKind, entries: Sequence[Entry], causes: Iterable[str]
    ) -> str:
        """Add a change to some entries and return its ID, or "" if there are none."""
        if not entries:
            return ""
        named = entries[0] if kind in REMOVALS else entries[-1]
        indexes = range(entries[0].index, max(entry.index for entry in entries) + 1)
        text = command_text(named.command)
        return self._add(kind, self._ids[name], text, indexes, causes, _labels(entries))

    def _add(
        self,
        kind: ChangeKind,
        party: Party,
        text: str,
        indexes: range,
        causes: Iterable[str | None],
        entries: tuple[str, ...] = (),
    ) -> str:
        id_ = f"change-{next(self._numbers)}"
        change = Change(id_, self.step, self.now_ms, kind, party, text, indexes, _known(causes))
        self._occurrences.append(change._replace(entries=entries))
        return id_

    def _depart(
        self,
        id_: str,
        kind: MessageKind,
        link: tuple[Party, Party],
        label: str,
        causes: Iterable[str | None],
        content: Content = NO_CONTENT,
        is_routine: bool = False,
    ) -> None:
        sent = Transit(
            id_, self.step, self.now_ms, "sent", kind, *link, label, _known(causes), content=content
        )
        self._sent[id_] = sent
        self._occurrences.append(sent._replace(is_routine=is_routine))


def _content(kind: MessageKind, body: Any) -> Content:  # noqa: ANN401 (a student's class)
    if kind == "entry":
        return Content(entries=_labels(body.entries))
    if kind == "ack":
        return Content(log_index=index_in(body))
    return CONTENTS.get(type(body).__name__, NO_CONTENT)


def _is_empty_heartbeat(message: Transit) -> bool:
    return message.kind == "heartbeat" and not message.content.indexes


def _labels(entries: Sequence[Entry]) -> tuple[str, ...]:
    if len(entries) > MAX_LISTED_ENTRIES:
        return ()
    # A student's message may hold something other than entries.
    return tuple(command_text(getattr(entry, "command", entry)) for entry in entries)


def _known(causes: Iterable[str | None]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(filter(None, causes)))


def _without(entries: Sequence[Entry], others: Sequence[Entry]) -> list[Entry]:
    by_index = {other.index: other for other in others}
    return [entry for entry in entries if by_index.get(entry.index) != entry]
