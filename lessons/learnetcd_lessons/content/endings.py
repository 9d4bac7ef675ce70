"""The steps that are no exercises: the learner's etcd does two real jobs, and is then finished."""

import shutil
from dataclasses import dataclass

from learnetcd.util import platforms
from learnetcd.util.edits import RAN_KUBERNETES_FILE
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER, method_exercises
from learnetcd_lessons.content.unnumbered import FAULT_TEST, FINALE, UnnumberedPage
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
    """The file that a successful run leaves in `my_etcd`."""
    page: UnnumberedPage
    """The page that describes it."""
    beyond: tuple[int, ...]
    """A learner who has begun one of these chapters has moved on."""
    purpose: str = "run it"
    """What `run_command` does."""
    needs_unix: bool = True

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
    page=FAULT_TEST,
    beyond=(13, 15),
)
KUBECTL = Ending(
    "kubectl",
    "Run kubectl on your etcd",
    chapter=15,
    run_command=f"learnetcd kubernetes --tiny {OWN_FOLDER}",
    read_command=f"learnetcd lesson {FINALE.name}",
    marker=RAN_KUBERNETES_FILE,
    page=FINALE,
    beyond=(16, 21),
)
STEP_COMMAND = f"learnetcd tui --tiny {OWN_FOLDER} --scenario kubectl"
"""It needs no Kubernetes, because it replays a recording."""
ENDINGS = (ETCDCTL, KUBECTL)
"""The two real jobs."""
FINISH = Ending(
    "finish",
    "Finish your etcd",
    chapter=15,
    run_command="learnetcd lesson finish",
    read_command="",
    marker=".finished",
    page=FINALE,
    beyond=KUBECTL.beyond,
    purpose="see what you have built, and write its README",
    needs_unix=False,
)


def has_kubernetes() -> bool:
    """Whether this computer can run a control plane."""
    programs = "kube-apiserver", "kube-controller-manager", "kubectl"
    return platforms.IS_UNIX and all(map(shutil.which, programs))
