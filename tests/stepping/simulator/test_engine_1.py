"""Runs and scenes from 0.17.0 and earlier. `make fast-test` repeats this on the compiled core."""

import ast
import json
import re
import subprocess
import sys
from dataclasses import fields, replace
from importlib import import_module

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.raft.config import Config
from learnetcd.old_files import engine_1
from learnetcd.old_files.engine_1.settings import CORRECTIONS, OldConfig
from learnetcd.old_files.setup_lines import SWITCHES
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.stepping.simulator.recording import Recording, make_recording
from learnetcd.stepping.simulator.setup import ENGINE, Setup
from learnetcd.stepping.simulator.share import make_share_code, read_code
from tests.support.paths import ROOT

RECORDINGS = sorted((ROOT / "tests/released/engine_1").glob("*.recording"))
"""Written by 0.17.0. Each is named after a switch that is off in it, and on which it depends."""


def test_the_samples_exist():
    assert len(RECORDINGS) >= 5


@pytest.mark.parametrize("path", RECORDINGS, ids=lambda path: path.stem)
def test_an_old_recording_ends_as_before_but_not_with_the_fix(path):
    recording = Recording.read(path)
    assert recording.setup.engine == 1
    assert recording.text() == path.read_text("utf-8")
    assert recording.play().length == len(recording.decisions)
    switch = path.stem.partition("-")[0]
    fixed = recording.setup.with_knobs(**{switch: 1 if switch == "correction_level" else True})
    with pytest.raises(UserError, match="recording"):
        replace(recording, setup=fixed).play()


@pytest.mark.parametrize("engine", [1, ENGINE])
def test_a_recording_and_a_share_code_keep_their_engine(engine):
    setup = Setup(engine=engine)
    text = make_recording(setup, [], "").text()
    assert (f"\nengine {engine}\n" in text) == (engine > 1)
    assert Recording.parse(text).setup == read_code(make_share_code(setup, [])).setup == setup


def test_a_later_engine_needs_a_later_version():
    with pytest.raises(UserError, match="later version"):
        Setup.parse([f"engine {ENGINE + 1}"])


@pytest.mark.parametrize(("engine", "is_noticed"), [(1, False), (ENGINE, True)])
def test_a_checksum_covers_what_a_watcher_receives(engine, is_noticed):
    scene = parse(
        "mine",
        f"claim: x.\nsetup: api v3; engine {engine}; knob keep_tombstones on\n"
        "start: elect S1; put S1 x=1; settle; delete S1 x; settle; v3 compact S1 3; settle\n\n"
        "watch S1 x revision:3\nsettle\n",
    )
    recording = make_recording(scene.setup, play(scene).decisions, "")
    changed = replace(recording, setup=scene.setup.with_knobs(keep_tombstones=False))
    _, difference = changed.play_until_divergence()
    assert bool(difference) == is_noticed


def test_every_new_run_has_the_current_engine_and_stays_v2():
    setups = [Setup(), Session.open().history.timeline.setup, parse("x", "claim: x.\n").setup]
    assert {(setup.engine, setup.api) for setup in setups} == {(ENGINE, "v2")}
    assert {type(setup.config(1)) for setup in setups} == {Config}


@pytest.mark.parametrize(
    "line",
    ["corrections on", "knob durable_changes on", "knob correction_level 1 S2"],
)
def test_a_line_that_asks_for_a_fix_is_still_read(line):
    assert Setup.parse(["profile etcd-3.5", line]) == Setup(profile="etcd-3.5")


@pytest.mark.parametrize(
    "line", ["corrections off", "fidelity 0", "knob simulate_server off", "knob correction_level 0"]
)
def test_a_line_that_asks_for_a_bug_needs_engine_1(line):
    text = f"claim: x.\nsetup: profile etcd-3.5; {line}"
    with pytest.raises(UserError, match="setup: engine 1"):
        parse("mine", text)
    assert not parse("mine", f"{text}; engine 1").setup.follows_etcd


def test_only_a_users_scene_without_an_engine_is_advised_to_try_the_old_one(tmp_path):
    scene = tmp_path / "mine.txt"
    scene.write_text("claim: x.\nstart: restart S1\n", "utf-8")
    with pytest.raises(UserError, match="setup: engine 1"):
        Session.open(str(scene))
    assert not parse("mine", "claim: x.\nsetup: engine 2").failure_advice
    assert not load_scene("cut-leader").failure_advice


def test_an_old_scene_has_the_corrections_that_it_does_not_turn_off():
    setup = Setup.parse(["knob hold_proposals off", "corrections on", "engine 1"])
    assert dict(setup.knobs) == {**CORRECTIONS, "hold_proposals": False}
    assert Setup.parse(setup.lines()) == setup


def test_switching_the_profile_of_an_early_run_changes_only_its_timer():
    setup = Setup.parse(["engine 1", "knob paper_timer on", "knob wait_for_disk off"])
    knobs = setup.with_profile("etcd-3.5").knobs
    assert dict(knobs) == {"paper_timer": False, "wait_for_disk": False}


def test_a_scene_may_name_every_switch():
    old, current = ({field.name for field in fields(kind)} for kind in (OldConfig, Config))
    assert old - current == set(SWITCHES)


def replaced_functions():
    text = "".join(path.read_text("utf-8") for path in (ROOT / "learnetcd/old_files").rglob("*.py"))
    return set(re.findall(r'^replace\(\s*(\w+),\s*"(\w+)"', text, re.MULTILINE))


def test_no_module_imports_a_replaced_function_by_name():
    """It would go on calling the current one."""
    replaced = replaced_functions()
    assert ("routing", "has_server") in replaced
    names = re.compile("|".join(name for _, name in replaced))
    for path in (ROOT / "learnetcd").rglob("*.py"):
        text = path.read_text("utf-8")
        imports = re.findall(r"^ *(from \S+ import (?:\([^)]*\)|.*))", text, re.MULTILINE)
        for line in filter(names.search, imports):
            (node,) = ast.parse(line).body
            module = node.module.rpartition(".")[2]
            for alias in node.names:
                if (module, alias.name) in replaced:  # but two modules may share a name
                    function = getattr(import_module(node.module), alias.name)
                    assert not hasattr(function, "__wrapped__"), path


@pytest.mark.outside
def test_only_an_old_file_imports_engine_1():
    program = f"""
import json, sys
from learnetcd import Cluster
Cluster.from_scene("cut-leader").put("x", "1")
before = "{engine_1.__name__}" in sys.modules
Cluster.load(sys.argv[1])
print(json.dumps([before, "{engine_1.__name__}" in sys.modules]))
"""
    output = subprocess.check_output([sys.executable, "-c", program, RECORDINGS[0]])
    assert json.loads(output) == [False, True]
