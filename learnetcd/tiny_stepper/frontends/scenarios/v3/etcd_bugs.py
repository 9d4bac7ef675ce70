"""Bugs that etcd has shipped, each as an edit of the tiny edition that has the same symptom.

They come from the track record in etcd's `tests/robustness/README.md`. `check tiny --bug`, the
TUI's `F`, chapter 21 and a lecture's `bug:` line all read this table.
"""

from dataclasses import dataclass

from learnetcd.checks.tiny.editions import Bug
from learnetcd.tiny_stepper.simulator.loading.changes import Change
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.util.edits import code_lines


@dataclass(frozen=True)
class EtcdBug(Bug):
    """An edit, and the bug that it repeats. The texts are about etcd, so they fit any edit."""

    issue: int
    scenario: str
    """The one that shows the symptom."""
    symptom: str
    fixed_in: str
    difference: str = ""
    """How etcd's mechanism differed from the edit's, if it did."""

    @property
    def history(self) -> tuple[str, ...]:
        """Sentences on what etcd's users saw, and on which releases fixed it."""
        report = f"In etcd's issue {self.issue}, {self.symptom}."
        return tuple(filter(None, [report, self.difference, f"Fixed in {self.fixed_in}."]))


ETCD_BUGS = {
    "etcd-14370": EtcdBug(
        "member.py",
        old="await self.save_records()",
        new="self.apply_committed()\n                await self.save_records()",
        issue=14370,
        scenario="one-member",
        symptom="a cluster of one lost an acknowledged write in a crash",
        difference="etcd did not apply first, but applied and saved in parallel.",
        fixed_in="3.4.21 and 3.5.5",
    ),
    "etcd-15220": EtcdBug(
        "v3/watch.py",
        old='*self.poll(), Notice("events", -1, revision)',
        new='Notice("events", -1, revision)',
        issue=15220,
        scenario="watch-progress",
        symptom="a progress notification overtook the events before it",
        fixed_in="3.4.25 and 3.5.8",
    ),
    "etcd-15271": EtcdBug(
        "v3/watch.py",
        old="self.next_revision = max(since, self.store.revision + 1)",
        new="",
        issue=15271,
        scenario="silent-watcher",
        symptom="a watch went back in time, and repeated its events",
        difference="In etcd, the member also had to install a snapshot.",
        fixed_in="3.4.25 and 3.5.8",
    ),
    "etcd-17529": EtcdBug(
        "v3/watch.py",
        old="since < self.store.compact_revision",
        new="False",
        issue=17529,
        scenario="compacted-watcher",
        symptom="a watcher skipped compacted events without an error",
        difference="etcd had this check, but dropped the error if the stream was full.",
        fixed_in="3.4.31 and 3.5.13",
    ),
    "etcd-18089": EtcdBug(
        "v3/store.py",
        old="if event.kv.mod_revision >= revision",
        new="if event.kv.mod_revision >= (revision if event.kv.version else revision + 1)",
        issue=18089,
        scenario="compacted-delete",
        symptom="a watcher missed a delete at the compaction's own revision",
        fixed_in="3.4.34 and 3.5.16",
    ),
    "etcd-20221": EtcdBug(
        "v3/watch.py",
        old="watcher.next_revision <= self.store.revision + 1",
        new="True",
        issue=20221,
        scenario="future-watcher",
        symptom="a watcher got progress notifications from before its start revision",
        fixed_in="3.4.38, 3.5.22 and 3.6.2",
    ),
    "etcd-20221-events": EtcdBug(
        "v3/watch.py",
        old="max(since, self.store.revision + 1)",
        new="self.store.revision + 1",
        issue=20221,
        scenario="moving-watcher",
        symptom="a watcher that moved to a lagging member got old events",
        difference="In etcd, the member also had to install a snapshot.",
        fixed_in="3.4.38, 3.5.22 and 3.6.2",
    ),
}


def find_history(sources: Sources, change: Change) -> str:
    """The history of the bug that a change plants, or else of one in a line that it replaces."""
    bugs = [bug for bug in ETCD_BUGS.values() if bug.file == file_name(change.path)]
    edited = [*code_lines(sources.texts[change.path]).values()]
    before = sources.without(change).texts[change.path]
    for bug in bugs:
        if [*code_lines(before.replace(bug.old, bug.new)).values()] == edited:
            return " ".join(bug.history)
    deleted = "\n".join(change.deleted)
    return next((" ".join(bug.history) for bug in bugs if bug.old in deleted), "")
