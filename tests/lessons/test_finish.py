"""The course has an ending, which leaves a folder that can be shown to someone."""

import json
import re

import pytest

from learnetcd.cli import main
from learnetcd.util.edits import passed_projects, record_project
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import exercise_by_id, parse_id
from learnetcd_lessons.content.course import PATHS
from learnetcd_lessons.content.endings import ENDINGS, FINISH, KUBECTL
from learnetcd_lessons.grading import finish, folder, my_etcd
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal import messages, overview

PASSED = ExerciseResult(True, "")


@pytest.fixture
def program(lesson_folder, monkeypatch):
    monkeypatch.chdir(lesson_folder)
    my_etcd.update(lesson_folder)
    return lesson_folder / "my_etcd"


@pytest.fixture
def without_page(monkeypatch):
    monkeypatch.setattr(finish, "render_kubectl_page", lambda _program: "<p>A page")


def printed(capsys, *words):
    assert main(["lesson", *words]) == 0
    return capsys.readouterr().out


def solve(program, name, *edit):
    chapter, exercise = exercise_by_id(parse_id(name))
    text = chapter.attempt(exercise, "solution.py")
    my_etcd.add(program.parent, parse_id(name), text.replace(*edit) if edit else text)


def after_kubernetes(program):
    progress = Progress(program.parent)
    for id_ in KUBECTL.method_ids():
        progress.add_result(id_, PASSED)
    for ending in ENDINGS:
        (program / ending.marker).touch()
    return progress


def test_the_readme_and_the_page_show_the_learners_code(program, capsys):
    solve(program, "txn", "succeeded", "my_verdict")
    (program / KUBECTL.marker).touch()
    record_project(program, "pre-vote", has_passed=True)
    out = printed(capsys, "finish")
    assert f"You wrote 1 of its {len(my_etcd.methods())} key methods." in " ".join(out.split())
    assert "✓ pre-vote\n" in out
    assert all(f"--scenario {name}\n" in out for name in ("index", "learners"))
    assert "--scenario ttl" not in out
    for offer in ("lesson 18", "lesson store", "--scenario index"):
        assert f"{offer}\n" in out
    assert max(map(len, out.splitlines())) <= 80
    readme = (program / "README.md").read_text()
    assert "| `Store.txn` | [v3/store.py](v3/store.py) | me;" in readme
    assert "| `Store.range` | [v3/store.py](v3/store.py) | learnetcd |" in readme
    for row in ("kubectl | passed", "fault test | not yet", "Kubernetes | passed", "vote | passed"):
        assert row in readme
    page = (program / "kubectl.html").read_text()
    assert "my_verdict" in page
    for words in ("A recorded Kubernetes", "I wrote 1 of its", "learnetcd course", "Press Next"):
        assert words in page
    script = json.loads(re.search(r"^stage.show\((.*)\);$", page, re.M)[1])
    codes = [beat["code"] for beat in script["beats"]]
    assert {code["function"] for code in codes if code and code["member"] == "my code"} == {"txn"}
    assert "kubectl scale deployment web" in page
    assert str(program) not in page + readme


@pytest.mark.usefixtures("without_page")
def test_only_our_own_unedited_files_are_replaced(program, capsys):
    readme = program / "README.md"
    printed(capsys, "finish")
    solve(program, "txn")
    assert not (program / FINISH.marker).exists()
    printed(capsys, "finish")
    assert "I wrote 1 of" in readme.read_text()
    for text in (f"Hi\n{readme.read_text()}", f"{readme.read_text()}Bye", "Mine", ""):
        readme.write_text(text)
        assert "stays as it is" in printed(capsys, "finish")
        assert readme.read_text() == text
    readme.rename(program / "readme.txt")
    printed(capsys, "finish")
    assert not readme.exists()


def test_a_wrong_store_is_not_finished(program, capsys):
    store = program / "v3/store.py"
    store.write_text(store.read_text().replace("succeeded = all(", "succeeded = True or all("))
    assert "The bug is in Store.txn" in " ".join(printed(capsys, "finish").split())
    assert "kubectl | failed" in (program / "README.md").read_text()
    assert "The bug is in Store.txn" in (program / "kubectl.html").read_text()
    assert not (program / FINISH.marker).exists()


def test_the_end_of_the_path_leads_back_to_what_is_missing(program):
    progress = after_kubernetes(program)
    for id_ in set(PATHS["main"].ids()) - {"8.quiz", "10.quiz"}:
        progress.add_result(id_, PASSED)
    screen = f"{overview.format_overview(progress)}\n{messages.next_step_text(progress)}"
    assert "✓7 ▸8 ✓9 10 ✓11" in screen
    assert FINISH.run_command in screen
    assert len(screen.split("\n")) < 24
    (program / FINISH.marker).touch()
    for after in ("", "15.quiz", parse_id("expire")):
        text = messages.next_step_text(progress, after=after)
        assert text.startswith("The main path has 2 required steps left.")
        assert "learnetcd lesson check 8.quiz" in text


def test_a_learner_who_follows_the_course_goes_on_to_chapter_13(program):
    progress = after_kubernetes(program)
    for id_ in PATHS["main"].ids():
        progress.add_result(id_, PASSED)
    assert progress.next_ending() is FINISH
    (program / FINISH.marker).touch()
    assert "learnetcd lesson 13" in messages.next_step_text(progress)


def test_a_project_counts_until_its_check_fails(program, capsys):
    record_project(program, "pre-vote", has_passed=True)
    assert "You have added pre-vote." in printed(capsys)
    assert main(["check", "tiny", "my_etcd", "--scenario", "pre-vote"]) == 1
    assert passed_projects(program) == []


def test_the_certificate_names_the_real_jobs_and_still_verifies(program, capsys):
    chapter, exercise = exercise_by_id(id_ := parse_id("split_vote"))
    folder.write(folder.path_of(program.parent, id_), chapter.attempt(exercise, "solution.txt"))
    Progress.read(program.parent).record(id_, PASSED)
    after_kubernetes(program)
    printed(capsys, "certificate")
    page = (program.parent / "certificate.html").read_text()
    assert "their etcd has passed the fault test and run Kubernetes." in page
    assert "is valid" in printed(capsys, "verify", "certificate.html")
