"""The menu: every action that is possible now, in plain words.

    promote the learner S4 to a voter             promote S4
    deliver the vote from S3 to S2                deliver S3>S2 vote
    undo the last action                          z

An item stands for a command or a key, so the menu can do nothing that a user could not type.

Modules, in reading order: `item`, `members`, `network`, `cluster`, `obstacles`, `shortcuts`,
`attached`, `search`.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.world_queries import remaining_ids
from learnetcd.views.controller.menu import attached, cluster, members, network, shortcuts
from learnetcd.views.controller.menu.item import Group, MenuItem

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller

FILTERS = {
    "members": (Group.MEMBERSHIP,),
    "disk_faults": (Group.DISK,),
    "more": (Group.MEMBER, Group.NETWORK, Group.DISK, Group.TIMING),
}
"""The groups that `M`, `f` and `Z` show, by the action of each key."""


def menu_items(controller: Controller) -> list[MenuItem]:
    """The items for all members, by group."""
    session = controller.session
    items = list(shortcuts.key_items(controller))
    if isinstance(session, Session):
        with session.lock:
            items = [*_command_items(session, controller.last_key), *items]
    else:
        items = attached.possible_items(session, items)
    if session.is_live:
        items = [item for item in items if not item.needs_simulation]
    groups = list(Group)
    return sorted(items, key=lambda item: groups.index(item.group))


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
