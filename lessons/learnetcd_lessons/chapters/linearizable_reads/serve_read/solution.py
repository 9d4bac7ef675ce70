"""The ReadIndex check."""

from learnetcd.student_code import ReadingLeader


def serve_read(leader: ReadingLeader) -> bool:
    """Serve the read if the commit index is current and a majority still follows the leader."""
    confirmed = {*leader.answered} & {*leader.voters}
    knows_the_commits = leader.commit_term == leader.current_term
    return knows_the_commits and len(confirmed) > len(leader.voters) // 2
