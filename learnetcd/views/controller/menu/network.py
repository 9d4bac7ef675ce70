"""The menu's items for messages and links."""

from collections.abc import Iterator
from functools import partial

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.formatting import (
    message_kind,
    message_name,
    message_noun,
    message_text,
)
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.marks import slow_links
from learnetcd.views.controller.menu.item import Group, MenuItem
from learnetcd.views.controller.menu.members import member_phrase

PLAIN_KINDS = ("vote request", "vote", "pre-vote request", "pre-vote", "append reply", "snapshot")
"""A command names these messages by their kind, and any other by its type."""

REORDER = "order reorder reverse swap different opposite overtake second last"


def message_items(world: World) -> Iterator[MenuItem]:
    """The items for the oldest message of each kind on each link, which a command can name."""
    oldest: dict[tuple[object, ...], Packet] = {}
    for packet in sorted(world.packets(), key=lambda packet: packet.key):
        oldest.setdefault((packet.link, message_kind(packet.message), packet.held), packet)
    kinds = set()
    for packet in sorted(oldest.values(), key=lambda packet: (packet.arrives_at, packet.order)):
        kind = message_kind(packet.message)
        yield from _packet_items(world, packet, overtakes=kind in kinds)
        kinds.add(kind)


def _packet_items(world: World, packet: Packet, *, overtakes: bool) -> Iterator[MenuItem]:
    sender, receiver = map(member_name, packet.link)
    kind = message_kind(packet.message)
    name = message_name(packet.message)
    argument = f"{sender}>{receiver} {kind if kind in PLAIN_KINDS else name}"
    message = f"the {message_noun(packet.message)} from {sender} to {receiver}"

    def item(verb: str, text: str, keywords: str) -> MenuItem:
        return MenuItem(
            Group.MESSAGES,
            f"{verb} {argument}",
            text,
            f"{keywords} message {name}",
            detail=message_text(packet.message),
            is_listed=verb in ("deliver", "release"),
        )

    if packet.held:
        yield item("release", f"release {message}", "delayed held")
        return
    if world_queries.will_arrive(world, packet) and not world.paused(packet.receiver):
        if overtakes:
            yield item("deliver", f"deliver {message} first", REORDER)
        else:
            yield item("deliver", f"deliver {message}", "")
    yield item("drop", f"drop {message}", "lose discard")
    yield item("hold", f"delay {message}", "hold")
    if not packet.copy:
        yield item("duplicate", f"duplicate {message}", "copy twice")


def link_items(world: World, member: int) -> Iterator[MenuItem]:
    """Isolate a member, or change its link to one peer."""
    name = member_name(member)
    who = member_phrase(world, member)
    item = partial(MenuItem, Group.NETWORK, member=member)
    peers = [peer for peer in world_queries.remaining_ids(world) if peer != member]
    if any((member, peer) not in world.cuts for peer in peers):
        keywords = "partition cut off disconnect unplug network"
        yield item(f"isolate {name}", f"isolate {who}", keywords)
    for peer in peers:
        other = member_name(peer)
        link = f"the link between {name} and {other}"
        if world.cuts & {(member, peer), (peer, member)}:
            yield item(f"connect {name} {other}", f"reconnect {link}", "connect heal")
        else:
            yield item(f"disconnect {name} {other}", f"cut {link}", "disconnect break")
        if (member, peer) not in world.cuts:
            one_way = f"{name}>{other}"
            link = f"the link from {name} to {other}"
            yield item(
                f"disconnect {one_way}",
                f"cut {link}, one way",
                "way asymmetric direction partition",
                is_listed=False,
            )
            yield item(f"delay {one_way} 50 80", f"slow down {link}", "delay latency network")


def partition_items(world: World, member: int) -> Iterator[MenuItem]:
    """Cut off a member together with one peer. With three members, that would isolate the third."""
    members = world_queries.remaining_ids(world)
    if len(members) < 4 or max(members) > 9:  # a partition names each member by one digit
        return
    for peer in members:
        if peer == member:
            continue
        others = "".join(str(other) for other in members if other not in (member, peer))
        text = f"separate {member_phrase(world, member)} and {member_name(peer)} from the others"
        command = f"partition {member}{peer}|{others}"
        yield MenuItem(Group.NETWORK, command, text, "partition two minority", member=member)


def slow_link_items(world: World) -> Iterator[MenuItem]:
    """Give each link that has been slowed down its latency back."""
    for link, (low, high) in slow_links(world).items():
        sender, receiver = map(member_name, link)
        text = f"restore the speed of the link from {sender} to {receiver}"
        command = f"delay {sender}>{receiver} {low} {high}"
        yield MenuItem(Group.NETWORK, command, text, "fix repair normal latency network")


def unreliable_network_item(world: World) -> MenuItem:
    """Start or stop losing messages at random."""
    if any(world.network.fault_rates):
        return MenuItem(Group.NETWORK, "weather 0 0 0", "make the network reliable", "heal loss")
    return MenuItem(
        Group.NETWORK,
        "weather 100 0 50",
        "make the network unreliable",
        "flaky lossy random message loss",
        detail="Of every 1,000 messages, it loses 100, duplicates 0 and reorders 50.",
    )
