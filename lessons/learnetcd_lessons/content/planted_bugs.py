"""The bugs of chapters 17 and 20, which are planted in a copy of the learner's etcd."""

from dataclasses import dataclass

from learnetcd.errors import UserError
from learnetcd_lessons.content import definitions
from learnetcd_lessons.content.chapter.programs import BUGGY_FOLDER
from learnetcd_lessons.content.splice import splice

SEED = "<seed>"
"""In a command: the first seed that finds the bug, which depends on the learner's methods."""
_CHECK = f"learnetcd check tiny {BUGGY_FOLDER}"


@dataclass(frozen=True, slots=True)
class PlantedBug:
    """One edit, and the command that exposes it."""

    module: str
    old: str
    new: str
    command: str
    method: str = ""
    """If the learner writes the edited method: its name. Ours then replaces theirs in the copy."""

    @property
    def file(self) -> str:
        """The module's path in the copy."""
        return f"{self.module}.py"

    def planted_in(self, text: str) -> str:
        """Return the text of its module with the bug in it."""
        if self.method:
            class_name, function = self.method.split(".")
            ours = definitions.source_text(self.module, self.method)
            text = splice(text, class_name, function, ours).text
        if self.old not in text:
            raise UserError(
                f"This bug replaces `{self.old}`, which your {self.file} no longer has. "
                "Undo that edit, or plant the bug in a new lessons folder."
            )
        before, _, after = text.partition(self.old)
        margin = before.rpartition("\n")[2]  # the learner's, which may consist of tabs
        new = self.new.replace("    ", "\t") if "\t" in margin else self.new
        return before + new.replace("\n", f"\n{margin}") + after


PLANTED_BUGS = {
    "no_fsync": PlantedBug(
        "wal", "os.fsync(file.fileno())", "pass", f"{_CHECK} --scenario first-write"
    ),
    "old_term": PlantedBug(
        "raft",
        " and self.log.term_at(index) == self.term:",
        ":",
        f"{_CHECK} --seed {SEED}",
        method="Raft.advance_commit",
    ),
    "local_read": PlantedBug(
        "member",
        "request_id = ",
        """\
is_leader = self.raft.role == "leader"
is_caught_up = self.raft.log.term_at(self.applied_index) == self.raft.term
if request.method == "GET" and is_leader and is_caught_up:
    return self.store.apply(request)
request_id = """,
        f"{_CHECK} --scenario deposed-leader",
    ),
    "create_revision": PlantedBug(
        "v3/store", "(old.version + 1, old.create_revision)", "(old.version + 1, revision)", _CHECK
    ),
    # The simulator refuses connections, so it finds this one, but not the next.
    "refused_connection": PlantedBug("server", "suppress(OSError, ", "suppress(", _CHECK),
    "broken_connection": PlantedBug(
        "server",
        "suppress(OSError, trio.BrokenResourceError, trio.TooSlowError, h11.ProtocolError)",
        "suppress(OSError, trio.TooSlowError)",
        f"python -m {BUGGY_FOLDER} --v3",
    ),
    "blind_txn": PlantedBug(
        "v3/store",
        "all(self.holds(compare) for compare in request.compares)",
        "True",
        f"learnetcd kubernetes --tiny {BUGGY_FOLDER}",
        method="Store.txn",
    ),
}
