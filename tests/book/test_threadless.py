"""The tiny edition without threads, as a browser runs it."""

import gc
import json
import shutil
import subprocess
import sys
import threading
from pathlib import Path

import pytest
import trio
import trio.lowlevel

from learnetcd import TinyCluster
from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import scenes
from learnetcd.tiny_stepper.frontends.scenarios.scene_run import play_scene
from learnetcd.util import platforms
from learnetcd_book import exercises_in_page, in_page, python_runtime, tiny_scenes
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter.cells import Lesson
from tests.suite.tiers import IS_LONG, sample_by_name


def no_thread(_):
    raise RuntimeError("can't start new thread")


@pytest.fixture
def browser(monkeypatch, tmp_path):
    monkeypatch.setattr(platforms, "IS_BROWSER", True)
    monkeypatch.setattr(threading.Thread, "start", no_thread)
    monkeypatch.setattr(exercises_in_page, "LESSONS_FOLDER", tmp_path)
    monkeypatch.setattr(in_page, "scenes", {})


def ask(**request):
    return json.loads(in_page.reply(json.dumps({"cluster": 1, **request})))["shown"]["stage"]


def beat_of(script):
    return script["beats"][script["number"] - script["first"]]


@pytest.mark.parametrize("name", sorted(scenes()) if IS_LONG else sample_by_name([*scenes()], 8))
def test_a_scene_has_the_same_beats_as_in_a_thread(name, request):
    expected = play_scene(scenes()[name]).beats()
    request.getfixturevalue("browser")
    assert play_scene(scenes()[name]).beats() == expected


def test_two_worlds_take_turns_and_leave_the_thread_as_it_was(browser):
    before = sys.gettrace(), sys.get_asyncgen_hooks()
    first, second = TinyCluster(seed=1), TinyCluster(seed=2)
    first.put("x", "1")
    second.put("x", "2")
    assert (first.get("x"), second.get("x")) == ("1", "2")
    assert (sys.gettrace(), sys.get_asyncgen_hooks()) == before
    assert not trio.lowlevel.in_trio_run()


def test_a_world_runs_inside_a_program(browser):
    async def main():
        revision = TinyCluster().put("x", "1")
        await trio.lowlevel.checkpoint()
        return revision

    assert trio.run(main) == 1


def test_a_freed_world_ends_before_the_next_job(browser):
    cluster = TinyCluster()
    nursery = cluster._run._engine[1].world.nursery
    assert nursery.child_tasks
    del cluster
    gc.collect()
    TinyCluster()
    assert not nursery.child_tasks


def test_a_hook_may_read_input_but_not_step(browser, monkeypatch):
    monkeypatch.setattr("builtins.input", lambda prompt="": "yes")
    cluster, answers = TinyCluster(), []
    cluster.on(lambda member, verb, subject: (answers.append(input()), cluster.step()))
    with pytest.raises(UserError, match="middle of a step"):
        cluster.put("x", "1")
    assert set(answers) == {"yes"}


def test_a_notebooks_cluster_writes_no_copy(browser, tmp_path):
    folder.start(tmp_path, only=[])
    assert Lesson(3, tmp_path).my_cluster().put("x", "1") == 1
    assert not (tmp_path / "my_etcd").exists()


def test_etcdctl_says_that_it_needs_a_thread(browser):
    with pytest.raises(UserError, match="needs a thread"):
        TinyCluster(v3=True).etcdctl("get x")


def test_python_takes_over_at_the_recordings_beat_and_plays_a_what_if(browser):
    recorded = tiny_scenes.record_scene(scenes()["first-leader"], has_code=False)["stage"]
    script = ask(scene="first-leader", beat=3, picture="raft")
    assert (script["title"], script["stops"]) == (recorded["title"], recorded["stops"])
    assert beat_of(script) | {"code": None} == recorded["beats"][3]
    script = ask(hears={"stage": {"do": "toggle", "target": "link 1 2"}})
    assert (script["number"], script["has_left_scene"], script["notice"]) == (4, True, "")


def test_a_scene_runs_the_methods_that_are_solved_on_the_site(browser, tmp_path):
    chapter, exercise = exercise_by_id("3.6")
    path = exercises_in_page.ensure_exercise_file("3.6")
    exercises_in_page.save(path, chapter.attempt(exercise, "second.py"))
    assert exercises_in_page.solved_methods() == {}
    exercises_in_page.progress().record("3.6", ExerciseResult(True, ""))
    script = ask(scene="vote-memory", beat=2, picture="raft")
    assert script["title"].endswith("(on your etcd)")
    lines = [line["text"].strip() for line in beat_of(script)["code"]["lines"]]
    assert all(line.removesuffix(" …") in path.read_text("utf-8") for line in lines)
    assert ask(hears={"stage": {"do": "toggle", "target": "link 1 2"}})["notice"] == ""
    folder.reset(tmp_path, "3.6")
    assert exercises_in_page.solved_methods() == {}


WITHOUT_IO = """
import select, socket, sys, threading
del select.epoll, socket.socketpair, threading.Thread.start
from learnetcd.util import platforms
platforms.IS_BROWSER = True
import learnetcd, trio
assert "unpatched" in trio.__file__
cluster = learnetcd.TinyCluster()
print(cluster.put("x", "1"))
cluster._run.close()
print(cluster.run_program(trio.sleep, 1), trio.run(trio.sleep, 0.001))
trio.run(trio.open_tcp_stream, "127.0.0.1", 1)
"""


@pytest.mark.outside
def test_the_trio_that_the_site_ships_runs_without_sockets(tmp_path: Path):
    python_runtime.pack_source(tmp_path / python_runtime.SOURCE)
    shutil.unpack_archive(tmp_path / python_runtime.SOURCE, tmp_path)
    command = [sys.executable, "-E", "-S", "-c", WITHOUT_IO]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=300)
    assert done.stdout == "1\nNone None\n"
    assert "needs real servers" in done.stderr
