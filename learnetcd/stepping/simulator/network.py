"""The simulated network: messages in flight between members, and the faults that affect them.

    S1 ==[3]==[4]=====> S2        each link is one-way and preserves order, like a TCP connection
    S1 ==[9]=X          S3        the link is cut: 9 will be dropped when it is due to arrive
    S2 ======(7)======> S1        7 is held: later messages overtake it

Messages are numbered per link, starting at 1. When a message is sent, random draws determine its
latency and whether it is dropped, duplicated or reordered. The rates of these faults are called the
*weather*. Each draw depends only on (seed, link, number), so removing a message does not change the
draws for the others.

A message on a cut link is dropped only when it is due to arrive, so it still gets through if the
partition heals in time. A duplicate is named after its original instead of taking a new number:
`17.1` is the first copy of message 17.

A lost snapshot is reported to its sender (etcd's `ReportSnapshot`). A leader pauses replication to
a follower while a snapshot is in flight, so without the report it would wait forever.

Left out: bandwidth, and connections that break and reconnect.
"""

from collections.abc import Callable
from dataclasses import replace
from heapq import heapify, heappop, heappush

from learnetcd.etcd.raft.messages import InstallSnapshot, Message
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.stepping.simulator.decisions import Link, LoseNext
from learnetcd.stepping.simulator.formatting import message_kind
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.util.fast_dataclass import fast_dataclass

PacketKey = tuple[int, int, int, int]
"""(sender, receiver, number, copy), which is how decisions identify a packet."""

# The first random stream for each kind of draw. Members use streams 1 to 7 for their own draws.
LINKS = 100
LOSS = 200
DUPLICATION = 300
OVERTAKING = 400
UNSENT = 900


@fast_dataclass(slots=True)  # not frozen: that would slow down each message
class Packet:
    """A message in flight."""

    sender: int
    receiver: int
    number: int
    copy: int
    message: Message
    sent_at: int
    sent_in: int
    """The step that sent the packet, and therefore the cause of its arrival."""
    arrives_at: int
    order: int
    """The position in sending order, which breaks ties between simultaneous arrivals."""
    held: bool = False
    """Whether the user has held it."""
    lost: bool = False
    """Whether random packet loss will drop it."""
    doubled: bool = False
    """Whether random duplication will copy it."""
    copies: int = 0
    """The number of duplicates made so far."""

    @property
    def key(self) -> PacketKey:
        """The key that identifies this packet in decisions."""
        return (self.sender, self.receiver, self.number, self.copy)

    @property
    def link(self) -> Link:
        """The link that carries this packet."""
        return (self.sender, self.receiver)


@fast_dataclass(frozen=True, slots=True)
class SnapshotReport:
    """The transport's report on whether a snapshot was delivered."""

    member: int
    """The snapshot's sender, which receives the report."""
    peer: int
    delivered: bool
    at: int
    sent_in: int


class Network:
    """All messages in flight, the cut links, and the random fault rates."""

    NOT_STATE = ("_arrivals", "_parked")
    """These attributes only index the packets and can be rebuilt from them."""

    __slots__ = (
        "_arrivals",
        "_default_delay",
        "_delays",
        "_last_arrival",
        "_numbers",
        "_order",
        "_parked",
        "_seed",
        "cuts",
        "fault_rates",
        "loss_rules",
        "mismatches",
        "packets",
        "reports",
    )

    def __init__(self, setup: Setup) -> None:
        self.packets: dict[PacketKey, Packet] = {}
        self.cuts: frozenset[Link] = frozenset()
        self.mismatches: frozenset[Link] = frozenset()
        """The links between members of different clusters."""
        self.fault_rates = setup.weather
        self.loss_rules: tuple[LoseNext, ...] = ()
        """Rules for dropping messages that have not been sent yet."""
        self.reports: tuple[SnapshotReport, ...] = ()
        self._seed = setup.seed
        self._default_delay = setup.network_ms
        self._delays = {(a, b): (low, high) for a, b, low, high in setup.link_ms}
        # A heap of (arrives_at, order, key). Entries for removed or held packets are discarded
        # lazily, when they reach the top.
        self._arrivals: list[tuple[int, int, PacketKey]] = []
        self._parked: dict[int, list[tuple[int, int, PacketKey]]] = {}  # for paused receivers
        self._numbers: dict[Link, int] = {}
        self._last_arrival: dict[Link, int] = {}
        self._order = 0

    # -- sending ------------------------------------------------------------------------------

    def send(self, message: Message, now: int, step: int) -> None:
        """Send a message, drawing its latency and any faults."""
        link = (message.sender, message.receiver)
        number = self._numbers.get(link, 0) + 1
        self._numbers[link] = number
        arrives_at = now + self._random_latency_ms(link, number)
        lost = will_duplicate = late = False
        if self.fault_rates != (0, 0, 0):
            lost, will_duplicate, late = self._draw_faults(link, number)
        if late:
            # Delay it, so that messages sent in the meantime can overtake it.
            arrives_at += 3 * (arrives_at - now) + 1
        else:
            arrives_at = max(arrives_at, self._last_arrival.get(link, 0))
            self._last_arrival[link] = arrives_at
        if self.loss_rules and self._consume_loss_rule(message):
            lost = True
        packet = Packet(
            message.sender,
            message.receiver,
            number,
            copy=0,
            message=message,
            sent_at=now,
            sent_in=step,
            arrives_at=arrives_at,
            order=0,  # assigned by `_enqueue`
            lost=lost,
            doubled=will_duplicate,
        )
        self._enqueue(packet)

    def lose_unsent(self, sender: int, now: int, seed: int) -> None:
        """Lose the last few messages of this instant, which a crash may catch in their buffers."""
        sent = (packet for packet in self.packets.values() if packet.sender == sender)
        latest = sorted((packet for packet in sent if packet.sent_at == now), key=lambda p: p.order)
        surviving = draw(seed, UNSENT + sender, now, len(latest) + 1)
        for packet in latest[surviving:]:
            self.packets[packet.key] = replace(packet, lost=True)

    def lose_next(self, rule: LoseNext) -> None:
        """Arrange for the next messages of a given kind to be dropped."""
        self.loss_rules += (rule,)

    def _consume_loss_rule(self, message: Message) -> bool:
        """Count the message against the first matching `LoseNext`. Return whether one matched."""
        kind = message_kind(message).replace(" ", "-")
        for rule in self.loss_rules:
            if (
                rule.sender in (0, message.sender)
                and rule.receiver in (0, message.receiver)
                and rule.kind in ("message", kind)
            ):
                rest = (replace(rule, count=rule.count - 1),) if rule.count > 1 else ()
                others = tuple(other for other in self.loss_rules if other is not rule)
                self.loss_rules = rest + others
                return True
        return False

    def _random_latency_ms(self, link: Link, number: int) -> int:
        low, high = self.delay(link)
        if low == high:
            return low
        return low + self._draw_random_number(LINKS, link, number, high - low + 1)

    def _draw_faults(self, link: Link, number: int) -> tuple[bool, bool, bool]:
        loss, duplication, overtaking = self.fault_rates
        lost = will_duplicate = late = False
        if loss > 0:
            lost = self._draw_random_number(LOSS, link, number, 1000) < loss
        if duplication > 0:
            will_duplicate = self._draw_random_number(DUPLICATION, link, number, 1000) < duplication
        if overtaking > 0:
            late = self._draw_random_number(OVERTAKING, link, number, 1000) < overtaking
        return lost, will_duplicate, late

    def _draw_random_number(self, kind: int, link: Link, number: int, below: int) -> int:
        sender, receiver = link
        stream = kind + 8 * sender + receiver  # IDs are below 8, so each link has its own
        return draw(self._seed, stream, number, below)

    def _enqueue(self, packet: Packet) -> None:
        self._order += 1
        packet.order = self._order
        self.packets[packet.key] = packet
        heappush(self._arrivals, (packet.arrives_at, packet.order, packet.key))

    # -- arriving -----------------------------------------------------------------------------

    def earliest(self, paused: Callable[[int], bool]) -> Packet | None:
        """Find the packet that arrives next at a member that is not paused.

        Earlier arrivals at paused members are set aside until `resume_delivery`.
        """
        arrivals = self._arrivals
        while arrivals:
            _, order, key = arrivals[0]
            packet = self.packets.get(key)
            if packet is None or packet.held or order != packet.order:
                heappop(arrivals)
            elif paused(packet.receiver):
                self._parked.setdefault(packet.receiver, []).append(heappop(arrivals))
            else:
                return packet
        return None

    def resume_delivery(self, receiver: int) -> None:
        """Resume delivery to a member that was paused."""
        self._arrivals += self._parked.pop(receiver, [])
        heapify(self._arrivals)

    def remove(self, key: PacketKey) -> Packet:
        """Remove a packet from its link, because it was delivered or dropped."""
        return self.packets.pop(key)

    def report(self, packet: Packet, delivered: bool, now: int, step: int) -> None:
        """Schedule a snapshot report for the sender, delayed by the return link's latency."""
        if isinstance(packet.message, InstallSnapshot) and packet.copy == 0:
            sender, receiver = packet.link
            at = now + self._random_latency_ms((receiver, sender), packet.number)
            self.reports += (SnapshotReport(sender, receiver, delivered, at, step),)

    def find_report(self, member: int, peer: int) -> SnapshotReport | None:
        """Find the oldest report for a member about a peer."""
        for report in self.reports:
            if report.member == member and report.peer == peer:
                return report
        return None

    def remove_report(self, report: SnapshotReport) -> None:
        """Remove a report that its member has received."""
        self.reports = tuple(other for other in self.reports if other is not report)

    def discard_reports(self, member: int) -> None:
        """Discard a crashed member's reports, because its transport crashed with it."""
        self.reports = tuple(report for report in self.reports if report.member != member)

    # -- faults -------------------------------------------------------------------------------

    def blocked(self, packet: Packet) -> bool:
        """Whether the packet's link is cut, or leads to another cluster."""
        return packet.link in self.cuts or packet.link in self.mismatches

    def hold(self, key: PacketKey) -> None:
        """Hold a packet in flight until it is released."""
        self.packets[key] = replace(self.packets[key], held=True)

    def release(self, key: PacketKey, now: int) -> None:
        """Release a held packet. If its arrival time has passed, it is due immediately."""
        packet = self.packets[key]
        self._enqueue(replace(packet, held=False, arrives_at=max(packet.arrives_at, now)))

    def duplicate(self, key: PacketKey, now: int, step: int) -> None:
        """Duplicate an original packet. The copy draws its own latency."""
        original = self.packets[key]
        copy = original.copies + 1
        self.packets[key] = replace(original, doubled=False, copies=copy)
        draw_number = original.number << 8 | copy  # differs for the original and for each copy
        travel_ms = self._random_latency_ms(original.link, draw_number)
        self._enqueue(
            replace(
                original,
                copy=copy,
                held=False,
                doubled=False,
                sent_in=step,
                arrives_at=now + travel_ms,
            )
        )

    def set_delay(self, link: Link, low: int, high: int) -> None:
        """Make a link faster or slower for new messages."""
        self._delays = {**self._delays, link: (low, high)}  # forks share the old one

    def has_own_delay(self, link: Link) -> bool:
        """Whether a link's latency was set, rather than being the network's."""
        return link in self._delays

    def delay(self, link: Link) -> tuple[int, int]:
        """The minimum and maximum latency of a link."""
        return self._delays.get(link, self._default_delay)

    def fork(self) -> Network:
        """Return a copy that shares the packets."""
        copy = Network.__new__(Network)
        copy.packets = self.packets.copy()
        copy.cuts = self.cuts
        copy.fault_rates = self.fault_rates
        copy.reports = self.reports
        copy.loss_rules = self.loss_rules
        copy.mismatches = self.mismatches
        copy._seed = self._seed
        copy._default_delay = self._default_delay
        copy._order = self._order
        copy._delays = self._delays
        copy._arrivals = self._arrivals.copy()
        copy._parked = {receiver: parked.copy() for receiver, parked in self._parked.items()}
        copy._numbers = self._numbers.copy()
        copy._last_arrival = self._last_arrival.copy()
        return copy


def packet_name(key: PacketKey) -> str:
    """Format a packet key as decisions do: `S1>S2 17`, or `S1>S2 17.1` for a duplicate."""
    sender, receiver, number, copy = key
    name = f"S{sender}>S{receiver} {number}"
    return f"{name}.{copy}" if copy else name
