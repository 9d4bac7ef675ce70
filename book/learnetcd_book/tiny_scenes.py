"""The scenes that a chapter plays on the tiny edition, recorded for its page.

A recording is of our code. Python plays the scene again, on the reader's (`tiny_in_page`).
"""

from functools import lru_cache
from typing import Any

from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.scene_run import play_scene
from learnetcd.tiny_stepper.runs.round_beats import RoundBeats
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.view_model.json_form import to_json
from learnetcd.view_model.pictures import RAFT, TITLES
from learnetcd.views.pages.editions import page_of_beat
from learnetcd.views.widgets.stage_script import beats_around, build_poster


@lru_cache(maxsize=16)
def played_scene(scene: Scenario) -> TinyRun:
    """Return a scene's run on our code. Its callers share it, so they must not move it."""
    return play_scene(scene)


def record_scene(scene: Scenario, *, has_code: bool) -> dict[str, object]:
    """Record a scene in its own picture and in the cluster's. Without Python, it needs its code."""
    run = played_scene(scene)
    beats = RoundBeats(run)
    pictures = {name: TITLES[name] for name in (RAFT, beats.picture)}
    script = _script(beats, has_code=has_code) | {"pictures": pictures}
    if beats.picture != RAFT:
        script["other"] = _script(RoundBeats(run, RAFT), has_code=has_code) | {"pictures": pictures}
    return {"scene": scene.name, "stage": script}


def _script(beats: RoundBeats, *, has_code: bool) -> dict[str, Any]:
    view = beats.view()
    script: dict[str, Any] = beats_around(beats, view, reach=len(view.stops)) | {
        "title": view.title,
        "picture": view.picture,
        "poster": build_poster(beats),
        "scene_end": view.stops[-1].step,
        "counts_from": 0,
        "is_live": False,
        "is_scene": True,
        "is_tiny": True,
    }
    for beat in *script["beats"], script["poster"]["beat"]:
        beat["code"] = None  # only a page of code can fold the answer to an exercise
    if has_code:
        script["code"] = [to_json(page_of_beat(beats, beat)) for beat in beats.beats()]
    return script
