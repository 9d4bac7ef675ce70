"""The reporter: enters a service's steps and messages in the journal of a film."""

from dataclasses import replace
from itertools import count

from learnetcd.checks.raft_lab.retries.model import MEMBERS, Append, Step
from learnetcd.checks.raft_lab.retries.service import Service
from learnetcd.tiny.raft import AppendEntries, Entry, Message
from learnetcd.tiny_stepper.drawing.frames.drawing import Animation
from learnetcd.tiny_stepper.drawing.frames.journal import Journal, Status


class Reporter:
    """Follows one service."""

    def __init__(self, service: Service, animation: Animation) -> None:
        self.journal = Journal(animation.ids)
        self._service = service
        self._animation = animation
        self._numbers = count()
        self._in_flight: dict[int, str] = {}
        """The journal's ID of each message, by the message's identity."""
        self._requests: dict[tuple[str, str], str] = {}
        """By member and label: the latest request."""

    def start(self) -> None:
        """Begin with the cluster as it is now."""
        self.journal.statuses = {name: self._status(name) for name in MEMBERS}
        self._service.network.after_delivery = self._report_arrival
        self._service.network.on_lost = self._report_losses

    def report_step(self, step: Step) -> None:
        """Report what a step has done, apart from its Raft messages."""
        journal = self.journal
        name = step.member
        if not name:
            return
        label = tile_text(step.append)
        if step.kind == "request" and step.append:
            request = self._requests[name, label] = f"request-{journal.step}"
            journal.request(request, step.append.client, name, label)
            journal.handle(name, request)
        elif step.kind == "restart":
            journal.stop(name)
        journal.observe(name, self._status(name))
        if step.response:
            response = f"response-{journal.step}"
            journal.respond(response, self._requests[name, label], step.response, label)
            if step.is_lost:
                journal.lose(response)
            else:
                journal.arrive(response)
        for member in MEMBERS:
            journal.handle(member)

    def report_departures(self, messages: list[Message]) -> None:
        """Report those of some messages that are new."""
        for message in messages:
            if id(message) in self._in_flight:
                continue
            self.journal.observe(message.sender, self._status(message.sender))
            body = message.body
            if isinstance(body, AppendEntries):
                body = replace(body, entries=visible_entries(self._service, body.entries))
            drawn = self._animation.message(replace(message, body=body), str(next(self._numbers)))
            self._in_flight[id(message)] = drawn.id
            self.journal.send(message, drawn)

    def _report_losses(self, messages: list[Message]) -> None:
        self.report_departures(messages)
        for message in messages:
            self.journal.lose(self._in_flight.pop(id(message)))

    def _report_arrival(self, message: Message) -> None:
        name = message.receiver
        message_id = self._in_flight.pop(id(message))
        self.journal.arrive(message_id)
        self.journal.handle(name, message_id)
        self.journal.observe(name, self._status(name))
        self.report_departures(self._service.members[name].raft.outbox)

    def _status(self, name: str) -> Status:
        raft = self._service.members[name].raft
        return Status(
            raft.role,
            raft.term,
            raft.voted_for,
            raft.leader,
            raft.commit_index,
            raft.log.snapshot.index,
            visible_entries(self._service, raft.log.entries),
        )


def visible_entries(service: Service, entries: list[Entry]) -> list[Entry]:
    """Replace each command, which is only the ID of a request, by the label of its append."""
    labels = {command: tile_text(call.append) for command, call in service.sent.items()}
    return [replace(entry, command=labels.get(entry.command, "")) for entry in entries]


def tile_text(append: Append | None) -> str:
    """Return the label of an append, such as `x+a`, or nothing for a no-op."""
    return f"{append.key}+{append.value}" if append else ""
