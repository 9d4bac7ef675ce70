"""The lab as a student meets it: the folder, the check, the film and the real servers."""

import inspect
import shutil
from pathlib import Path

import pytest

from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.servers import check_servers
from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.cli import main
from learnetcd.tiny import raft
from learnetcd.util.edits import RELEASED
from learnetcd.view_model import run
from learnetcd_lessons.checks.lab import film_failure
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_tui.app.run_application import RunApplication
from tests.tui.terminal_user import use

CHAPTER = chapter_by_number(18)
REFERENCE = (FOLDER / "raft.py").read_text("utf-8")
VOTES_TWICE = REFERENCE.replace('self.voted_for in ("", candidate)', "print('voting') or True")
SOLUTIONS = Path(__file__).parent / "solutions"


@pytest.fixture
def mine(tmp_path, monkeypatch) -> Path:
    folder.start(tmp_path, [CHAPTER])
    monkeypatch.chdir(tmp_path)
    return folder.path_of(tmp_path, "18.4")


def test_the_copy_is_the_core_and_its_stub_has_the_real_records_and_messages(mine):
    copied = {path.name for path in mine.parent.rglob("*") if path.is_file()}
    assert copied == {*RELEASED, "__init__.py", "__main__.py", "outboxes.py"}
    stub = Program.load(mine).source
    for kind in (
        raft.HardState,
        raft.Entry,
        raft.Snapshot,
        raft.Message,
        *raft.Body.__subclasses__(),
    ):
        assert kind.__module__ != raft.__name__ or inspect.getsource(kind) in stub


def test_the_lab_is_not_needed_to_complete_the_chapter(mine, tmp_path):
    assert Progress.read(tmp_path).required_ids(CHAPTER) == ["18.3", "18.quiz"]


def test_a_failure_has_a_film_and_a_success_removes_it(mine, tmp_path, capsys):
    mine.write_text(VOTES_TWICE, "utf-8")
    assert main(["lesson", "check", "18.a"]) == 1
    printed = capsys.readouterr().out
    assert "learnetcd lesson film elections" in printed
    assert printed.count("voting") == 2  # only those of the shrunk run
    assert "Election Safety is violated" in mine.with_name("failure.html").read_text("utf-8")
    assert main(["lesson", "film"]) == 0
    assert "RequestVoteReply(granted=True)" in capsys.readouterr().out
    mine.write_text(REFERENCE, "utf-8")
    assert main(["lesson", "check", "18.a"]) == 0
    assert Progress.read(tmp_path).for_exercise("18.4").done
    assert not mine.with_name("failure.html").exists()


def test_only_a_stage_has_a_film(mine, capsys):
    assert main(["lesson", "film", "3.2"]) == 2
    assert "elections, replication, persistence, snapshots" in capsys.readouterr().err


def test_a_folder_without_the_lab_is_told_how_to_add_it(mine, capsys):
    shutil.rmtree(mine.parent)
    assert main(["lesson", "check", "18.a"]) == 1
    assert "learnetcd lesson start" in capsys.readouterr().out


def test_a_notebook_embeds_the_film(mine):
    mine.write_text(VOTES_TWICE, "utf-8")
    assert "<iframe" in Lesson(18).check("elections")._repr_mimebundle_()["text/html"]


def test_the_film_steps_and_rewinds_in_the_terminal(mine):
    mine.write_text(VOTES_TWICE, "utf-8")
    _, film = film_failure(CHAPTER.exercise("elections"), mine)

    async def scenario(user):
        def words():
            return " ".join(user.screen.replace("│", " ").split())

        await user.type("right")
        assert film.beats[1].caption in words()
        await user.type("end")
        assert user.screen.count("★ leader") == 2
        assert "Reread Figure 2" in words()
        await user.type("up")
        assert "can_vote = " in user.screen
        await user.type("left")
        assert film.beats[-2].caption in words()
        assert "violated" not in words()
        await user.type("escape", "?")
        assert "RequestVoteReply(granted=True)) sent" in user.screen

    use(RunApplication(run.Film(film.title, film.beats), animates=False), scenario, (80, 24))


def test_a_design_with_its_own_messages_serves_clients_and_survives_kill():
    passed, text = check_servers(SOLUTIONS / "pipelined.py")
    assert passed, text


def test_a_server_that_raises_cites_its_line(mine):
    passed, text = check_servers(mine)
    assert not passed
    assert "raft.py, line " in text
    assert "NotImplementedError" in text
