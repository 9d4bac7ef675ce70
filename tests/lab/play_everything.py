"""Plays shipped runs on the stage in a browser, with one instance of the site's Python."""

from collections.abc import Iterator
from pathlib import Path

from playwright.sync_api import Error, Page

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language import limits
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.json_form import to_json
from learnetcd.views.widgets.stage_page import render_stage_page
from learnetcd_book.storyboards import storyboard_to_json
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.terminal.pages import played
from tests.samples.shipped import RUNS, drawn_names
from tests.suite.tiers import IS_LONG, sample_by_name

PLAY = Path(__file__).with_suffix(".js").read_text(encoding="utf-8")

MAX_NUMBER = limits.NUMBER.high
LARGE_NUMBERS = f"""\
claim: Numbers may be large.
picture: store
setup: profile etcd-3.5; disks files; knob keep_entries {MAX_NUMBER}; knob snapshot_entries 3

elect S1
put S1 x=1 ttl:{limits.TTL.high}
put S1 x=2 prev_index:{MAX_NUMBER}
v3 put S1 x=1
v3 lease S1 grant {limits.LEASE_TTL.high} id:{MAX_NUMBER}
settle
v3 get S1 x revision:{MAX_NUMBER}
v3 watch S1 x revision:{MAX_NUMBER}
v3 compact S1 2
v3 compact S1 {MAX_NUMBER}
settle
v3 put S1 x=2
step 3
crash S2 torn {limits.TEAR.high}
restart S2
settle
"""
"""A browser's Python has 32-bit sizes, and a reader can type numbers of 64 bits."""


def runs() -> Iterator[tuple[str, Session]]:
    yield "large numbers", played(parse("large-numbers", LARGE_NUMBERS))
    # `test_overlaps.py` draws all of them in a browser, with this machine's faster Python.
    for name in drawn_names() if IS_LONG else sample_by_name(drawn_names(), 3):
        for session in RUNS[name]():
            yield name, session


def requests() -> Iterator[tuple[str, dict[str, object], object]]:
    """A name, what a page sends to open it, and the stops that this machine's Python finds."""
    for name, session in runs():
        step, view = session.view().step, Stage(session).view()
        request = {"code": session.share_code(), "title": name, "opening": step, "step": step}
        request |= {"disks": "disks" in view.layers, "storyboard": storyboard_to_json(session)}
        yield name, request, to_json(view.stops)
    for chapter in chapters():
        for exercise in chapter.exercises:
            if isinstance(exercise, MakeIt | BreakIt):
                id_ = chapter.id_of(exercise)
                yield f"exercise {id_}", {"tries": id_, "code": "", "step": 0}, None


def failures(page: Page, folder: Path, site: str) -> list[str]:
    """Play everything in a page of a site, and return what went wrong."""
    (folder / "play.html").write_text(render_stage_page(Session.open()), encoding="utf-8")
    page.emulate_media(reduced_motion="reduce")
    page.goto(f"{site}/play.html")
    found = []
    for name, request, stops in requests():
        try:
            if page.evaluate(PLAY, request) != stops and stops is not None:
                found.append(f"{name}: the browser's Python finds other beats")
        except Error as error:
            found.append(f"{name}: {error.message.splitlines()[0]}")
    return found
