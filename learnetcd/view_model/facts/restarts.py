"""What a restart shows: which member it is, and what that member has to learn again."""

from learnetcd.view_model.model import Beat, Member

SAVED_COMMIT = "This run follows the Raft paper. etcd saves a recent commit index in its WAL."


def tiny_remark_on(beat: Beat) -> str:
    """The line below a caption of the tiny edition, which has neither a database nor leases."""
    member = restarted_member(beat) if beat.kind == "restart" else None
    return SAVED_COMMIT if member and member.last_index > member.commit_index else ""


def restarted_member(beat: Beat) -> Member | None:
    """The member that was down before a beat, and is up after it."""
    down = {member.id for member in beat.before.members if not member.up}
    return next((one for one in beat.after.members if one.up and one.id in down), None)
