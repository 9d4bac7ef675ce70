"""The edits that a chapter's `{editor}` suggests. Each breaks the tiny edition's `raft.py`."""

from typing import NamedTuple


class Edit(NamedTuple):
    """A suggested edit. `old` occurs once in the file, and so does `new` after the edit."""

    title: str
    function: str
    old: str
    new: str


EDITS = (
    Edit(
        "Vote for any log",
        "handle_vote_request",
        "up_to_date = (request.last_term, request.last_index) >= (last.term, last.index)",
        "up_to_date = True",
    ),
    Edit(
        "Vote twice in a term",
        "handle_vote_request",
        'can_vote = self.voted_for in ("", candidate)',
        "can_vote = True",
    ),
    Edit(
        "Don't save the vote",
        "handle_vote_request",
        "self.save(HardState(self.term, voted_for=candidate))",
        "self.voted_for = candidate",
    ),
    Edit(
        "Commit entries of earlier terms",
        "advance_commit",
        "and self.log.term_at(index) == self.term:",
        "and True:  # an entry of any term",
    ),
    Edit("Lead without a majority", "count_vote", "if len(self.votes) >= self.quorum:", "if True:"),
    Edit(
        "Use a fixed election timeout",
        "reset_election_timer",
        "timeout = self.random.randrange(ELECTION_TICKS, 2 * ELECTION_TICKS)",
        "timeout = ELECTION_TICKS",
    ),
)


def edits_list() -> str:
    """The suggested edits in Markdown."""
    return "\n".join(
        f"- **{edit.title}.** In `{edit.function}`, replace `{edit.old}` with `{edit.new}`."
        for edit in EDITS
    )
