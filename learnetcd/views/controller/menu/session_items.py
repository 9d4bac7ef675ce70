"""All items of a session's menu."""

from collections.abc import Iterator

from learnetcd.stepping.session.real.read_only import ReadOnlySession
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.world_queries import remaining_ids
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.menu import cluster, members, network, shortcuts
from learnetcd.views.controller.menu.item import Group, MenuItem

FILTERS = {
    "members": (Group.MEMBERSHIP,),
    "disk_faults": (Group.DISK,),
    "more": (Group.MEMBER, Group.NETWORK, Group.DISK, Group.TIMING),
}
"""The groups that `M`, `f` and `Z` show, by the action of each key."""


def menu_items(controller: Controller) -> list[MenuItem]:
    """The items that suit the run, for all members and by group. Some may have an obstacle."""
    session = controller.session
    items = list(shortcuts.key_items(controller))
    if isinstance(session, Session):
        with session.lock:
            items = [*_command_items(session, controller.last_key), *items]
    elif isinstance(session, ReadOnlySession):
        items += [*_value_items(session), *_gate_items(session)]
    groups = list(Group)
    return sorted(items, key=lambda item: groups.index(item.group))


def _value_items(session: ReadOnlySession) -> Iterator[MenuItem]:
    """Only a server without a trace stream has its values hidden."""
    if not any(member.term and not member.reports_log for member in session.view().members):
        return
    if session.shows_values:
        yield MenuItem(Group.VIEWS, "values off", "hide values", "secrets passwords")
    else:
        text = "reveal values, which may be secret"
        yield MenuItem(Group.VIEWS, "values on", text, "show values secrets passwords hidden")


def _gate_items(session: ReadOnlySession) -> Iterator[MenuItem]:
    """Attached servers take no commands, other than to hold or open a gate."""
    held = session.held_gates()
    for member in session.view().members:
        if member.id in held:
            yield from members.gate_items(member.id, held[member.id], member.name)


def _command_items(session: Session, key: str) -> Iterator[MenuItem]:
    world = session.history.timeline.world
    for member in remaining_ids(world):
        yield from members.member_items(world, member)
        yield from network.link_items(world, member)
        yield from network.partition_items(world, member)
        yield from cluster.request_items(world, member, session.user_api, key)
    yield from members.power_items(world)
    yield from network.message_items(world)
    yield from network.slow_link_items(world)
    yield network.unreliable_network_item(world)
    yield from cluster.leader_items(world)
    yield cluster.TWO_CHANGES_ITEM
    yield cluster.QUOTA_ITEM
    yield from cluster.setting_items(world, session.rules())
