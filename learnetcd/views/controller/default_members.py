"""Which member a key acts on if none is selected, in either edition."""

from collections.abc import Iterable

from learnetcd.view_model.model import Member


def default_member(members: tuple[Member, ...]) -> int:
    """The latest leader, or else preferably a running member of the cluster."""

    def rank(member: Member) -> tuple[bool, bool, bool, int]:
        return member.role == "leader", member.up, not member.membership, member.term

    return max(members, key=rank).id


def member_to_restart(down: list[int], selected: int, crashes: Iterable[int]) -> int:
    """The selected member, or else the last to crash, since a user expects a restart to undo that.

    `crashes` yields the members that have crashed, latest first.
    """
    if selected in down:
        return selected
    if len(down) == 1:  # the footer asks at every step, and a run can be long
        return down[0]
    return next((member for member in crashes if member in down), down[0])


def isolating_groups(isolated: int, members: tuple[Member, ...]) -> str:
    """The partition that cuts one member off: `2|13`."""
    others = "".join(str(member.id) for member in members if member.id != isolated)
    return f"{isolated}|{others}"
