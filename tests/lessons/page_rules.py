"""Ways to break each rule of "Raft on one page", as edits to the tiny edition."""

from learnetcd.checks.tiny.editions import BUGS
from tests.checks.raft_lab.mistakes import CHECK, COMMIT, CONFLICT, MISTAKES, OLD_TERM

HASTE = BUGS["respond-before-fsync"]
SAVE = "await self.save_records()"
REPLY = "AppendEntriesReply(True, index)"
RELOAD = "in saved:\n            self.load(record)"


def from_lab(*names):
    return {name: ("raft.py", MISTAKES[name].edits) for name in names}


def in_raft(old, new):
    return "raft.py", {old: new}


BREACHES = {
    "On seeing a higher term": {
        "ignores a higher term": in_raft("if message.term > self.term:", "if False:"),
        "accepts lower terms": in_raft(OLD_TERM, "if False:"),
        **from_lab(
            "keeps its vote in a new term",
            "adopts a term without stepping down",
            "follows a leader of an earlier term",
            "counts a vote of an earlier term",
            "counts an acknowledgment of an earlier term",
        ),
    },
    "A quorum is": {
        "wins with a minority": in_raft("votes) >= self.quorum", "votes) >= self.quorum - 1"),
        **from_lab("commits with one replica too few", "takes half for a majority"),
    },
    "Vote for at most one": from_lab("votes twice in a term", "does not record its own vote"),
    "Vote only for": from_lab(
        "votes for any log", "votes for the longer log", "compares only the last terms"
    ),
    "Accept a request": {
        "accepts any heartbeat": in_raft(CHECK, CHECK.replace("elif", "elif request.entries and")),
        **from_lab("checks the previous index but not its term"),
    },
    "Remove an entry": {
        "overwrites without a conflict": in_raft(CONFLICT, "if True:"),
        **from_lab(
            "truncates its log on every request",
            "never replaces an entry",
            "keeps the entries after a conflict",
        ),
    },
    "On success": {
        "acknowledges its whole log": in_raft(REPLY, REPLY.replace("index", "self.log.last.index"))
    },
    "As the leader, count": from_lab("commits an earlier term by counting"),
    "On accepting": {
        "commits its whole log": in_raft(COMMIT, "min(request.commit_index, self.log.last.index)"),
        "takes back a commit": in_raft(f"max(self.commit_index, {COMMIT})", COMMIT),
        **from_lab("copies the leader's commit index"),
    },
    "At a restart": {
        "reloads no vote": in_raft(RELOAD, f'{RELOAD}; self.voted_for = ""'),
        **from_lab("ignores the saved records"),
    },
    "Sync your term": {
        "sends before it syncs": (HASTE.file, {HASTE.old: HASTE.new}),
        **from_lab(
            "does not save a term that it learns",
            "does not save a granted vote",
            "does not save its own vote",
            "does not save a follower's entries",
        ),
    },
    "As the leader, rely": {
        "applies before it syncs": ("member.py", {SAVE: f"self.apply_committed(); {SAVE}"}),
        "does not sync as the leader": (
            "member.py",
            {SAVE: f'if self.raft.role != "leader": {SAVE}'},
        ),
        **from_lab("does not save the leader's entries"),
    },
}
"""By the rule's first words: each mistake's name, with its file and edits."""
