"""Whose election timers are known, and whose run down."""

from learnetcd.view_model.model import Frame, Member


def has_timers(frame: Frame) -> bool:
    """Attached servers do not report theirs."""
    followers = [member for member in frame.members if member.status.startswith("follower")]
    return all(member.timer is not None for member in followers) and any(
        member.reports_log for member in frame.members
    )


def unled_members(frame: Frame) -> list[Member]:
    """Those whose timers run, and that no leader's heartbeats can reach."""
    leaders = [member for member in frame.members if member.status == "leader"]
    return [
        member
        for member in frame.members
        if member.timer is not None
        and member.status in ("follower", "candidate", "pre-vote")
        and not any(_can_reset(leader, member, frame) for leader in leaders)
    ]


def _can_reset(leader: Member, member: Member, frame: Frame) -> bool:
    return leader.term >= member.term and frame.is_linked(leader.id, member.id)
