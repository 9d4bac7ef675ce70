"""`lesson start --import`: bring the work from the site into the learner's folder."""

from collections.abc import Iterator
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.platforms import shell_command
from learnetcd_lessons.content.chapter import name_of
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER
from learnetcd_lessons.grading import folder, folder_merge, my_etcd
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal.wrap import wrap_feedback


def import_work(export: Path, lessons_dir: Path) -> None:
    """Merge an export into a folder, which may be new, and add its passing methods to `my_etcd`."""
    if not export.exists():
        raise UserError(f"{export} does not exist. Give the path of the file that you downloaded.")
    if (
        not lessons_dir.exists()
        and (outer := folder.find_current()) in lessons_dir.resolve().parents
    ):
        command = shell_command("learnetcd", "lesson", "start", str(outer), "--import", export)
        raise UserError(f"You are in a lessons folder already. To import into it, run `{command}`.")
    with folder_merge.unpacked(export) as source:
        folder.start(lessons_dir, only=[])
        progress = Progress.read(lessons_dir)
        news, copies = folder_merge.merge(source, progress)
    print(f"Imported {news or 'nothing new'} from {export}.")
    if not news:
        print('Your browser may have given a later export another name, such as "raft (1).zip".')
    if copies:
        print("Where a file had two versions, the one that is not in use is kept as:")
        print("\n".join(f"  {copy.relative_to(lessons_dir)}" for copy in copies))
    for id_ in my_etcd.methods():
        if my_etcd.lacks_file(lessons_dir, id_) and (result := grade(lessons_dir, id_)).passed:
            progress.record(id_, result)
            addition = my_etcd.add_file(lessons_dir, id_)
            print(wrap_feedback(f"Your answer to {name_of(id_)} passes. {addition}"))


def describe_drafts(lessons_dir: Path) -> Iterator[str]:
    """Yield a sentence for each method whose file has code that `my_etcd` lacks."""
    for id_ in my_etcd.methods():
        if my_etcd.lacks_file(lessons_dir, id_):
            yield (
                f"Your draft of {name_of(id_)} stays out of {OWN_FOLDER} until it passes "
                f"`learnetcd lesson check {name_of(id_)}`."
            )
