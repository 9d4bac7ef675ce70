"""Network faults, affecting individual messages or whole links."""

from learnetcd.stepping.simulator.decisions.decision import Decision, MessageDecision
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.partitions import Link


@fast_dataclass(frozen=True, slots=True)
class Hold(MessageDecision):
    """A message is held in flight, and later messages overtake it."""

    form = "hold S{sender}>S{receiver} {number}[.{copy}]"


@fast_dataclass(frozen=True, slots=True)
class LoseNext(Decision):
    """The next messages of a kind are lost, on one link or on all."""

    form = "lose-next S{sender}>S{receiver} {count} {kind}"
    sender: int
    """The sending member, or 0 for any."""
    receiver: int
    """The receiving member, or 0 for any."""
    count: int
    kind: str
    """One of `formatting.KINDS` with hyphens, such as `vote-request`, or `message` for any kind."""


@fast_dataclass(frozen=True, slots=True)
class Release(MessageDecision):
    """A held message is released."""

    form = "release S{sender}>S{receiver} {number}[.{copy}]"


@fast_dataclass(frozen=True, slots=True)
class Duplicate(MessageDecision):
    """A message in flight is duplicated, and the copy travels independently."""

    form = "duplicate S{sender}>S{receiver} {number}[.{copy}]"


@fast_dataclass(frozen=True, slots=True)
class Cut(Decision):
    """Exactly these one-way links are cut, replacing any previous partition."""

    form = "cut S1>S2 S2>S1"  # any number of links: `parsing` reads them
    links: tuple[Link, ...]

    def text(self) -> str:
        """Format the decision as a list of links."""
        return " ".join(["cut", *(f"S{sender}>S{receiver}" for sender, receiver in self.links)])


@fast_dataclass(frozen=True, slots=True)
class Heal(Decision):
    """All cut links are restored."""

    form = "heal"


@fast_dataclass(frozen=True, slots=True)
class Delay(Decision):
    """A link's latency changes to between `low` and `high` milliseconds."""

    form = "delay S{sender}>S{receiver} {low} {high}"
    sender: int
    receiver: int
    low: int
    high: int


@fast_dataclass(frozen=True, slots=True)
class SetWeather(Decision):
    """The rates of loss, duplication and reordering change. Each is per thousand messages."""

    form = "weather {loss} {duplicates} {overtaking}"
    loss: int
    duplicates: int
    overtaking: int
