"""The Python side of a web page, which holds the reader's clusters and grades exercises.

    {"cluster": 1, "code": "LE1-...", "step": 4, "title": "split"}    open the run of a share code
    {"cluster": 1, "tries": "3.2", "code": "", "step": 0}     open the cluster of an exercise
    {"cluster": 1, "playground": true, "code": "", "step": 0}    open the playground's cluster
    {"cluster": 1, "sandbox": {"do": "undo"}}                 a command for that cluster
    {"cluster": 1, "logs": "1 2 / 1", "code": "", "step": 0}    open a table of logs, or its run
    {"cluster": 1, "transcript": {"title": ..., "commands": [...]}}    open a chapter's transcript
    {"cluster": 1, "scene": "split", "beat": 2, "picture": "raft"}    open a tiny scene, or move it
    {"cluster": 1, "hears": {"stage": {"do": "next"}}}        the reader pressed a button
    {"exercise": "3.3"}                                       a draft (`exercises_in_page`)

A web worker calls this module (`theme/worker.js`). Requests and replies are JSON, in the same
format that the widget's script sends and displays in a notebook.
"""

import json
from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.stepping.playground.sandbox import Sandbox
from learnetcd.stepping.session import table_runs
from learnetcd.stepping.session.opening import from_logs
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator.log_tables.impossibility import ImpossibleLogsError
from learnetcd.stepping.simulator.log_tables.search import NoHistoryFoundError
from learnetcd.stepping.simulator.log_tables.table import parse_table
from learnetcd.stepping.simulator.share import read_code
from learnetcd.stepping.stage.pictures.log_table import table_grid
from learnetcd.view_model.json_form import to_json
from learnetcd.views.widgets.playground_bridge import PlaygroundBridge
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd.views.widgets.transcript import Transcript
from learnetcd_book.storyboards import storyboard_from_json

if TYPE_CHECKING:
    from learnetcd_book.tiny_in_page import SceneInPage

clusters: dict[int, StageBridge] = {}
"""The clusters of the page, by the numbers that the page gives them."""
sandboxes: dict[int, PlaygroundBridge] = {}
"""The playground's clusters, numbered in the same way."""
scenes: dict[int, SceneInPage] = {}
"""The scenes of the tiny edition, likewise."""


def reply(request: str) -> str:
    """Handle a request from the page; return "" if there is nothing new to show."""
    try:
        response = handle_request(json.loads(request))
    except UserError as error:
        response = {"error": str(error)}
    return json.dumps(response) if response else ""


def handle_request(request: dict[str, object]) -> dict[str, object]:
    """Carry out one of the requests listed above, and return what the page should show."""
    match request:
        case {"cluster": int(number), "tries": str(id_), "code": str(code), "step": int(step)}:
            clusters[number] = _open_exercise(id_, code, step, request)
        case {"cluster": int(number), "logs": str(text), "code": str(code), "step": int(step)}:
            try:
                session = _open_log_table(text, code)
            except (ImpossibleLogsError, NoHistoryFoundError) as error:
                return {"error": str(error), "grid": to_json(table_grid(parse_table(text)))}
            clusters[number] = bridge_at_step(step, session)
            table = table_runs.table_of(session.history.timeline)
            table_text = table.text() if table else ""
            return state_of(clusters[number]) | {"table": table_text}
        case {"cluster": int(number), "transcript": dict(fields)}:
            clusters[number] = StageBridge.for_transcript(Transcript(**fields))
            _show_requested_picture(clusters[number], request)
        case {"cluster": int(number), "code": str(code), "step": int(step), "title": str(title)}:
            clusters[number] = _open_run(code, title, step, request)
            _show_requested_picture(clusters[number], request)
        case {"cluster": int(number), "playground": True, "code": str(code), "step": int(step)}:
            sandboxes[number] = PlaygroundBridge(Sandbox.open(code, step), code)
            return sandboxes[number].state()
        case {"cluster": int(number), "sandbox": dict(command)}:
            return sandboxes[number].execute(command)
        case {"cluster": int(number), "scene": str(name), "beat": int(beat), "picture": str(shown)}:
            from learnetcd_book.tiny_in_page import SceneInPage  # lazy import: it takes a second

            if number not in scenes:
                scenes[number] = SceneInPage(name)
            scenes[number].go_to(beat, shown)
            return scenes[number].state()
        case {"cluster": int(number), "hears": dict(message)} if number in scenes:
            return scenes[number].state() if scenes[number].bridge.handle_message(message) else {}
        case {"cluster": int(number), "hears": dict(message)}:
            if not clusters[number].handle_message(message):
                return {}
        case _:
            from learnetcd_book import exercises_in_page  # lazy import: most pages have no exercise

            return exercises_in_page.handle_request(request)
    return state_of(clusters[number])


def _open_log_table(text: str, code: str) -> Session:
    """Open the run of a share code or, without one, a run that produces the logs in `text`."""
    session = Session.of(read_code(code)) if code else Session(from_logs(text))
    session.history.origin = replace(session.history.origin, heading=table_runs.HEADING)
    return session


def _open_exercise(id_: str, code: str, step: int, request: dict[str, object]) -> StageBridge:
    """Open an exercise's cluster, resuming the run of the share code if there is one."""
    from learnetcd_book import exercises_in_page  # lazy import: most pages have no exercise

    session = exercises_in_page.open_exercise(id_, code)
    heading = request.get("heading")
    if isinstance(heading, str):  # a level of the playground
        session.history.origin = replace(session.history.origin, heading=heading)
    bridge = bridge_at_step(step, session)
    bridge.prompt.is_open = True  # for the commands that its task lists
    return bridge


def _open_run(code: str, title: str, step: int, request: dict[str, object]) -> StageBridge:
    """Open the run of a share code. The request's optional fields say how to present it."""
    session = Session.of(replace(read_code(code), title=title))
    history = session.history
    if request.get("disks"):  # a share code does not say that each fsync is a beat
        history.origin = replace(history.origin, step_size=StepSize.EFFECT)
    storyboard = request.get("storyboard")
    if isinstance(storyboard, dict):
        history.storyboard = storyboard_from_json(storyboard)
    opening = request.get("opening")
    first_step = opening if isinstance(opening, int) else 0
    return bridge_at_step(step, session, first_step)


def _show_requested_picture(bridge: StageBridge, request: dict[str, object]) -> None:
    picture = request.get("picture")
    if isinstance(picture, str):
        bridge.controller.stage.show(picture)


def state_of(bridge: StageBridge) -> dict[str, object]:
    """What the page shows of a cluster, and the share code of its run."""
    run = bridge.controller.session.full()
    return {"shown": bridge.display_state(), "code": run.share_code()}


def bridge_at_step(step: int, session: Session, opening: int = 0) -> StageBridge:
    """Return a bridge to the session, positioned at this step or at the end of its run."""
    session.seek(min(step, session.view().length))
    return StageBridge.for_session(session, opening)
