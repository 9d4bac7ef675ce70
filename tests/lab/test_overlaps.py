"""Nothing on the stage overlaps, in shipped scenes and lectures. `make long` checks them all."""

import json
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from playwright.sync_api import Page

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.pictures import RAFT
from learnetcd.views.widgets.stage_page import render_stage_page
from learnetcd.views.widgets.stage_script import build_script
from tests.lab.conftest import PAGE_ERRORS
from tests.samples.shipped import drawn_runs
from tests.stepping.stage.test_after_a_fault import partitioned_write

OVERLAPS = (Path(__file__).parent / "overlaps.js").read_text(encoding="utf-8")
BOARD_OVERLAPS = (Path(__file__).parent / "board_overlaps.js").read_text(encoding="utf-8")
WIDTHS = (736, 390)
"""A column of the book, and a phone."""
MAX_BEATS = 60


def runs() -> Iterator[Session]:
    yield from (session for name, session in drawn_runs() if not name.startswith("exercise"))
    for members in range(1, 8):
        session = Session.open(members=members, seed=7)
        for line in ("elect S1", "put S1 x=1", "settle"):
            session.act(line)
        session.seek(0)
        yield session


def geometry(frame: dict[str, Any]) -> object:
    """What decides the places and sizes in a frame. Most frames of a course are alike in this."""
    electing = {meter["owner"] for meter in frame["meters"] if meter["kind"] == "votes"}
    labeled = [message for message in frame["messages"] if message["label"]]
    return (
        len(frame["violation"]) // 25,
        [
            (member["role"] == "leader", member["voted_for"] in electing, len(member["notes"]))
            for member in frame["members"]
        ],
        [link["a_to_b"] and link["b_to_a"] for link in frame["links"]],
        [(message["sender"], message["receiver"], len(message["label"])) for message in labeled],
        [(meter["slots"], len(meter["text"]) // 4) for meter in frame["meters"]],
        max(
            (len(tile["text"]) for member in frame["members"] for tile in member["log"]), default=0
        ) // 3,
    )  # fmt: skip


def distinct_frames(scripts: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    found: dict[str, dict[str, Any]] = {}
    for script in scripts:
        for beat in script["beats"]:
            frame = beat["after"]
            item = {"title": script["title"], "layers": script["layers"], "frame": frame}
            item["forms"] = beat.get("forms", {})
            item["button"] = script["switch"]
            found.setdefault(repr((script["layers"], script["switch"], geometry(frame))), item)
    return sorted(
        found.values(), key=lambda item: (len(item["frame"]["members"]), item["frame"]["violation"])
    )


def board_script(script: dict[str, Any]) -> dict[str, Any]:
    """Only what the check needs, since most of a script is its frames."""
    beats = [
        beat
        | {"before": frame, "ready": frame, "after": frame, "waypoints": [], "board_before": None}
        for beat in script["beats"]
        for frame in [beat["after"] | {"members": [], "links": [], "messages": []}]
    ]
    return script | {"beats": beats, "interactive": True}


def overlaps(page: Page, check: str, items: list[dict[str, Any]]) -> list[str]:
    page.emulate_media(reduced_motion="reduce")
    page.goto("about:blank")  # a page can define its `stage` only once
    page.set_content(render_stage_page(Session.open()))
    page.evaluate("stage.element.classList.remove('fills')")
    found = []
    for width in WIDTHS:
        page.set_viewport_size({"width": width, "height": 1000})
        page.wait_for_function(f"stage.element.matches('.narrow') === {width} < 600")
        found += [f"{width}: {overlap}" for overlap in page.evaluate(check, json.dumps(items))]
    return found


def test_nothing_overlaps_in_shipped_runs_or_with_any_number_of_members(page: Page):
    clusters, boards = [], []
    for stage in map(Stage, runs()):
        if stage.view().beat.board:
            boards.append(board_script(build_script(stage, MAX_BEATS)))
        stage.show(RAFT)
        clusters.append(build_script(stage, MAX_BEATS))
    assert boards
    found = overlaps(page, OVERLAPS, distinct_frames(clusters))
    assert found + overlaps(page, BOARD_OVERLAPS, boards) == []
    assert PAGE_ERRORS == []


def test_no_message_rests_beyond_a_cut(page: Page):
    scripts = [build_script(partitioned_write(members), MAX_BEATS) for members in (3, 5)]
    assert overlaps(page, OVERLAPS, distinct_frames(scripts)) == []
