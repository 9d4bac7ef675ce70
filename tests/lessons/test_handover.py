"""A learner moves from the site to a terminal, more than once, and keeps the work from both."""

import base64
import os
import shutil
import time
from pathlib import Path
from zipfile import ZipFile

import pytest

from learnetcd.cli import main
from learnetcd_book import exercises_in_page as site
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import MEMBER_FILE, exercise_by_id
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.grading.progress import Progress

pytestmark = pytest.mark.usefixtures("warm_graders")

VOTE = "3.6"
SCENE = "3.2"
RAFT = Path("raft")
EXPORT = Path("raft.zip")


@pytest.fixture(autouse=True)
def in_downloads(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(site, "LESSONS_FOLDER", tmp_path / "browser" / "lessons")
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def raft(lesson_folder: Path) -> Path:
    """A folder that the learner has started in the terminal."""
    return lesson_folder


def answer(id_: str, mark: str) -> str:
    chapter, exercise = exercise_by_id(id_)
    return chapter.attempt(exercise, "solution.py").replace('"""\n', f'"""\n    _ = "{mark}"\n', 1)


def write(lessons_dir: Path, id_: str, text: str, *, hours_ago: int) -> Path:
    path = folder.path_of(lessons_dir, id_)
    folder.write(path, text)
    saved = time.time() - hours_ago * 3600
    os.utime(path, (saved, saved))
    return path


def write_on_site(id_: str, text: str, *, hours_ago: int) -> None:
    site.ensure_exercise_file(id_)
    write(site.LESSONS_FOLDER, id_, text, hours_ago=hours_ago)


def export() -> Path:
    EXPORT.write_bytes(base64.b64decode(site.export_folder()))
    return EXPORT


def hand_over(lessons_dir: Path, file: Path) -> int:
    return main(["lesson", "start", str(lessons_dir), "--import", str(file)])


def versions(lessons_dir: Path, id_: str) -> list[str]:
    """The text in use, and then the copies."""
    path = folder.path_of(lessons_dir, id_)
    return [each.read_text() for each in sorted(path.parent.glob(f"{path.name}*"))]


def test_a_second_handover_keeps_the_work_from_both_places(raft: Path, capsys):
    write_on_site(VOTE, answer(VOTE, "first"), hours_ago=5)
    site.progress().record(VOTE, ExerciseResult(True, ""))
    write_on_site(SCENE, "# site\n", hours_ago=5)
    first = shutil.copy(export(), "first.zip")
    write_on_site(VOTE, answer(VOTE, "revised"), hours_ago=4)
    assert hand_over(raft, Path(first)) == 0
    assert "first" in (raft / "my_etcd/raft.py").read_text()

    write(raft, SCENE, "# terminal\n", hours_ago=3)
    Progress.read(raft).record("3.3", ExerciseResult(True, ""))
    for file in (export(), Path(first)):  # the second is the old download, by mistake
        capsys.readouterr()
        assert hand_over(raft, file) == 0
        assert versions(raft, VOTE) == [answer(VOTE, "revised"), answer(VOTE, "first")]
        assert versions(raft, SCENE) == ["# terminal\n", "# site\n"]
        assert '"revised"' in (raft / "my_etcd/raft.py").read_text()
        assert Progress.read(raft).for_exercise("3.3").done
        assert "2_split_vote.txt.before" in capsys.readouterr().out


def test_a_later_draft_does_not_replace_a_solution_or_undo_progress(raft: Path):
    write(raft, SCENE, "# solved\n", hours_ago=2)
    Progress.read(raft).record(SCENE, ExerciseResult(True, ""))
    with (progress := Progress.read(raft)).updating():
        progress.skip("3.3")
    write_on_site(SCENE, "# draft\n", hours_ago=1)
    with (progress := site.progress()).updating():
        progress.for_exercise("3.3")
    hand_over(raft, export())
    assert versions(raft, SCENE) == ["# solved\n", "# draft\n"]
    assert Progress.read(raft).for_exercise("3.3").skipped


def gather(lessons_dir: Path, text: str, *, saved: int) -> None:
    folder.write(lessons_dir / MEMBER_FILE, text)
    os.utime(lessons_dir / MEMBER_FILE, (saved, saved))
    with (progress := Progress.read(lessons_dir)).updating():
        progress.gathered = folder.checksum(text)


def test_a_member_that_the_site_gathered_later_does_not_replace_an_edited_one(raft: Path):
    gather(raft, "# gathered\n", saved=1_600_000_000)
    folder.write(raft / MEMBER_FILE, "# edited\n")
    os.utime(raft / MEMBER_FILE, (1_600_000_000, 1_600_000_000))
    site.progress()
    gather(site.LESSONS_FOLDER, "# site\n", saved=1_700_000_000)
    hand_over(raft, export())
    assert (raft / MEMBER_FILE).read_text() == "# edited\n"


@pytest.mark.parametrize(("saved", "text"), [(1_500_000_000, "# mine"), (1_700_000_000, "# site")])
def test_a_gathered_member_is_not_taken_for_an_edited_one(raft: Path, saved: int, text: str):
    gather(raft, "# mine", saved=1_600_000_000)
    site.progress()
    gather(site.LESSONS_FOLDER, "# site", saved=saved)
    hand_over(raft, export())
    assert (raft / MEMBER_FILE).read_text() == text
    assert Progress.read(raft).gathered == folder.checksum(text)


def test_a_failing_draft_is_named(raft: Path, capsys):
    write_on_site(VOTE, "def handle_vote_request(self, request):\n    pass\n", hours_ago=1)
    hand_over(raft, export())
    assert "`learnetcd lesson check vote`" in " ".join(capsys.readouterr().out.split())
    assert my_etcd.statuses(raft / "my_etcd")[VOTE] == "unsolved"


def test_an_imported_program_does_not_replace_the_learners_own(raft: Path):
    my_etcd.update(raft)
    module = raft / "my_etcd/raft.py"
    module.write_text(mine := f"{module.read_text()}# mine\n")
    os.utime(module, (0, 0))
    folder.write(site.LESSONS_FOLDER / "my_etcd/raft.py", "# theirs\n")
    hand_over(raft, export())
    assert module.read_text() == mine
    assert module.with_name("raft.py.before").read_text() == "# theirs\n"


@pytest.mark.parametrize("is_unpacked", [False, True])
def test_an_export_of_0_19_0_starts_a_folder(is_unpacked: bool):
    with ZipFile(EXPORT, "w") as files:
        files.writestr("lessons/03_leader_election/2_split_vote.txt", "# site\n")
        progress = '{"3.2": {"done": true}, "edition": 2, "titled_folders": true}'
        files.writestr("lessons/learnetcd-lessons.json", progress)
        files.extractall("unpacked")
    assert hand_over(RAFT, Path("unpacked/lessons") if is_unpacked else EXPORT) == 0
    assert versions(RAFT, SCENE) == ["# site\n"]
    assert Progress.read(RAFT).for_exercise(SCENE).done
    assert not Path("lessons").exists()  # in a clone, that is a part of the source


@pytest.mark.parametrize("name", ["missing.zip", "text.zip", "empty.zip", "."])
def test_a_wrong_file_creates_nothing(name: str):
    Path("text.zip").write_text("no archive")
    ZipFile("empty.zip", "w").close()
    assert hand_over(RAFT, Path(name)) == 2
    assert not RAFT.exists()


def test_the_printed_command_makes_no_folder_inside_the_learners(raft: Path, monkeypatch, capsys):
    file = export().resolve()
    monkeypatch.chdir(raft)
    assert hand_over(RAFT, file) == 2
    assert str(raft) in capsys.readouterr().err
    assert not RAFT.exists()


def test_an_import_says_whether_it_has_brought_progress(raft: Path, capsys):
    site.progress().record(SCENE, ExerciseResult(True, "Done."))
    for news in "your progress", "nothing new":
        assert main(["lesson", "start", str(raft), "--import", str(export())]) == 0
        printed = capsys.readouterr().out
        assert f"Imported {news} from" in printed
        assert ("another name" in printed) == (news == "nothing new")
    Path(site.LESSONS_FOLDER, folder.PROGRESS_FILE).unlink()
    encoded = base64.b64encode(EXPORT.read_bytes()).decode()
    assert site.import_folder(encoded) == "Imported your progress."
    assert site.import_folder(encoded) == "Imported nothing new."
