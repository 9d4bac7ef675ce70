"""Decisions that come from outside the cluster: client requests and user commands."""

import json
from dataclasses import field
from urllib.parse import quote

from learnetcd.etcd.member.request import Request
from learnetcd.stepping.simulator.decisions.decision import Decision, Phrase, Sentence
from learnetcd.stepping.simulator.request_syntax import format_request
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import printable


@fast_dataclass(frozen=True, slots=True)
class Submit(Decision):
    """A client sends a request to a member and waits for the response."""

    form = "put S1 c4 /x 1"  # one form for each kind of request: see `request_syntax`
    member: int
    request_id: int
    """Unique in the run, counted from 1."""
    request: Request
    client: str = field(default="", compare=False)
    """Who sends it, for the pictures: `c4@Ann`. Runs that differ only in names are the same run."""

    def text(self) -> str:
        """Format the decision using its request's syntax."""
        verb, *args = format_request(self.request)
        sender = f"@{quote(self.client)}" if self.client else ""
        return " ".join([verb, f"S{self.member}", f"c{self.request_id}{sender}", *args])


@fast_dataclass(frozen=True, slots=True)
class Cancel(Decision):
    """A client disconnects before receiving a response, or cancels its watch."""

    form = "cancel S{member} c{request_id}[ deadline {is_at_deadline}]"
    member: int
    request_id: int
    is_at_deadline: bool = False
    """Whether it gives up by itself, because its member is silent."""


@fast_dataclass(frozen=True, slots=True)
class SetLoad(Decision):
    """Clients start writing at a steady rate, or stop (see `load`)."""

    form = "load {per_second} {key}"
    per_second: int
    key: Phrase


@fast_dataclass(frozen=True, slots=True)
class Campaign(Decision):
    """A member starts an election immediately."""

    form = "campaign S{member}"
    member: int


@fast_dataclass(frozen=True, slots=True)
class SetTimer(Decision):
    """A member's election timer is set to fire that many ticks from now."""

    form = "set-timer S{member} {ticks}"
    member: int
    ticks: int


@fast_dataclass(frozen=True, slots=True)
class Transfer(Decision):
    """A member is asked to transfer leadership. A follower forwards the request."""

    form = "transfer S{member} S{target}"
    member: int
    target: int


@fast_dataclass(frozen=True, slots=True)
class ForgetLeader(Decision):
    """A member forgets the current leader, which allows it to vote."""

    form = "forget-leader S{member}"
    member: int


@fast_dataclass(frozen=True, slots=True)
class AppendNoOp(Decision):
    """A leader appends the no-op entry with which etcd's leaders start their terms."""

    form = "no-op S{member}"
    member: int


@fast_dataclass(frozen=True, slots=True)
class TellUnreachable(Decision):
    """A member's transport reports that `peer` is unreachable."""

    form = "unreachable S{member} S{peer}"
    member: int
    peer: int


@fast_dataclass(frozen=True, slots=True)
class Receive(Decision):
    """A member receives a message in etcd's wire format from outside the run (`live_recorder`)."""

    form = "receive S{member} {data}"
    member: int
    data: str
    """Hex-encoded. A snapshot is followed by `+` and the v3 database."""


@fast_dataclass(frozen=True, slots=True)
class TellDelivered(Decision):
    """A member's transport reports on a snapshot for a member outside this run."""

    form = "delivered S{member} S{peer} {delivered}"
    member: int
    peer: int
    delivered: bool


@fast_dataclass(frozen=True, slots=True)
class SetRule(Decision):
    """A safety rule, named as in `BROKEN_RULES`, is turned on or off for one member or all."""

    form = "rule {rule} {on}[ S{member}]"
    rule: str
    on: bool
    member: int = 0


@fast_dataclass(frozen=True, slots=True)
class SetProfile(Decision):
    """One member, or all, will use another profile after restarting, as in a rolling upgrade."""

    form = "profile {profile}[ S{member}]"
    profile: str
    member: int = 0


@fast_dataclass(frozen=True, slots=True)
class ChangeSettings(Decision):
    """Some of Raft's settings change at once, for one member or all (see `log_tables.driver`)."""

    form = "settings {settings}[ S{member}]"
    settings: str
    """As in `empty_entry=off,pre_vote=off`."""
    member: int = 0


@fast_dataclass(frozen=True, slots=True)
class Note(Decision):
    """Something outside the cluster is reported, such as an apiserver's error. Nothing changes."""

    form = (
        "note[ client:{client}][ verb:{verb}][ kind:{kind}][ version:{resource_version}]"
        "[ outcome:{outcome}][ quiet:{is_quiet}] {sentence}"
    )
    sentence: Sentence
    client: Phrase = field(default="", compare=False)
    """In a note about a call to the Kubernetes API: the caller."""
    verb: str = field(default="", compare=False)
    """If the call starts here: what it does, to which `kind`, based on which `resource_version`."""
    kind: str = field(default="", compare=False)
    resource_version: int = field(default=0, compare=False)
    outcome: Phrase = field(default="", compare=False)
    """If the call ends here: `OK`, or an error such as `409 Conflict`. For a command, its error."""
    is_quiet: bool = field(default=False, compare=False)
    """Whether the prompt says the same, so that views need not stop to show the note."""

    @staticmethod
    def for_command(line: str, error: str = "") -> Note:
        """The note that the user has typed a scene command, which follows unless it is rejected."""
        command = printable(" ".join(line.split()))
        return Note(f"$ {command}", outcome=error, is_quiet=True)

    @property
    def typed_command(self) -> str:
        """The scene command, if the note only says that the user typed it."""
        if self.is_quiet and self.sentence.startswith("$ "):
            return self.sentence.removeprefix("$ ")
        return ""


@fast_dataclass(frozen=True, slots=True)
class TypeLine(Decision):
    """The user types a line at the prompt. Nothing changes, but the prompt's output follows it."""

    form = "type {quoted}"
    quoted: Sentence
    """The line as a JSON string."""

    @property
    def line(self) -> str:
        """The text of the line. A recording that was edited by hand may omit the quotes."""
        try:
            line = json.loads(self.quoted)
        except ValueError:
            return self.quoted
        return line if isinstance(line, str) else self.quoted


@fast_dataclass(frozen=True, slots=True)
class RunLine(TypeLine):
    """A program runs a line at the prompt, where `member add` then also starts the member."""

    form = "run-line {quoted}"


@fast_dataclass(frozen=True, slots=True)
class ReportLayer(Decision):
    """A layer of a kubeadm node has a new state. Replays do not compare its wording."""

    sentence = "The state of the node's {layer} is now: {state}."
    form = "report-layer {layer} {state}[ problem:{problem}]"
    layer: Phrase
    state: Phrase = field(compare=False)
    problem: Phrase = field(default="", compare=False)
