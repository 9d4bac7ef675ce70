"""The store lab: each stage needs only its own methods, and fails without them."""

import ast

import pytest

from learnetcd.cli import main
from learnetcd.tiny_judge import random_runs
from learnetcd.tiny_judge.implementation import load
from learnetcd.util.edits import released_texts
from learnetcd_lessons.checks import store_lab

METHODS = {
    "keys": "range get txn perform put delete",
    "transactions": "holds",
    "watches": "poll",
    "compaction": "compact",
    "leases": "grant revoke find_lease",
}


@pytest.fixture
def lab(lesson_folder, monkeypatch):
    monkeypatch.chdir(lesson_folder)
    monkeypatch.setattr(random_runs, "RUNS", 3)
    assert main(["lesson", "store"]) == 0
    return lesson_folder / "my_store"


def write(lab, methods):
    """Put our version of some methods into the skeleton."""
    for name, class_name in store_lab.STORE_CLASSES.items():
        tree = ast.parse(released_texts()[name])
        [class_] = (each for each in tree.body if getattr(each, "name", "") == class_name)
        for method in class_.body[1:]:
            if method.name not in (*methods, *store_lab.GIVEN):
                method.body = ast.parse("raise NotImplementedError").body
        (lab / name).write_text(ast.unparse(tree), "utf-8")


def verdicts(capsys):
    lines = capsys.readouterr().out.split("\n")
    return [line.split()[:2] for line in lines if line.startswith(("passed", "failed"))]


def test_the_skeleton_has_only_signatures_and_is_never_replaced(lab, capsys):
    store = lab / "v3/store.py"
    text = store.read_text("utf-8") + "# mine\n"
    assert text.count("raise NotImplementedError") == 11
    assert "tombstones only now" not in text
    store.write_text(text, "utf-8")
    assert main(["lesson", "store"]) == 1
    assert verdicts(capsys) == [["failed", "keys"]]
    assert store.read_text("utf-8") == text


@pytest.mark.parametrize("done", range(1, 6))
def test_each_stage_passes_with_its_methods_and_the_next_one_fails(done, lab, capsys):
    stages = list(METHODS)
    write(lab, " ".join(METHODS[stage] for stage in stages[:done]).split())
    assert main(["lesson", "store"]) == (done < 5)
    last = ["failed", stages[done]] if done < 5 else ["passed", "kubectl"]
    assert verdicts(capsys) == [*(["passed", stage] for stage in stages[:done]), last]


def test_the_film_shows_the_method_that_is_not_written(lab):
    write(lab, ["txn", "perform", "put", "get"])
    beats = store_lab.film_failure(store_lab.find_failure(load(lab), "keys"))
    [mistake] = (beat for beat in beats if beat.label)
    assert (mistake.code.function, mistake.why) == ("range", "Write `range` next.")
    assert main(["lesson", "film", "store"]) == 0


def test_a_syntax_error_names_its_file(lab, capsys):
    (lab / "v3/watch.py").write_text("def poll(:\n", "utf-8")
    assert main(["lesson", "store"]) == 2
    assert "v3/watch.py" in capsys.readouterr().err


def test_a_store_that_cannot_be_drawn_still_has_a_film(lab):
    text = released_texts()["v3/store.py"].replace("_revision = revision", "_revision = None")
    (lab / "v3/store.py").write_text(text, "utf-8")
    failure = store_lab.find_failure(load(lab), "compaction")
    assert all(beat.board for beat in store_lab.film_failure(failure))
