"""What the messages between members are called, in both editions and in every medium.

>>> ack = Gist("ack", 3)
>>> ack.on_arrow, ack.on_ring, ack.naming("x=2"), ack.spelled_out
('ack 3', 'ack 3', 'ack x=2', 'ack')

Whatever runs a cluster says what a message means, as a `Gist`. Only `FORMS` has words for that.
Where a label is still too wide, `fit_label` shortens it by its abbreviations.
"""

from typing import NamedTuple

from learnetcd.view_model.labels import Label, abbreviation
from learnetcd.view_model.labels.label import Part

DOT = ""
"""The ring draws a message without a label as a dot."""

_TEXT = "{text}"


class Forms(NamedTuple):
    """A message's label, and what a medium says instead. None means the label itself."""

    label: str
    """In the sequence diagram, which has the most room."""
    ring: str | None = None
    """On the ring, and wherever the number is unknown."""
    named: str | None = None
    """While a frame `follows_requests`. Beside a write of `x=3`, `ack 3` is misread."""
    spelled: str | None = None
    """On paper, which has no help for a symbol, and on a dot that a caption is about."""


FORMS = {
    # Elections.
    "vote-request": Forms("vote?"),
    "ballot": Forms("✓ vote", spelled="yes"),
    "crossed-ballot": Forms("✗ no vote", spelled="no"),
    "pre-vote": Forms("pre-vote?"),
    "pre-ballot": Forms("✓ pre-vote"),
    "crossed-pre-ballot": Forms(abbreviation("✗ no pre-vote", "✗ pre-vote")),
    "transfer": Forms("transfer"),
    "take-over": Forms("take over"),
    # Terms.
    "term": Forms("term {n}"),
    "term-reply": Forms(Label(abbreviation("reply: term ", "term "), "{n}"), ring="term {n}"),
    "old-term": Forms("✗ old term", spelled="your term is old"),
    # The log.
    "entry": Forms(_TEXT),
    "entries": Forms("{n} entries", named=abbreviation("entries {text}", "{n} entries")),
    "unknown-entries": Forms("append"),
    "ack": Forms("ack {n}", named=Label("ack ", _TEXT), spelled="ack"),
    "reject": Forms(
        abbreviation("✗ rejected at {n}", "✗ rejected"),
        ring="✗ rejected",
        named=abbreviation("✗ no match at {n}", "✗ no match"),
    ),
    "snapshot": Forms("snapshot"),
    "empty-snapshot": Forms("empty snapshot"),
    # Heartbeats, and those with a purpose.
    "heartbeat": Forms("♥", ring=DOT, spelled="heartbeat"),
    "heartbeat-reply": Forms("♥ ack", ring=DOT, spelled="reply"),
    "commit": Forms("commit {n}", named=Label("commit ", _TEXT), spelled="committed"),
    "probe": Forms("have {n}?", named=Label("have ", _TEXT, "?"), spelled="have entry {n}?"),
    "read-check": Forms(
        Label("♥", abbreviation(" leader?", "?")), named=abbreviation("still leader?", "leader?")
    ),
    # The tiny edition confirms a leader with messages of their own.
    "confirm": Forms(abbreviation("still leader?", "leader?")),
    "confirmation": Forms("✓ yes", spelled="yes"),
    # What a follower passes on.
    "forward": Forms(Label(abbreviation("forward ", "fwd "), _TEXT), ring=_TEXT),
    "requests": Forms("{n} requests"),
    "unknown-forward": Forms("forward"),
    "read-request": Forms("read index?"),
    "read-index": Forms("read index {n}", spelled="read index"),
    "renewal": Forms("renew"),
    "ttl-request": Forms("TTL?"),
    "ttl": Forms("TTL {n} s"),
    "ttls": Forms("{n} TTLs"),
    "no-lease": Forms("✗ no lease"),
    "other": Forms(_TEXT),
}
"""By topic. A topic that is also a `MessageKind` or a `Purpose` has the same name."""


class Gist(NamedTuple):
    """What a message means. Its topic is a key of `FORMS`."""

    topic: str
    number: int = 0
    """An index, a term or a count."""
    text: str = ""
    """An entry or a request, or a student's name for the message."""

    @property
    def on_arrow(self) -> str:
        """Its label."""
        return self._fill(FORMS[self.topic].label)

    @property
    def on_ring(self) -> str:
        """Its label on the ring, which is empty for a dot."""
        ring = FORMS[self.topic].ring
        return self.on_arrow if ring is None else self._fill(ring)

    @property
    def spelled_out(self) -> str:
        """Its label without symbols; empty if it has no such form."""
        forms = FORMS.get(self.topic)
        return self._fill(forms.spelled) if forms and forms.spelled else ""

    def naming(self, entry: str = "") -> str:
        """Its label with an entry's text in place of the index."""
        named = FORMS[self.topic].named
        return self._replace(text=entry)._fill(named) if named else self.on_arrow

    def _fill(self, form: str) -> str:
        """A user's text is inserted whole, so it keeps its parts and is never formatted."""
        if not isinstance(form, Label):
            return self.text if form == _TEXT else form.format(n=self.number)
        return Label(*map(self._fill_part, form.parts))

    def _fill_part(self, part: Part) -> str | Part:
        if part.text == _TEXT:
            return self.text
        short = part.short and part.short.format(n=self.number)
        return Part(part.text.format(n=self.number, text=self.text), part.role, short)


def arrow_label(kind: str, ring_label: str) -> str:
    """The label for the arrow of a message that is known only from the ring."""
    is_dot = kind in FORMS and FORMS[kind].ring == DOT
    return Gist(kind).on_arrow if is_dot else ring_label
