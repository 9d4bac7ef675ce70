"""Commands for messages and links: `drop S1>S2`, `partition 1|23`, `delay S1>S2 50 80`."""

from __future__ import annotations

import re
from collections.abc import Callable

from learnetcd.errors import UserError
from learnetcd.simulator.decisions import (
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
from learnetcd.simulator.language import limits
from learnetcd.simulator.language.form import LINK, NUMBER, Form, Plan, Reader
from learnetcd.simulator.network import Packet, parse_cut
from learnetcd.simulator.words import NAMES, kind_named, message_kind, message_name
from learnetcd.simulator.world import World

KIND = rf"(?: (?P<kind>{'|'.join(dict.fromkeys([*NAMES.values(), *NAMES]))}))?"


def _of_oldest(make: Callable[[int, int, int, int], Decision], held: bool = False) -> Reader:
    """A decision about the oldest message on a link, of the given kind if there is one."""

    def read(found: re.Match[str]) -> Plan:
        link, kind = (int(found["sender"]), int(found["receiver"])), kind_named(found["kind"] or "")
        return lambda world: [make(*_oldest(world, link, kind, held).key)]

    return read


def _oldest(world: World, link: tuple[int, int], kind: str, held: bool) -> Packet:
    """The oldest message on a link, of the given kind if there is one."""
    on_link = [p for p in world.packets() if p.link == link]
    fitting = [p for p in on_link if kind in ("", message_kind(p.message)) and p.held == held]
    if not fitting:
        names = ", ".join(message_name(p.message) for p in on_link)
        others = f" In flight there: {names}." if names else ""
        what = f"{'held ' if held else ''}{NAMES.get(kind, 'message')}"
        raise UserError(f"No {what} is in flight on S{link[0]}>S{link[1]}.{others}")
    return min(fitting, key=lambda p: (p.number, p.copy))


def _drop_all(found: re.Match[str]) -> Plan:
    """Lose all messages on a link."""
    link = int(found["sender"]), int(found["receiver"])
    return lambda world: [Drop(*p.key) for p in world.packets() if p.link == link]


def _lose_next(found: re.Match[str]) -> Plan:
    """Lose the next messages of a kind."""
    sender, receiver = int(found["sender"] or 0), int(found["receiver"] or 0)
    kind = kind_named(found["kind"] or "message").replace(" ", "-")
    count = limits.MESSAGES.read(found["number"])
    return lambda world: [LoseNext(sender, receiver, count, kind)]


def _cut(found: re.Match[str]) -> Plan:
    return lambda world: [Cut(parse_cut(found["links"], world.member_ids))]


def _delay(found: re.Match[str]) -> Plan:
    low = limits.DELAY.read(found["low"])
    high = limits.DELAY.read(found["high"] or low)
    return lambda world: [Delay(int(found["sender"]), int(found["receiver"]), low, high)]


def _weather(found: re.Match[str]) -> Plan:
    loss, duplicates, overtaking = map(limits.SHARE.read, found.groups())
    return lambda world: [SetWeather(loss, duplicates, overtaking)]


FORMS: tuple[Form, ...] = (
    Form("partition 1|23", "split the network into groups: here, S1 apart from S2 and S3",
         r"partition (?P<links>[1-7|> ]+)", _cut),
    Form("cut 1>3 3>1", "cut one-way links (also accepts groups: cut 1|23)",
         r"cut (?P<links>[1-7|> ]+)", _cut),
    Form("heal", "restore all links", "heal", lambda found: lambda world: [Heal()]),
    Form("deliver S1>S2 AppendEntries", "deliver a link's oldest message (the type is optional)",
         rf"deliver {LINK}{KIND}", _of_oldest(Deliver)),
    Form("drop S1>S2 AppendEntries", "lose that message", rf"drop {LINK}{KIND}", _of_oldest(Drop)),
    Form("drop all S1>S2", "lose all messages in flight on a link", rf"drop all {LINK}", _drop_all),
    Form("lose next 3 vote", "lose future messages (on one link: lose next 2 heartbeat S1>S2)",
         rf"lose next {NUMBER}{KIND}s?(?: {LINK})?", _lose_next),
    Form("hold S1>S2 AppendEntries", "keep a message in flight until it is released",
         rf"hold {LINK}{KIND}", _of_oldest(Hold)),
    Form("release S1>S2 AppendEntries", "release a held message", rf"release {LINK}{KIND}",
         _of_oldest(Release, held=True)),
    Form("duplicate S1>S2 AppendEntries", "duplicate a message", rf"duplicate {LINK}{KIND}",
         _of_oldest(Duplicate)),
    Form("delay S1>S2 50 80", "set the latency of a link to between 50 and 80 ms",
         rf"delay {LINK} (?P<low>\d+)(?: (?P<high>\d+))?", _delay),
    Form("weather 100 0 50", "lose 100, duplicate 0 and reorder 50 of every 1,000 messages",
         r"weather (\d+) (\d+) (\d+)", _weather),
)  # fmt: skip
