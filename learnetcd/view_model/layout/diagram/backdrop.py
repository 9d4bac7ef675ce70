"""The backdrop of a row: which members run and lead, and which links are cut."""

from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple

from learnetcd.view_model.facts.network import connected_components, links_between
from learnetcd.view_model.model import Frame, Sides
from learnetcd.view_model.model.occurrences import AS_LEADER, Change, NetworkChange, Party


class Lifeline(NamedTuple):
    """A member, as its vertical line shows it."""

    member: int
    name: str
    process: Literal["running", "paused", "down"]
    leads: bool

    def after(self, change: Change) -> Lifeline:
        """The lifeline below a change."""
        if change.party != self.member:
            return self
        match change.kind:
            case "crashed" | "stopped" | "unreachable":
                return self._replace(process="down", leads=False)
            case "reachable":
                return self._replace(process="running", leads=change.object == AS_LEADER)
            case "started" | "resumed":
                return self._replace(process="running")
            case "paused":
                return self._replace(process="paused")
            case "elected":
                return self._replace(leads=True)
            case "stepped-down":
                return self._replace(leads=False)
            case _:
                return self


class Backdrop(NamedTuple):
    """What is behind a row."""

    lifelines: tuple[Lifeline, ...]
    cuts: frozenset[tuple[int, int]]
    sides: Sides
    """The sides of a partition; empty if the network is connected."""

    @staticmethod
    def of(frame: Frame) -> Backdrop:
        """The backdrop of the rows that follow a frame."""
        lifelines = []
        for member in frame.members:
            lifeline = Lifeline(member.id, member.name, "running", member.role == "leader")
            if not member.up:
                lifeline = lifeline._replace(process="down")
            elif member.paused:
                lifeline = lifeline._replace(process="paused")
            lifelines.append(lifeline)
        cuts = [(link.a, link.b) for link in frame.links if not link.a_to_b]
        cuts += [(link.b, link.a) for link in frame.links if not link.b_to_a]
        return Backdrop(tuple(lifelines), frozenset(cuts), frame.groups)

    def including(self, frame: Frame) -> Backdrop:
        """Add the members that only a later frame has, as not running yet."""
        known = {lifeline.member for lifeline in self.lifelines}
        added = (
            Lifeline(member.id, member.name, "down", leads=False)
            for member in frame.members
            if member.id not in known
        )
        return self._replace(lifelines=(*self.lifelines, *added))

    def after(self, change: Change | NetworkChange) -> Backdrop:
        """The backdrop from a change on."""
        if isinstance(change, Change):
            return self._replace(lifelines=tuple(line.after(change) for line in self.lifelines))
        cuts = change.cuts
        ids = sorted(lifeline.member for lifeline in self.lifelines)
        links = links_between(ids, cuts)
        return self._replace(cuts=cuts, sides=connected_components(ids, links))

    @property
    def has_one_way_cut(self) -> bool:
        """Whether some link carries heartbeats, but not their replies, or the reverse."""
        return any((b, a) not in self.cuts for a, b in self.cuts)

    def side_of(self, party: Party) -> tuple[int, ...]:
        """The members on this one's side of the partition; none for a client."""
        return next((side for side in self.sides if party in side), ())

    def is_cut_off(self, member: int) -> bool:
        """Whether a member's side is outnumbered by, or as large as, the others together."""
        side = self.side_of(member)
        return bool(side) and 2 * len(side) <= sum(map(len, self.sides))

    def can_deliver(self, sender: Party, receiver: Party) -> bool:
        """Whether a link works, and its receiver is not down."""
        is_down = any(line.member == receiver and line.process == "down" for line in self.lifelines)
        return not is_down and (sender, receiver) not in self.cuts

    def name(self, member: int) -> str:
        """A member's name."""
        return next((line.name for line in self.lifelines if line.member == member), f"S{member}")

    def describe_network(self, order: Sequence[int] = ()) -> str:
        """`partition: S2 | S1 S3` in the lanes' order, `cut: S1→S3`, or "" if every link works."""
        links = " ".join(self.describe_cuts("→"))
        return ", ".join(filter(None, (self.describe_partition(order), links and f"cut: {links}")))

    def describe_partition(self, order: Sequence[int]) -> str:
        """`partition: S2 | S1 S3` in the lanes' order, or "" if there is none."""
        if not self.sides:
            return ""
        from_left = dict.fromkeys([*map(self.side_of, order), *self.sides])
        sides = (" ".join(map(self.name, side)) for side in from_left if side)
        return "partition: " + " | ".join(sides)

    def describe_cuts(self, one_way: str) -> Iterator[str]:
        """The cut links within a side. `one_way` joins the ends of one that works in reverse."""
        for a, b in sorted(self.cuts):
            if self.side_of(a) != self.side_of(b):
                continue
            if (b, a) not in self.cuts:
                yield f"{self.name(a)}{one_way}{self.name(b)}"
            elif a < b:
                yield f"{self.name(a)}–{self.name(b)}"
