"""The Python side of the stage in a browser: its commands, its scripts, and the exported page."""

import json
import re
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from learnetcd.views.figures.previews import MAX_BEATS, animation, film_strip, select_key_beats
from learnetcd.views.widgets import scripts
from learnetcd.views.widgets.bridge import PRELOADED_BEATS
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd.views.widgets.stage_script import build_recorded_script, build_script_since


def command(bridge: StageBridge, **fields: object) -> dict[str, Any]:
    bridge.handle_message({"stage": fields, "id": "a1"})
    state = json.loads(json.dumps(bridge.display_state()))
    assert state["responds_to"] == "a1"
    return state["stage"]


def current(script: dict[str, Any]) -> dict[str, Any]:
    return script["beats"][script["number"] - script["first"]]


def test_the_stage_shows_a_step_within_a_beat():
    bridge = StageBridge.for_session(Session.open(members=3, profile="paper", seed=7))
    assert current(command(bridge, do="next"))["last"] == bridge.display_state()["step"] > 0
    command(bridge, do="key", words="e")  # stops within a beat
    assert current(command(bridge, do="show"))["last"] == bridge.display_state()["step"]


def test_the_browser_gets_the_beats_around_the_current_one():
    stage = Stage.open("one-write", api="scene")
    step = stage.view().stops[12].step
    script = command(StageBridge.for_session(stage.session.full()), do="seek", step=step)
    assert (script["number"], script["first"]) == (12, 12 - PRELOADED_BEATS)
    assert len(script["beats"]) == 2 * PRELOADED_BEATS + 1
    assert current(script)["last"] == step


@pytest.mark.parametrize(
    "fields",
    [
        {"do": "drop", "target": "message 1-2-9-0"},
        {"do": "restart", "target": "member 1"},
        {"do": "toggle", "target": "link 1 9"},
        {"do": "seek", "step": 99},
        {"do": "tab", "words": "cloud"},
        {"do": "choose", "target": "S", "words": "qqqq", "index": 0},
        {"do": "choose", "target": "P", "words": "=", "index": 0},
        {"do": "why", "target": "cloud 9"},
    ],
)
def test_an_impossible_command_leaves_a_notice_and_changes_nothing(fields: dict[str, object]):
    bridge = StageBridge.for_session(Session.open(members=3))
    script = command(bridge, **fields)
    assert script["notice"]
    assert script["pane"] is None
    assert bridge.display_state()["step"] == 0
    assert command(bridge, do="show")["notice"] == ""


def test_a_run_from_a_share_code_opens_where_its_scene_does():
    stage = Stage.open("catch-up-from-log", api="scene")
    session, opening = Session.load(stage.session.full().share_code()), stage.view().stops[0].step
    session.seek(opening)
    assert opening > 0
    assert Stage(session, opening).view().stops == stage.view().stops


def test_a_recorded_script_covers_the_requested_steps_without_moving_the_session():
    stage = Stage.open("one-write", api="scene")
    before = stage.view()
    steps = [stop.step for stop in before.stops[3:8]]
    script = build_recorded_script(stage, 60, steps[0], steps[-1])
    assert [beat["last"] for beat in script["beats"]] == steps
    assert [stop["step"] for stop in script["stops"]] == steps
    assert len(build_recorded_script(stage, 2, steps[0], steps[-1])["beats"]) == 3
    assert stage.view() == before


def test_a_class_gets_the_beats_that_it_missed_and_none_of_the_future():
    stage = Stage.open("first-leader", api="scene")
    steps = [stop.step for stop in stage.seek(3).stops]
    assert [beat["last"] for beat in build_script_since(stage, steps[1], 5)["beats"]] == steps[2:4]
    assert [beat["last"] for beat in build_script_since(stage, steps[3], 5)["beats"]] == steps[3:4]


def test_the_joined_script_has_no_module_syntax_left():
    assert re.findall(r"^(?:import|export)\b.*", scripts.script("player/widget.js"), re.M) == []


def texts_of(svg: str) -> list[str]:
    return [node.text or "" for node in ElementTree.fromstring(svg).iterfind(".//{*}text")]


@pytest.mark.parametrize("members", [1, 2, 4, 7])
def test_an_animation_is_one_image_with_every_caption_and_no_markup_of_the_user(
    members: int, tmp_path: Path
):
    session, file = Session.open(members=members), tmp_path / "run.svg"
    for line in ("elect S1", "put S1 <a>=&", "settle", "crash S1"):
        session.act(line)
    assert main(["export", session.share_code(), "--format", "animation", "-o", str(file)]) == 0
    svg = file.read_text(encoding="utf-8")
    assert "<a>=&" in texts_of(svg)
    letters = "".join("".join(texts_of(svg)).split())  # a caption is drawn in parts
    assert all(beat.caption.replace(" ", "") in letters for beat in Stage(session).beats())
    assert not re.search("<script|href=|url\\(", svg)


def test_a_run_that_is_too_long_for_an_animation_is_not_cut_short_silently():
    session = Session.open(members=1)
    for _ in range(MAX_BEATS):
        session.crash(1)
        session.restart(1)
    with pytest.raises(UserError, match="--from"):
        animation(session)
    assert "crashed" in texts_of(animation(session, 5, 9))


def test_a_strip_shows_three_different_moments_in_order():
    stage = Stage.open("cut-leader", api="scene")
    beats = select_key_beats(stage, 3)
    assert [beat.kind for beat in beats] == ["elected", "request", stage.beats()[-1].kind]
    assert "stale" in beats[1].caption  # the decisive beat
    assert texts_of(film_strip(stage)).count("leader") == 2 + 2 + 1


@pytest.mark.parametrize("form", ["html", "animation"])
@pytest.mark.parametrize("options", [["--picture", "now"], ["--to", "999"]])
def test_an_export_of_the_stage_rejects_impossible_options(form: str, options: list[str]):
    code = Stage.open("split", api="scene").session.full().share_code()
    assert main(["export", code, "--format", form, *options]) == 2


def test_the_next_beat_is_an_action_of_the_controller():
    controller = Controller(Stage.open("first-leader", api="scene").session)
    controller.goal = "term 9"
    controller.do("next_beat")
    assert (controller.stage.view().number, controller.goal) == (1, "")
    for member in controller.session.view().members:
        controller.do("choose_member", str(member.id))
        controller.do("crash")
    for _ in range(10):  # messages in flight are still lost, one beat each
        controller.do("next_beat")
    assert controller.was_rejected
    assert controller.notice.startswith("Nothing can happen")
