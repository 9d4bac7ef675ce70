"""`learnetcd lesson finish`: the course's ending."""

import argparse
from pathlib import Path

from learnetcd_lessons.content.endings import FINISH
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal import messages


def run_finish(_args: argparse.Namespace) -> int:
    """Say what the learner has built, and write its README and its page."""
    from learnetcd_lessons.grading.finish import finish  # it takes a while to import

    lessons_dir = folder.find(Path())
    print(finish(lessons_dir))
    progress = Progress.read(lessons_dir)
    if progress.next_ending() is not FINISH and progress.next_id():
        print(f"\n{messages.next_step_text(progress)}")
    return 0
