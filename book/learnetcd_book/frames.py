"""Frames: a run recorded step by step, so that the widget works without a Python kernel.

    record_run(session, "...")  {"walks": {"step": [frame, ...]}, "pieces": {"ring": ["<svg ..."]}}
    pack_run(recorded)          the same, compressed and base64-encoded

This module presses the keys that step through the run, as a notebook user would, and records what
the widget sends to the browser. The book's page runs the widget's own script and responds to it
from this recording (`theme/book.js`), so the notebooks and the book share one stepper.

A *frame* is what the widget shows at one step. A *walk* is the list of frames that a reader sees by
pressing one key repeatedly, and each step at which it pauses is a *stop*.

Most panes do not change from one step to the next. Each distinct pane text is stored once and
referenced by index, which keeps a run to a few tens of kilobytes.

Left out: keys that would change the run. They are grayed out, and pressing one shows which command
to type instead.
"""

from __future__ import annotations

import base64
import json
import zlib
from dataclasses import asdict, replace
from typing import Any

from learnetcd.controller.keys import KEYS
from learnetcd.figures.svg import element
from learnetcd.session.session import Session, StepSize
from learnetcd.simulator.language.library import scene_names
from learnetcd.stage import Stage
from learnetcd.widgets import panes
from learnetcd.widgets.browser_bridge import KEYS_BY_BROWSER_NAME, BrowserBridge
from learnetcd.widgets.stage_script import build_poster, build_switchable_script
from learnetcd.widgets.transcript import Transcript
from learnetcd_book.storyboards import storyboard_to_json

MAX_STOPS = 60
"""The most stops in a walk. Longer walks are omitted to keep the book small, except for the walk
through changes, which is truncated.
"""

STEP_ACTIONS = {"step": StepSize.MESSAGE, "next_change": StepSize.CHANGE, "effect": StepSize.EFFECT}
"""The actions that step forward, and their step sizes."""

SEEK_ACTIONS = ("back", "first", "last", "landmark_before", "landmark_after", "run", "safety")
"""Other actions that need only the recorded frames."""

SPEED = "a step a second"

Frame = dict[str, object]


class PaneTexts:
    """The texts of each pane, each stored once and referenced by index."""

    def __init__(self) -> None:
        self.indexes: dict[str, dict[str, int]] = {name: {} for name in panes.TITLES}

    def intern(self, name: str, text: str) -> int:
        """Return a text's index, adding the text if it is new."""
        indexes = self.indexes[name]
        return indexes.setdefault(text, len(indexes))

    def by_pane(self) -> dict[str, list[str]]:
        """Return the texts grouped by pane, since similar neighbors compress well."""
        return {name: list(indexes) for name, indexes in self.indexes.items()}


def record_run(session: Session, fallback_message: str) -> dict[str, object]:
    """Record from the current step to the end. All other keys show `fallback_message`."""
    texts = PaneTexts()
    walks = {
        action: record_walk(session, action, texts)
        for action in STEP_ACTIONS
        if estimate_frame_count(session, action) <= MAX_STOPS
    }
    if "next_change" not in walks:
        walks["next_change"] = record_walk(session, "next_change", texts)
    walks.setdefault("step", walks["next_change"])
    actions = {
        name: key.action
        for name, key in KEYS_BY_BROWSER_NAME.items()
        if key.action in (*walks, *SEEK_ACTIONS)
    }
    # A CSS selector for the keys that work in the recording. The page grays out the others.
    offered = ", ".join(f"[data-key='{name}']" for name in actions)
    return record_stage(Stage(session), fallback_message, texts) | {
        "walks": walks,
        "marks": sorted({mark.step for mark in session.landmarks()}),
        "acts": actions,
        "greyed": f":not({offered}, [data-target^='step '])",
    }


def record_stage(stage: Stage, fallback_message: str, texts: PaneTexts) -> dict[str, object]:
    """Record the animated stage, and the first frame of Inspect, the detailed view.

    That is enough for the site, where Python computes the later frames.
    """
    session = stage.session.full()
    view = session.view()
    first = capture_frame(BrowserBridge(session), texts)
    # Python finds the title and the captions of a library scene by its name.
    scene_title = view.scene if view.scene in scene_names() else stage.view().title
    return {
        "code": session.share_code(),
        "title": scene_title,
        "stage": build_switchable_script(stage, MAX_STOPS, view.step, view.length),
        "storyboard": storyboard_to_json(session),
        "panes": [
            {"name": name, "title": title, "folded": name in panes.FOLDED}
            for name, title in panes.TITLES.items()
            if name != "why"  # its answers are computed on request
        ],
        "pieces": texts.by_pane(),
        "walks": {"step": [first]},
        "marks": [],
        "acts": {},
        "keys": list(KEYS_BY_BROWSER_NAME),
        "greyed": "",
        "needs": fallback_message,
        "refusal": element("p", fallback_message, class_="notice"),
    }


def estimate_frame_count(session: Session, action: str) -> int:
    """Return an upper bound on a walk's frames, capped at `MAX_STOPS` + 1."""
    beginning = session.view().step
    at_most = session.view().length - beginning + 1  # each stop advances by at least one step
    if at_most <= MAX_STOPS:
        return at_most
    count = 1
    while count <= MAX_STOPS and _has_steps_ahead(session):
        session.forward(STEP_ACTIONS[action])
        count += 1
    session.seek(beginning)
    return count


def _has_steps_ahead(session: Session) -> bool:
    view = session.view()
    return view.step < view.length


def record_walk(session: Session, action: str, texts: PaneTexts) -> list[Frame]:
    """Record up to `MAX_STOPS` frames, one per stop, and then rewind the session."""
    beginning = session.view().step
    label = next(key.label for key in KEYS if key.action == action)
    bridge = BrowserBridge(session)
    frames = [capture_frame(bridge, texts)]
    while _has_steps_ahead(session) and len(frames) < MAX_STOPS:
        bridge.press(label)
        frames.append(capture_frame(bridge, texts))
    session.seek(beginning)
    return frames


def capture_frame(bridge: BrowserBridge, texts: PaneTexts) -> Frame:
    """Capture what the widget shows now, plus the panes that differ while the run is playing."""
    state = replace(bridge.controller.view_state(), speed=SPEED)
    running_state = replace(state, running=True)
    bodies = panes.render_panes(state, bridge.render_prompt())
    return {
        "title": panes.page_title(state),
        "step": state.view.step,
        "said": panes.screen_reader_text(state),
        "where": panes.position_text(state),
        "bodies": {name: texts.intern(name, text) for name, text in bodies.items()},
        "running": {
            "head": texts.intern("head", panes.render_header(running_state)),
            "keys": texts.intern("keys", panes.render_keys(running_state)),
        },
    }


def pack_run(run: object) -> str:
    """Compress a run and encode it in base64."""
    plain = json.dumps(run, ensure_ascii=False)
    return base64.b64encode(zlib.compress(plain.encode(), zlib.Z_BEST_COMPRESSION)).decode()


def collapsible_stepper(name: str) -> str:
    """Return a collapsible element that contains the stepper for the run `name`."""
    summary = f"<summary>Step through <code>{name}</code> here</summary>"
    return f'<details class="frames" data-run="{name}" data-at-start>{summary}</details>'


def stage_element(name: str, *, following: str = "", has_poster: bool = False) -> str:
    """Return the HTML element that shows the run `name` on the stage, already unfolded.

    `following` is the address of the page that it offers at the end. With `has_poster`, it shows
    the scene's key moment until the reader starts it.
    """
    summary = element("summary", f"The run {name}")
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
    """Return the contents of `runs/NAME.js`. `command` opens the same run elsewhere."""
    fallback_message = (
        f"This is a recorded run. To change or continue it, run {command} or learnetcd lab."
    )
    session = stage.session.full()
    if session.history.is_incident:
        notice = "" if has_python else f"To repair it, run {command}"
        return incident_script(name, session, notice)
    if has_python:
        run = record_stage(stage, fallback_message, PaneTexts())
    else:
        run = record_run(session, fallback_message)
    script: Any = run["stage"]
    script["poster"] = build_poster(stage, len(script["stops"]) - 1)
    if has_python:  # the goals are listed while Python starts
        script["goals"] = [asdict(goal) for goal in stage.goals()]
    return _as_script(name, run)


def incident_script(name: str, session: Session, notice: str) -> str:
    """Return `runs/NAME.js` for an incident: its alert, shown while Python starts."""
    step = session.view().step
    still = {"interactive": False, "notice": notice, "stops": [{"step": step}], "layers": []}
    run = {
        "code": session.share_code(),
        "title": name,
        "stage": BrowserBridge(session).stage.script() | still,
        "walks": {"step": [{"step": step}]},
        "panes": [],
        "marks": [],
    }
    return _as_script(name, run)


def transcript_script(name: str, transcript: Transcript) -> str:
    """Return `runs/NAME.js` for a transcript: its first picture, shown while Python starts."""
    bridge = BrowserBridge.for_transcript(transcript).stage
    script = bridge.script() | {"interactive": False}
    run = record_stage(bridge.stage, "Python is not running.", PaneTexts())
    return _as_script(name, run | {"stage": script, "transcript": asdict(transcript)})


def _as_script(name: str, run: object) -> str:
    return f'learnetcdRun("{name}", "{pack_run(run)}");\n'
