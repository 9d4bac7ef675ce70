"""All the layers and the v3 API, in one member."""

from ..v3 import member, order
from . import backup, keys


class Member(backup.Member, order.Member, member.Member, keys.Member):
    """Each class handles its own inputs and commands, and passes the others on to the next.

        backup -> gossip -> membership -> order -> v3 -> keys -> commands -> the core

    The order matters: v3 must not count an answer from a removed member, or from another cluster.
    """

    has_v3 = True
