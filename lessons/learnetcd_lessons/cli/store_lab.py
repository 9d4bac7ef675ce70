"""`learnetcd lesson store`: begin the store lab, or test its stages until one fails.

The checks are imported only when needed, so that the other commands start quickly.
"""

from argparse import Namespace
from pathlib import Path
from textwrap import fill, indent
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.util.platforms import require_unix, shell_command
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.content.chapter.programs import STORE_FOLDER
from learnetcd_lessons.grading import copies, fixes, folder

if TYPE_CHECKING:
    from learnetcd_lessons.grading.methods.mistake import Mistake

FOLDER = STORE_FOLDER
COMMAND = "learnetcd lesson store"
PASSED_FILE = ".passed-store-lab"
"""An empty file in the lab's folder, once all stages have passed."""


def run_store_lab(_: Namespace) -> int:
    """Create the lab's folder the first time. From then on, test it."""
    from learnetcd.tiny_judge.comparison import play
    from learnetcd.tiny_judge.implementation import load
    from learnetcd.tiny_judge.wording import describe_run
    from learnetcd.tiny_stepper.frontends.kubectl import comparison, recording
    from learnetcd_lessons.checks import store_lab

    copy = _find_copy()
    if not copy.exists():
        for name, text in store_lab.skeleton().items():
            folder.write(copy / name, text)
        copies.mark_as_current(copy)
        print(f"Created {FOLDER}/ in your lessons folder. Write v3/store.py and v3/watch.py there.")
        print(f"To test them, run this again: {COMMAND}")
        return 0
    code = load(copy)
    for stage, summary in store_lab.STAGES.items():
        with muted():
            failure = store_lab.find_failure(code, stage)
        print(f"{'failed' if failure else 'passed':8}{stage:14}{summary}", flush=True)
        if failure:
            play(code, failure.difference.messages)  # only the reported run may print
            print(f"\n{indent(describe_run(failure.difference), '  ')}\n")
            if failure.reason:
                print(fill(failure.reason, 79))
            print("Watch it: learnetcd lesson film store")
            return 1
    with muted():
        wrong = comparison.find_difference(recording.read_recording(), code)
        report = f"\n{indent(str(wrong), '  ')}" if wrong else "\nYour store is complete."
    print(f"{'failed' if wrong else 'passed':8}{'kubectl':14}a real control plane's requests")
    print(report)
    place = shell_command(copy.relative_to(Path.cwd().resolve(), walk_up=True))
    print(f"Watch it: learnetcd tui --tiny {place} --scenario kubectl")
    if not wrong:
        folder.write(copy / PASSED_FILE, "")
    return 1 if wrong else 0


def film_first_failure() -> Mistake | None:
    """Return the film of the first stage that differs from etcd's store."""
    from learnetcd.tiny_judge.implementation import load
    from learnetcd_lessons.checks import store_lab
    from learnetcd_lessons.grading.methods.mistake import Mistake
    from learnetcd_lessons.grading.methods.store_film import TITLE

    copy = _find_copy()
    if not copy.exists():
        raise UserError(f"You have not begun the store lab. To do so, run: {COMMAND}")
    with muted():
        code = load(copy)
        for stage in store_lab.STAGES:
            if failure := store_lab.find_failure(code, stage):
                return Mistake(failure.reason, TITLE, store_lab.film_failure(failure))
    return None


def _find_copy() -> Path:
    require_unix("The store lab")
    copy = folder.find(Path()).resolve() / FOLDER
    if fixes.upgrade_store_lab(copy):
        print("\n".join(copies.describe_left_edits(copy) or [f"Upgraded {FOLDER}."]))
    return copy
