"""Recorded runs, with which the player works before Python has started, or without it.

    record_stage(stage)     {"stage": {"beats": [...]}, "code": "LE1-...", ...}
    pack_run(recorded)      the same, compressed and base64-encoded

A page runs the widget's own script, and responds to it from the recording (`theme/book.js`).
"""

import base64
import json
import zlib
from dataclasses import asdict
from typing import Any

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import scene_names
from learnetcd.stepping.stage import Stage
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.view_model.transcript_format import ID
from learnetcd.views.figures.svg import element
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd.views.widgets.stage_script import beat_to_json, build_poster, build_switchable_script
from learnetcd.views.widgets.transcript import Transcript
from learnetcd_book.storyboards import storyboard_to_json
from learnetcd_book.tiny_scenes import record_scene
from learnetcd_lessons.content.chapter import Chapter

MAX_STOPS = 60
"""A longer run is truncated, to keep the book small."""
TINY_PREFIX = "tiny."
"""It begins the name of a tiny scene's run, because a scene of the library may have its name."""
RESULT = "The result of the commands below. Run them to see each step."


def record_stage(stage: Stage, *, has_code: bool = False) -> dict[str, object]:
    """Record the beats from the current step on, and what Python needs to open the same run."""
    session = stage.session.full()
    view = session.view()
    # Python finds the title and the captions of a library scene by its name.
    scene_title = view.scene if view.scene in scene_names() else stage.view().title
    script = build_switchable_script(stage, MAX_STOPS, view.step, view.length, has_code=has_code)
    return {
        "code": session.share_code(),
        "title": scene_title,
        "stage": script,
        "storyboard": storyboard_to_json(session),
    }


def pack_run(run: object) -> str:
    """Compress a run and encode it in base64."""
    plain = json.dumps(run, ensure_ascii=False)
    return base64.b64encode(zlib.compress(plain.encode(), zlib.Z_BEST_COMPRESSION)).decode()


def run_name(chapter: Chapter, scene: str) -> str:
    """Return the name of the run that a chapter shows for a scene."""
    return TINY_PREFIX + scene if chapter.tiny_scene(scene) else scene


def collapsible_stepper(name: str) -> str:
    """Return a collapsible element that contains the stepper for the run `name`."""
    summary = f"<summary>Step through <code>{name.removeprefix(TINY_PREFIX)}</code> here</summary>"
    return f'<details class="frames" data-run="{name}" data-at-start>{summary}</details>'


def stage_element(name: str, *, following: str = "", has_poster: bool = False) -> str:
    """Return the HTML element that shows the run `name` on the stage, already unfolded.

    `following` is the address of the page that it offers at the end. With `has_poster`, it shows
    the scene's key moment until the reader starts it.
    """
    summary = element("summary", f"The run {name.removeprefix(TINY_PREFIX)}")
    at_start = None if has_poster else ""  # None omits the attribute
    return element(
        "details",
        summary,
        class_="frames stage",
        open="",
        data_run=name,
        data_following=following or None,
        data_at_start=at_start,
    )


def run_path(name: str) -> str:
    """Return where `theme/book.js` looks for a run."""
    return f"source/_static/runs/{name}.js"


def run_script(name: str, stage: Stage, command: str, has_python: bool) -> str:
    """Return the contents of `runs/NAME.js`. `command` opens an incident elsewhere."""
    session = stage.session.full()
    if session.history.is_incident:
        notice = "" if has_python else f"To repair it, run {command}"
        return incident_script(name, session, notice)
    run = record_stage(stage, has_code=not has_python)
    script: Any = run["stage"]
    script["poster"] = build_poster(stage, len(script["stops"]) - 1)
    if has_python:  # the goals are listed while Python starts
        script["goals"] = [asdict(goal) for goal in stage.goals()]
        if not script["goals"]:  # Next stops there, instead of downloading Python to go on
            for each in filter(None, (script, script.get("other"))):
                each["scene_end"] = session.view().length
    return _as_script(name, run)


def tiny_script(name: str, scene: Scenario, has_python: bool) -> str:
    """Return `runs/NAME.js` for a scene of the tiny edition."""
    return _as_script(name, record_scene(scene, has_code=not has_python))


def incident_script(name: str, session: Session, notice: str) -> str:
    """Return `runs/NAME.js` for an incident: its alert, shown while Python starts."""
    step = session.view().step
    still = {"interactive": False, "notice": notice, "stops": [{"step": step}], "layers": []}
    run = {
        "code": session.share_code(),
        "title": name,
        "stage": StageBridge.for_session(session).script() | still,
    }
    return _as_script(name, run)


def transcript_script(name: str, transcript: Transcript, *, shows_result: bool = False) -> str:
    """Return `runs/NAME.js` for a transcript: its first or last picture, until Python opens it."""
    bridge = StageBridge.for_transcript(transcript)
    script: dict[str, Any] = bridge.script() | {"interactive": False}
    run = record_stage(bridge.stage) | {"shows_result": shows_result}
    if shows_result:  # its first picture is empty, or about the previous transcript
        stop = script["stops"][script["number"]]
        while bridge.prompt.run_next_command():
            pass
        result = beat_to_json(bridge.beat) | {"caption": RESULT, "sentence": [RESULT], "why": ""}
        script |= {"stops": [stop], "number": 0, "first": 0, "beats": [result]}
        examples = [id_ for lines in transcript.id_lines for id_ in ID.findall(" ".join(lines))]
        run["ids"] = {example: bridge.prompt.with_real_ids(example) for example in examples}
    return _as_script(name, run | {"stage": script, "transcript": asdict(transcript)})


def _as_script(name: str, run: object) -> str:
    return f'learnetcdRun("{name}", "{pack_run(run)}");\n'
