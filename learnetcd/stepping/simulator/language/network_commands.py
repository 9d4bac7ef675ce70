"""Commands for messages and links: `drop S1>S2`, `partition 1|23`, `delay S1>S2 50 80`."""

import re
from collections.abc import Callable

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.decisions import (
    Cut,
    Decision,
    Delay,
    Deliver,
    Drop,
    Duplicate,
    Heal,
    Hold,
    LoseNext,
    Release,
    SetWeather,
)
from learnetcd.stepping.simulator.formatting import (
    NAMES,
    kind_from_name,
    message_kind,
    message_name,
)
from learnetcd.stepping.simulator.language import limits
from learnetcd.stepping.simulator.language.form import LINK, NUMBER, CommandForm, Plan, Reader
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.world import World
from learnetcd.util.partitions import parse_cut

_KIND_SPELLINGS = dict.fromkeys([*NAMES.values(), *NAMES])  # in order, without duplicates
KIND = rf"(?: (?P<kind>{'|'.join(_KIND_SPELLINGS)}))?"
"""An optional kind of message, which may be given by its name, such as AppendEntries."""


def _packet_command_parser(
    make: Callable[[int, int, int, int], Decision], held: bool = False
) -> Reader:
    """Make the parser of a command that acts on one message. `make` takes its `Packet.key`."""

    def read(match: re.Match[str]) -> Plan:
        link = int(match["sender"]), int(match["receiver"])
        kind = kind_from_name(match["kind"] or "")
        return lambda world: [make(*_oldest_packet(world, link, kind, held).key)]

    return read


def _oldest_packet(world: World, link: tuple[int, int], kind: str, held: bool) -> Packet:
    """The oldest message on a link, of the given kind if there is one."""
    on_link = [packet for packet in world.packets() if packet.link == link]
    matching = [
        packet
        for packet in on_link
        if kind in ("", message_kind(packet.message)) and packet.held == held
    ]
    if not matching:
        names = ", ".join(message_name(packet.message) for packet in on_link)
        others = f" In flight there: {names}." if names else ""
        description = NAMES.get(kind, "message")
        if held:
            description = f"held {description}"
        sender, receiver = link
        raise UserError(f"No {description} is in flight on S{sender}>S{receiver}.{others}")
    return min(matching, key=lambda packet: (packet.number, packet.copy))


def _parse_drop_all(match: re.Match[str]) -> Plan:
    """Lose all messages on a link."""
    link = int(match["sender"]), int(match["receiver"])
    return lambda world: [Drop(*packet.key) for packet in world.packets() if packet.link == link]


def _parse_lose_next(match: re.Match[str]) -> Plan:
    """Lose the next messages of a kind. Without a link, both ends are 0, which means any member."""
    sender = int(match["sender"] or 0)
    receiver = int(match["receiver"] or 0)
    kind = kind_from_name(match["kind"] or "message").replace(" ", "-")
    count = limits.MESSAGES.parse(match["number"])
    return lambda world: [LoseNext(sender, receiver, count, kind)]


def _parse_partition(match: re.Match[str]) -> Plan:
    return lambda world: [Cut(parse_cut(match["links"], world.member_ids))]


def _parse_delay(match: re.Match[str]) -> Plan:
    low = limits.DELAY.parse(match["low"])
    high = limits.DELAY.parse(match["high"] or low)
    return lambda world: [Delay(int(match["sender"]), int(match["receiver"]), low, high)]


def _parse_network_faults(match: re.Match[str]) -> Plan:
    loss, duplicates, overtaking = map(limits.RATE_PER_THOUSAND.parse, match.groups())
    return lambda world: [SetWeather(loss, duplicates, overtaking)]


FORMS: tuple[CommandForm, ...] = (
    CommandForm("partition 1|23", "split the network into groups: here, S1 apart from S2 and S3",
         r"partition (?P<links>[1-7|> ]+)", _parse_partition),
    CommandForm("cut 1>3 3>1", "cut one-way links (also accepts groups: cut 1|23)",
         r"cut (?P<links>[1-7|> ]+)", _parse_partition),
    CommandForm("heal", "restore all links", "heal", lambda match: lambda world: [Heal()]),
    CommandForm("deliver S1>S2 AppendEntries",
         "deliver a link's oldest message (the type is optional)",
         rf"deliver {LINK}{KIND}", _packet_command_parser(Deliver)),
    CommandForm("drop S1>S2 AppendEntries", "lose that message", rf"drop {LINK}{KIND}",
         _packet_command_parser(Drop)),
    CommandForm("drop all S1>S2", "lose all messages in flight on a link", rf"drop all {LINK}",
         _parse_drop_all),
    CommandForm("lose next 3 vote",
         "lose future messages (on one link: lose next 2 heartbeat S1>S2)",
         rf"lose next {NUMBER}{KIND}s?(?: {LINK})?", _parse_lose_next),
    CommandForm("hold S1>S2 AppendEntries", "keep a message in flight until it is released",
         rf"hold {LINK}{KIND}", _packet_command_parser(Hold)),
    CommandForm("release S1>S2 AppendEntries", "release a held message", rf"release {LINK}{KIND}",
         _packet_command_parser(Release, held=True)),
    CommandForm("duplicate S1>S2 AppendEntries", "duplicate a message", rf"duplicate {LINK}{KIND}",
         _packet_command_parser(Duplicate)),
    CommandForm("delay S1>S2 50 80", "set the latency of a link to between 50 and 80 ms",
         rf"delay {LINK} (?P<low>\d+)(?: (?P<high>\d+))?", _parse_delay),
    CommandForm("weather 100 0 50", "lose 100, duplicate 0 and reorder 50 of every 1,000 messages",
         r"weather (\d+) (\d+) (\d+)", _parse_network_faults),
)  # fmt: skip
