"""A learner has one true next step: between the methods, at the endings, and after a reset."""

import pytest

from learnetcd.cli import main
from learnetcd.tiny.v3 import store
from learnetcd.util.edits import FOLDER, RAN_KUBERNETES_FILE
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id, name_of, parse_id
from learnetcd_lessons.content.chapter.programs import method_exercises
from learnetcd_lessons.content.endings import ETCDCTL, FINISH, KUBECTL
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.grading.grader_process import grade_in_process
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.jupyter.notebook_file import NotebookFile
from learnetcd_lessons.terminal import messages

PASSED = ExerciseResult(True, "")
LOOP = """\
import trio
async def run(self):
    async with trio.open_nursery() as nursery:
        nursery.start_soon(self.run_timer)
        async for item in self.inputs:
            while {}: {}
            self.step(item)
            await self.save_records()
            self.send_messages()
            self.apply_committed()
            self.take_snapshot()
            self.stepped.set()
            self.stepped = trio.Event()
"""


@pytest.fixture
def home(lesson_folder, monkeypatch):
    monkeypatch.chdir(lesson_folder)
    my_etcd.update(lesson_folder)
    return lesson_folder


def printed(capsys, *words):
    assert main(["lesson", *words]) == 0
    return capsys.readouterr().out


def write_solution(home, name):
    chapter, exercise = exercise_by_id(parse_id(name))
    text = chapter.attempt(exercise, "solution.py")
    folder.write(folder.path_of(home, parse_id(name)), text)
    return text


@pytest.mark.parametrize("path", ["", "main"])
def test_methods_lead_to_methods_and_then_to_the_endings(home, path):
    progress = Progress(home, path=path)
    progress.add_result(last := parse_id("count_votes"), PASSED)
    steps = []
    while not progress.has_reached(KUBECTL):
        text = messages.next_step_text(progress, after=last)
        assert text.startswith("Next: ")
        if ending := progress.next_ending():
            steps.append(ending.name)
            (home / "my_etcd" / ending.marker).touch()
            continue
        last = progress.next_id(last)
        steps.append(name_of(last))
        assert folder.path_of(home, last).name in text
        assert f"learnetcd lesson check {name_of(last)}" in text
        progress.add_result(last, PASSED)
    methods = {each.name: chapter.number for each, chapter in method_exercises().items()}
    early = [name for name, number in methods.items() if number <= 12 and name != "count_votes"]
    late = [name for name, number in methods.items() if number > 12]
    etcdctl = steps.index("etcdctl")
    assert {exercise_by_id(parse_id(name))[1].name for name in steps[:etcdctl]} == set(early)
    assert len(steps[etcdctl + 1 : -1]) == len(late)
    assert steps[-1] == "kubectl"
    assert progress.next_id() == progress.left_behind()[0]
    assert FINISH.run_command in messages.next_step_text(progress)


def test_a_learner_who_follows_the_course_keeps_its_order(home):
    progress = Progress(home)
    order = []
    while id_ := progress.next_id():
        order.append(id_)
        progress.add_result(id_, PASSED)
    assert order == [id_ for id_ in progress.ids() if id_ in order]


def test_a_learner_who_skips_a_few_exercises_keeps_the_order_too(home):
    progress = Progress(home)
    for id_ in "1.quiz", "3.1", "4.quiz":
        progress.skip(id_)
    order = []
    while id_ := progress.next_id():
        order.append(id_)
        progress.add_result(id_, PASSED)
    assert order == [id_ for id_ in progress.ids() if id_ in order]


def test_a_stage_of_the_raft_lab_leads_to_the_next_stage(home):
    progress = Progress(home)
    progress.add_result(parse_id("18.elections"), PASSED)
    assert progress.next_id(parse_id("18.elections")) == parse_id("18.replication")


def test_commit_says_why_it_is_not_final(home, capsys):
    write_solution(home, "commit")
    out = " ".join(printed(capsys, "check", "commit").split())
    assert "chapter 8 adds a rule to it. You finish it there, in the exercise safe_commit." in out
    assert out.count("Next") == 1


def test_a_run_of_kubernetes_counts_until_there_is_a_new_method(home, capsys):
    from learnetcd.etcd.server.local.tiny_kubernetes import record_run

    assert not record_run(FOLDER)
    assert not (FOLDER / RAN_KUBERNETES_FILE).exists()
    assert record_run(home / "my_etcd")
    assert "Kubernetes has run on it." in printed(capsys)
    my_etcd.add(home, parse_id("revoke"), write_solution(home, "revoke"))
    assert not Progress.read(home).has_reached(KUBECTL)


def test_a_notebook_names_the_milestone_and_the_next_step(home):
    progress = Progress.read(home)
    for id_ in set(ETCDCTL.method_ids()) - {parse_id("txn")}:
        progress.record(id_, PASSED)
    write_solution(home, "txn")
    namespace = dict(vars(store))
    path = folder.path_of(home, parse_id("txn"))
    exec(compile(path.read_text(), str(path), "exec"), namespace)
    text = Lesson(10, home).check("txn", namespace["txn"]).text
    assert f"1 of {len(my_etcd.methods())} methods are yours." in text
    assert f"Next: {ETCDCTL.title}, in {ETCDCTL.page.file_name}." in text


def test_an_edited_method_has_one_status_and_one_piece_of_advice(home, capsys):
    my_etcd.add(home, parse_id("txn"), write_solution(home, "txn"))
    module = home / "my_etcd/v3/store.py"
    module.write_text(module.read_text().replace("succeeded = ", "succeeded = True or "))
    assert "unchecked changes: learnetcd lesson check txn" in printed(capsys)
    assert main(["lesson", "check", "txn"]) == 1
    out = capsys.readouterr().out
    assert out.startswith("\nNot in your etcd")
    assert "only if all of the conditions hold" in " ".join(out.split())
    assert "Next" not in out
    assert "Your methods: Store.txn." in my_etcd.summarize(home)


def test_an_edit_of_my_etcd_is_kept_by_copying_it_into_the_answer(home, capsys):
    answer = write_solution(home, "txn")
    my_etcd.add(home, parse_id("txn"), answer)
    module = home / "my_etcd/v3/store.py"
    edit = "succeeded = ", "succeeded = True and "
    module.write_text(module.read_text().replace(*edit))
    assert "copy it into your answer" in " ".join(printed(capsys, "check", "txn").split())
    folder.write(folder.path_of(home, parse_id("txn")), answer.replace(*edit))
    assert "unchecked" not in printed(capsys, "check", "txn")
    assert edit[1] in module.read_text()


def test_a_failing_check_says_if_my_etcd_keeps_an_earlier_answer(home, capsys):
    def check():
        assert main(["lesson", "check", "txn"]) == 1
        return capsys.readouterr().out

    assert "earlier answer" not in check()
    my_etcd.add(home, parse_id("txn"), write_solution(home, "txn"))
    folder.write(folder.path_of(home, parse_id("txn")), "def txn(self, request):\n    1 / 0\n")
    out = check()
    assert "my_etcd keeps your earlier answer" in out
    assert "line 2, in txn: ZeroDivisionError" in out


def test_a_done_answer_that_fails_a_newer_test_keeps_its_tick(home, capsys):
    id_ = parse_id("range")
    answer = write_solution(home, "range").replace("].version", "].value")
    folder.write(folder.path_of(home, id_), answer)
    Progress.read(home).record(id_, PASSED)
    my_etcd.add(home, id_, answer)
    assert main(["lesson", "check", "range"]) == 1
    assert "stays done" in capsys.readouterr().out
    assert Progress.read(home).for_exercise(id_).done


def test_reset_all_sets_the_notebooks_aside(home, capsys):
    notebook = NotebookFile(home, chapter_by_number(10)).path
    folder.write(notebook, "my answers")
    assert "learnetcd lab" in printed(capsys, "reset", "--all")
    assert not notebook.exists()
    assert notebook.with_suffix(".before.ipynb").read_text() == "my answers"


def test_reset_all_starts_again_and_loses_nothing(home, capsys):
    assert "before" not in printed(capsys, "reset", "--all")
    answer = write_solution(home, "txn")
    my_etcd.add(home, parse_id("txn"), answer)
    Progress.read(home).record(parse_id("txn"), PASSED)
    (home / "my_etcd/notes.py").write_text("# mine")
    module = (home / "my_etcd/v3/store.py").read_text()
    assert len(printed(capsys, "reset", "--all").splitlines()) < 10
    assert f"0 of {len(my_etcd.methods())} methods" in printed(capsys)
    assert (home / "my_etcd.before/notes.py").read_text() == "# mine"
    assert (home / "my_etcd.before/v3/store.py").read_text() == module
    assert folder.path_of(home, parse_id("txn")).with_suffix(".py.before").read_text() == answer
    (home / "my_etcd/notes.py").write_text("# newer")
    assert "my_etcd.before-2" in printed(capsys, "reset", "--all")


@pytest.mark.parametrize(
    ("name", "text", "line"),
    [
        ("recover", "def recover(self):\n    while True:\n        pass", 2),
        ("loop", LOOP.format("True", "self.send_messages()"), 6),
        ("loop", LOOP.format("not self.raft.peers", "pass"), 6),
        ("loop", LOOP.format("not self.raft.peers", "self.send_messages()"), 6),
        ("loop", LOOP.format("not self.raft.peers", "await trio.sleep(0)"), 6),
    ],
    ids=["recover", "calls", "alone", "alone-calls", "alone-awaits"],
)
def test_an_endless_loop_is_located(name, text, line, tmp_path):
    path = tmp_path / "mine.py"
    path.write_text(text)
    _, exercise = exercise_by_id(parse_id(name))
    sentence = grade_in_process(exercise, path).sentence
    assert f"mine.py, line {line}, in {exercise.function}: this loop never ends" in sentence
