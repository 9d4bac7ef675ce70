"""What Python does in a web page, without a browser."""

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from learnetcd.stepping.simulator.language.library import load_scene, scene_names
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.share import make_share_code
from learnetcd.stepping.stage import Stage
from learnetcd.views.figures.images.colors import VOTE
from learnetcd_book import (
    exercises_in_page,
    frames,
    in_page,
    progress,
    python_runtime,
    scene_pages,
    source_files,
)
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import folder, grader_process
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.terminal.pages import played


@pytest.fixture
def lessons_dir(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(exercises_in_page, "LESSONS_FOLDER", tmp_path / "lessons")
    return tmp_path / "lessons"


def send_request(**request: object) -> dict[str, object]:
    response: dict[str, object] = json.loads(in_page.reply(json.dumps(request)) or "{}")
    return response


def test_a_run_resumes_from_the_share_code_of_a_reply():
    code = send_request(cluster=1, tries="3.2", code="", step=0)["code"]
    stepped = send_request(cluster=1, hears={"stage": {"do": "key", "words": "n"}})
    again = send_request(cluster=2, code=stepped["code"], step=10**9, title="again")
    assert again["code"] == stepped["code"] != code
    assert again["shown"]["step"] == stepped["shown"]["step"] > 0
    assert send_request(cluster=1, hears={"pulse": True}) == {}
    assert "share code" in send_request(cluster=3, code="LE1-nonsense", step=0, title="")["error"]


def test_python_takes_over_a_scene_with_the_same_beats_in_both_pictures():
    source = """claim: A write is stored.
picture: store
question: Does it stay?
start: elect S1; settle

Ann: v3 put S1 x=1
settle
" Ann writes x.
"""
    stage = Stage(played(parse("not-in-the-library", source)))
    run = json.loads(json.dumps(frames.record_stage(stage)))
    assert [beat["caption"] for beat in run["stage"]["beats"]] == ["Does it stay?", "Ann writes x."]
    step = run["stage"]["stops"][0]["step"]
    request = {name: run[name] for name in ("code", "title", "storyboard")}
    for script in (run["stage"], run["stage"]["other"]):
        reply = send_request(
            cluster=1, step=step, opening=step, picture=script["picture"], **request
        )
        assert reply["shown"]["stage"]["beats"] == script["beats"]


def test_a_level_names_a_step_on_the_way_and_resumes_with_its_commands(lessons_dir: Path):
    lines = [
        "partition 12|3",
        "time out S1",
        "sleep 0.1",
        "partition 1|23",
        "crash S2",
        "restart S2",
    ]
    send_request(cluster=1, tries="3.4", code="", step=0)
    for line in lines:
        reply = send_request(cluster=1, hears={"stage": {"do": "run", "words": line}})
    resumed = send_request(cluster=2, tries="3.4", code=reply["code"], step=10**6)
    for stage in (reply["shown"]["stage"], resumed["shown"]["stage"]):
        welcome, *texts = [line["text"] for line in stage["prompt"]["lines"]]
        assert welcome.startswith("Use commands like: time out S1")
        assert texts.pop(4).startswith("This replaces the earlier cuts")
        assert texts == [f"$ {one}" for one in lines]
        assert stage["goals"][0]["note"].startswith("Only S1 won term 1. You have")
        assert "forgot" in stage["beats"][-1]["caption"]
        assert "used 5 of 8" in stage["goals"][0]["note"]


def test_an_exercise_is_still_graded_after_python_restarts(lessons_dir: Path):
    chapter, exercise = exercise_by_id("3.2")
    solved = Run.from_scene(parse(exercise.name, next(chapter.attempts(exercise)).text))
    code = make_share_code(solved.setup, solved.decisions)
    (goal,) = send_request(cluster=1, tries="3.2", code="", step=10**9)["shown"]["stage"]["goals"]
    assert not goal["is_reached"]
    again = send_request(cluster=1, tries="3.2", code=code, step=10**9)
    assert again["shown"]["stage"]["goals"][0]["note"].startswith("You reached the goal")
    assert again["code"] == code


def test_a_page_finds_every_answer_sheet_in_the_folder(lessons_dir: Path):
    send_request(folder="")
    for id_, sheet in progress.sheets().items():
        assert re.search(sheet.pattern, str(folder.path_of(lessons_dir, id_))), id_


def test_browser_files_match_the_terminals_and_can_be_exported(lessons_dir: Path):
    text = send_request(exercise="3.1")["text"]
    assert (
        send_request(exercise="3.1", text=text.replace("answer 1:", "answer 1: A"))["done"] is False
    )
    assert "answer 1: A" in folder.path_of(lessons_dir, "3.1").read_text("utf-8")
    assert "Hint 1 of 3" in send_request(exercise="3.1", wants="hint")["said"]

    send_request(answers=[["3.1", 2, "B"], ["3.quiz", 1, "A"]])
    assert "answer 2: B" in send_request(exercise="3.1")["text"]
    assert "answer 1: A" in send_request(exercise="3.quiz")["text"]

    exported = send_request(folder="")["folder"]
    assert send_request(exercise="3.1", wants="reset")["text"] == text
    assert send_request(folder=exported)["said"].startswith("Imported")
    assert "answer 1: A" in send_request(exercise="3.1")["text"]
    assert not grade(lessons_dir, "3.1").passed
    assert "not a zip file" in send_request(folder="bm9uc2Vuc2U=")["error"]


def test_the_whole_member_is_assembled_in_the_page(
    lessons_dir: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setattr(grader_process, "sys", SimpleNamespace(platform="emscripten"))
    assert "lesson full" in send_request(exercise="17.1")["error"]
    for id_ in ("3.3", "4.5"):
        chapter, exercise = exercise_by_id(id_)
        assert send_request(exercise=id_, text=chapter.attempt(exercise, "solution.py"))["done"]
        text = send_request(exercise="17.1")["text"]
        assert f"def {exercise.name}(" in text
        assert send_request(exercise="17.1", text=text)["done"]


def test_each_scene_page_has_its_claim_above_its_stage():
    pages = scene_pages.pages()
    for name in scene_names():
        assert name in pages["scenes/index.md"]
        _, claim, stage = pages[f"scenes/{name}.md"].split("\n\n")[:3]
        assert claim.startswith(load_scene(name).claim)
        assert ("What to watch for" in claim) == ("data-at-start" in stage), name
        assert f'data-run="{name}"' in stage
    path = "_static/thumbnails/split.svg"
    picture = source_files.build_scene("split", has_python=True)[f"source/{path}"]
    assert f'src="../{path}"' in pages["scenes/index.md"]
    assert len(re.findall(f'<circle [^>]*fill="{VOTE}"', picture)) == 3


def test_wrong_code_comes_with_its_run_at_the_step_before_the_mistake(lessons_dir: Path):
    text = str(send_request(exercise="3.3")["text"]).replace(
        "raise NotImplementedError", "return True"
    )
    reply = send_request(exercise="3.3", text=text)
    code, _, step = str(reply["run"]).partition("@")
    script = send_request(cluster=1, code=code, step=10**9, title="")["shown"]["stage"]
    assert script["stops"][-1]["step"] == int(step) + 1
    assert "learnetcd tui" not in str(reply["said"])


def test_the_source_for_a_page_needs_only_the_standard_library(tmp_path: Path):
    python_runtime.pack_source(tmp_path / python_runtime.SOURCE)
    shutil.unpack_archive(tmp_path / python_runtime.SOURCE, tmp_path)
    program = "from learnetcd_book import in_page, exercises_in_page\n"
    program += "from learnetcd.stepping.prompt.kubeadm.manifest import *; parse(original(ETCD))"
    command = [sys.executable, "-E", "-S", "-c", program]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")
