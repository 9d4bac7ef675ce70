"""The steps that are no exercises: the learner's etcd does two real jobs, and is then finished."""

from dataclasses import dataclass, replace

from learnetcd.util.edits import RAN_KUBERNETES_FILE
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER, method_exercises
from learnetcd_lessons.content.unnumbered import FAULT_TEST, UnnumberedPage
from learnetcd_lessons.fault_test import PASSED_FILE


@dataclass(frozen=True, slots=True)
class Ending:
    """What to do with `my_etcd`, once it has the methods up to some chapter."""

    name: str
    """What the progress file calls it."""
    title: str
    chapter: int
    """The chapter that it closes."""
    run_command: str
    read_command: str
    marker: str
    """The file that a successful run leaves in `my_etcd`. Without one, it stays open."""
    tutorial: UnnumberedPage | None = None
    """The page that describes it, unless its chapter does."""
    purpose: str = "run it"
    """What `run_command` does."""
    needs_unix: bool = True

    @property
    def page(self) -> Chapter | UnnumberedPage:
        """The page that describes it."""
        return self.tutorial or chapter_by_number(self.chapter)

    def method_ids(self) -> list[str]:
        """Return the exercises whose methods it runs, in the order of the course."""
        return [
            chapter.id_of(exercise)
            for exercise, chapter in method_exercises().items()
            if exercise.is_final and chapter.number <= self.chapter
        ]


ETCDCTL = Ending(
    "etcdctl",
    "Run etcdctl on your etcd, and attack it",
    chapter=12,
    run_command="learnetcd lesson attack",
    read_command=f"learnetcd lesson {FAULT_TEST.name}",
    marker=PASSED_FILE,
    tutorial=FAULT_TEST,
)
KUBECTL = Ending(
    "kubectl",
    "Run kubectl on your etcd",
    chapter=20,
    run_command=f"learnetcd kubernetes --tiny {OWN_FOLDER}",
    read_command='learnetcd lesson 20 --section "your etcd"',
    marker=RAN_KUBERNETES_FILE,
)
ENDINGS = (ETCDCTL, KUBECTL)
"""The two real jobs."""
FINISH = Ending(
    "finish",
    "Finish your etcd",
    chapter=20,
    run_command="learnetcd lesson finish",
    read_command="",
    marker=".finished",
    purpose="see what you have built, and write its README",
    needs_unix=False,
)
EXTEND = replace(
    FINISH,
    name="extend",
    title="Extend your etcd, in a lab or a project",
    marker="",
    purpose="list them, and update its README",
)
"""It follows `FINISH` for a learner whom the course would otherwise send back."""
