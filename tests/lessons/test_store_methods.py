"""The five methods of the v3 store: their feedback, and their way into `my_etcd`.

The lint grades their samples in `right/` and `wrong/`.
"""

import json
import shutil
import subprocess
import sys
from pathlib import PurePosixPath

import pytest

from learnetcd.cli import main
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd.util.edits import released_texts, write_released
from learnetcd_lessons.assignments.submission import classify
from learnetcd_lessons.checks.breakpoints import Breakpoints, handling
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id, name_of
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.grading.grader_process import run_tests
from learnetcd_lessons.grading.methods.check import find_mistake
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import contents, method_cells
from learnetcd_lessons.jupyter.cells import Lesson
from tests.lessons.notebook_runs import run_generated_cell
from tests.lessons.test_my_etcd import answer, check
from tests.tiny.test_v3_store import find_difference

pytestmark = pytest.mark.usefixtures("warm_graders")

METHODS = {each.name: id_ for id_, each in my_etcd.methods().items() if each.is_store}


@pytest.mark.parametrize(
    ("name", "step", "etcd", "yours"),
    [
        ("range", "get a --rev 1", "[] (count 0)", "[a=1@2] (count 1)"),
        ("txn", "if [version(a) = 1]", "FAILURE [ok]", "SUCCESS [ok]"),
        ("poll", "watch", "[PUT a@2]", "[]"),
        ("store_compact", "get a", "[a=1@2] (count 1)", "[] (count 0)"),
        ("revoke", "lease revoke 7", "revision 4", "revision 3"),
    ],
)
def test_a_stub_fails_in_a_short_run_beside_etcd(name, step, etcd, yours, lesson_folder):
    _, run, rule = check(lesson_folder, METHODS[name]).sentence.split("\n\n")
    *earlier, last, expected, actual = map(str.strip, run.split("\n"))
    assert len(earlier) <= 5
    assert last.startswith(step)
    assert expected.endswith(etcd)
    assert actual.endswith(yours)
    assert rule.endswith(f".\nWatch it: learnetcd lesson film {name_of(METHODS[name])}")


@pytest.mark.parametrize("name", METHODS)
@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("while True: pass", "line 2, in {}: this loop never ends"),
        ("self.missing", "line 2, in {}: AttributeError"),
        ("raise SystemExit", "line 2, in {}: SystemExit"),
        ("self.history = None", ", not NoneType"),
    ],
)
def test_broken_code_is_reported_with_its_run(name, body, expected, lesson_folder):
    function = exercise_by_id(METHODS[name])[1].function
    result = check(lesson_folder, METHODS[name], f"def {function}(self, request=None):\n {body}")
    assert expected.format(function) in result.sentence
    assert "yours: " in result.sentence


def test_a_mistake_that_no_rule_tests_is_found_and_shrunk(lesson_folder):
    text = answer(METHODS["range"]).replace("kv.version == 0", "kv.version in (0, 3)")
    _, run, _ = check(lesson_folder, METHODS["range"], text).sentence.split("\n\n")
    assert run.count("put ") >= 3
    assert len(run.split("\n")) <= 6


def test_only_the_reported_run_prints_and_stops(lesson_folder, capsys):
    path = folder.path_of(lesson_folder, METHODS["revoke"])
    path.write_text(path.read_text() + "    print('revoked')\n    breakpoint()\n")
    with handling(Breakpoints()) as breakpoints:
        run_tests(exercise_by_id(METHODS["revoke"])[1], path)
    assert capsys.readouterr().out == "revoked\n"
    assert breakpoints.reached


def test_film_shows_the_run_as_text(lesson_folder, monkeypatch, capsys):
    monkeypatch.chdir(lesson_folder)
    assert main(["lesson", "film", "poll"]) == 0
    assert "but etcd responds “[PUT a@2]”" in " ".join(capsys.readouterr().out.split())


@pytest.mark.parametrize(
    ("name", "step"),
    [
        ("range", "get a --rev 1"),
        ("txn", "if [version(a) = 1]"),
        ("poll", "watch"),
        ("store_compact", "compact 3"),  # only the next read gets a wrong response
        ("revoke", "lease revoke 7"),
    ],
)
def test_a_film_opens_on_the_students_lines_at_the_step_that_does_the_harm(
    name, step, lesson_folder
):
    film = check(lesson_folder, METHODS[name]).film
    beat = film["beats"][film["number"]]
    assert beat["caption"].startswith(f"“{step}")
    assert beat["why"]
    path = folder.path_of(lesson_folder, METHODS[name])
    assert beat["code"]["path"] == path.name
    source = path.read_text().split("\n")
    for line in beat["code"]["lines"]:
        assert line["text"].strip() in source[line["number"] - 1]
    assert all(each["board"] for each in film["beats"])


def test_a_film_ends_with_the_version_that_etcd_has_kept(lesson_folder):
    exercise = exercise_by_id(METHODS["store_compact"])[1]
    mistake = find_mistake(exercise, folder.path_of(lesson_folder, METHODS["store_compact"]))
    *_, yours, etcds = (
        {tile.id: tile.style for tile in beat.board.tiles} for beat in mistake.beats
    )
    assert yours == {"key a at 2": "dashed", "key b at 3": "filled"}
    assert etcds == {"key a at 2": "filled", "key b at 3": "filled"}


def test_the_method_range_gives_a_notebook_back_pythons(lesson_folder):
    names = {"lesson": Lesson(10, lesson_folder)}
    run_generated_cell(answer(METHODS["range"]), "<range>", names)
    for _ in "first", "again":
        output = run_generated_cell('lesson.check("range", range)', "<check>", names)
        assert "now a part of your etcd" in output.text
        assert eval("list(range(2))", names) == [0, 1]


def test_a_cells_method_hides_neither_a_built_in_nor_another_exercises():
    ids = [METHODS["range"], "12.6", "12.7"]
    names = {}
    for id_ in ids:
        run_generated_cell(answer(id_), f"<{id_}>", names)
        method_cells.collect(names)
    assert eval("list(range(2))", names) == [0, 1]
    for id_ in ids:
        chapter, exercise = exercise_by_id(id_)
        chosen = method_cells.answer_to(exercise, chapter, eval(exercise.function, names), names)
        assert chosen.__code__.co_filename == f"<{id_}>"


def test_the_checks_and_their_films_need_no_trio(tmp_path):
    write_released(tmp_path)
    path = tmp_path / "v3/watch.py"
    path.write_text(path.read_text("utf-8").replace("[start:]", "[start + 1 :]"), "utf-8")
    program = f"""\
import sys; sys.modules.update(trio=None, h11=None)
from pathlib import Path
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.grading.methods import store
exercise = Method("", "", "", None, class_name="Watcher", function="poll", succeeds="")
print(store.find_mistake(exercise, Path({str(path)!r})).beats[-2].code.function)
"""
    assert subprocess.check_output([sys.executable, "-c", program], text=True) == "poll\n"


def test_five_answers_make_one_store_in_a_copy_from_before_v3(tmp_path):
    my_etcd.build(tmp_path, {})
    program = tmp_path / "my_etcd"
    shutil.rmtree(program / "v3")
    edited = (program / "raft.py").read_text("utf-8") + "\nMINE = 1\n"
    (program / "raft.py").write_text(edited, "utf-8")
    for id_ in METHODS.values():
        chapter, exercise = exercise_by_id(id_)
        (sample,) = (each for each in chapter.attempts(exercise) if "/right/" in each.path)
        assert "now a part of your etcd, in my_etcd/v3/" in my_etcd.add(tmp_path, id_, sample.text)
    assert {my_etcd.statuses(program)[id_] for id_ in METHODS.values()} == {"answered"}
    assert (program / "raft.py").read_text("utf-8") == edited
    assert find_difference(program) is None


def test_the_first_answer_gives_an_untouched_older_copy_the_option_v3(tmp_path, monkeypatch):
    older = {name: text for name, text in released_texts().items() if "/" not in name}
    older["__main__.py"] = "print('only v2')\n"
    with monkeypatch.context() as patch:
        patch.setattr(my_etcd, "released_texts", lambda: older)
        my_etcd.build(tmp_path, {})
    (tmp_path / "my_etcd/.release.json").unlink()  # earlier releases wrote none
    my_etcd.add(tmp_path, "3.6", answer("3.6"))
    for name in "__main__.py", "v3/store.py":
        assert (tmp_path / "my_etcd" / name).read_text("utf-8") == released_texts()[name]


def test_the_evening_path_requires_the_optional_predictions_that_it_lists(tmp_path):
    assert "10.5" not in Progress(tmp_path).required_ids(chapter_by_number(10))
    assert "10.5" in Progress(tmp_path, path="evening").required_ids(chapter_by_number(10))


@pytest.mark.parametrize("id_", METHODS.values())
def test_a_submitted_answer_is_recognized_by_its_name_alone(id_):
    name = exercise_by_id(id_)[1].name
    assert classify(PurePosixPath(f"{name}.py"), answer(id_), list(METHODS.values())) == id_


def test_unsolved_store_methods_leave_rafts_folds_in_place(tmp_path):
    my_etcd.build(tmp_path, {})
    assert len(read_sources(tmp_path / "my_etcd").folds) == 10


@pytest.mark.parametrize(
    ("number", "required"), [(10, "1 5 6"), (11, "2 5 6"), (12, "1 6"), (15, "3 5 6 7")]
)
def test_a_chapter_that_was_finished_with_0_17_stays_finished(number, required, lesson_folder):
    stored = {f"{number}.{suffix}": {"done": True} for suffix in [*required.split(), "quiz"]}
    folder.write(lesson_folder / folder.PROGRESS_FILE, json.dumps(stored))  # as that version did
    progress = Progress.read(lesson_folder)
    assert "is complete" in contents.checklist(chapter_by_number(number), progress)
