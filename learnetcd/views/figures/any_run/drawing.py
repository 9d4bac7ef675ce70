"""Draws an excerpt of a run on a sheet."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import permutations
from math import inf
from typing import NamedTuple

from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.diagram.order import is_grouped, lane_order
from learnetcd.stepping.stage.model import Member, Sides, partitions_in
from learnetcd.stepping.stage.pictures.catalog import RAFT
from learnetcd.stepping.stage.run import Beats
from learnetcd.views.figures.any_run.bands import build_bands, late_arrows
from learnetcd.views.figures.any_run.excerpt import Excerpt, earliest_beat, excerpt_of
from learnetcd.views.figures.any_run.wording import RunWording
from learnetcd.views.figures.figure import Figure
from learnetcd.views.figures.stage.colors import DIM
from learnetcd.views.figures.svg import Markup
from learnetcd.views.figures.whole_scene.lanes import Lanes, lane_shares
from learnetcd.views.figures.whole_scene.log_panels import add_logs
from learnetcd.views.figures.whole_scene.sequence import Diagram
from learnetcd.views.figures.whole_scene.sheet import Sheet

MAX_CAUSES = 100
MAX_REPLAYED_STEPS = 40_000
"""About ten idle minutes of three members. Of a longer run, only the end is divided into beats."""
MAX_FINAL_ENTRIES = 10
MAX_REORDERED_MEMBERS = 5
MIN_ROWS_AFTER_NAMES = 12
"""With fewer rows to go, the names at the foot are near enough."""
OMISSIONS = (
    "left out: heartbeats, no-ops, retries and replies that decide nothing",
    "a skipped number is a step without a caption",
)


class Format(NamedTuple):
    """The sizes of a figure, in points."""

    margin: float
    min_width: float
    min_lane_width: float
    names_every: float
    """After this height, the names of the lanes are repeated."""


IMAGE = Format(margin=140, min_width=425, min_lane_width=62, names_every=380)
PANE = Format(margin=104, min_width=350, min_lane_width=44, names_every=inf)


def draw_run(run: Beats, first_step: int = 0) -> Figure:
    """Draw a run, from the beat that has a step up to its current one."""
    view = run.view()
    wanted = sum(stop.step < first_step for stop in view.stops)
    first = max(wanted, earliest_beat(view.stops, view.number, MAX_CAUSES))
    excerpt = excerpt_of(run, view, first, view.number, is_played=False)
    return lay_out(excerpt, IMAGE).sheet.figure(view.title)


def draw_session(session: Session, first_step: int, last_step: int) -> Figure:
    """Draw the beats that have some of the simulator's steps. The session does not move."""
    with session.lock:
        original = session.history
        history = History(original.timeline.fork(last_step), original.origin)
        history.setup_steps = min(original.setup_steps, last_step)
        history.storyboard = original.storyboard
    stage = Stage(Session(history))
    if stage.view().stops[0].step >= first_step:
        stage.widen(MAX_REPLAYED_STEPS)
    if not stage.written_until():  # an author's captions belong to the scene's own picture
        stage.chosen_picture = RAFT
    return draw_run(stage, first_step)


def lay_out(excerpt: Excerpt, sizes: Format) -> Diagram:
    """Fill a sheet."""
    start = excerpt.steps[0].beat
    opening = replace(start, after=start.before, board=start.board_before, occurrences=())
    beats = [opening, *(step.beat for step in excerpt.steps)]
    end = beats[-1].after
    members = {member.id: member for beat in beats for member in beat.after.members}
    everyone = replace(end, members=tuple(members.values()))
    order = _best_order(members, partitions_in(beats))
    bands = build_bands(excerpt.steps, order, everyone)
    shares = lane_shares(bands, order)
    needed_width = round(sizes.margin + sizes.min_lane_width * sum(shares.values()))
    sheet = Sheet(sizes.margin, max(sizes.min_width, needed_width))
    lanes = Lanes(sheet, shares, everyone)
    wording = RunWording(beats, lanes, votes_are_saved=excerpt.votes_are_saved)
    diagram = Diagram(sheet, lanes, wording, late_arrows(bands), everyone)
    diagram.distance_to_go = lanes.width / 3
    diagram.add_head(opening.after)
    if excerpt.omits_start:
        omission = (
            f"The steps before this point, at {opening.after.now_ms / 1000:.1f} s, are left out."
        )
        sheet.add_remark(omission, lanes.middle, DIM)
    named_at = 0.0
    rows_left = sum(len(band.rows) for band in bands)
    for previous, band in zip(beats, bands, strict=False):
        is_due = sheet.y - named_at > sizes.names_every
        if is_due and rows_left >= MIN_ROWS_AFTER_NAMES and not diagram.has_open_arrows:
            named_at = sheet.y
            lanes.repeat_names()
        diagram.add_band(band, previous)
        rows_left -= len(band.rows)
    if sheet.y > sizes.names_every:
        lanes.add_names()
    lanes.add_roles(end)
    add_logs(sheet, "at the end", end, lanes, MAX_FINAL_ENTRIES)
    if lanes.has_clients and all(map(_has_no_write, end.members)):
        sheet.add_remark("No log has a write.", lanes.middle, DIM)
    if len(bands) > 1 or not bands[0].step.is_current:
        sheet.key |= dict.fromkeys(OMISSIONS, Markup())
    diagram.finish()
    return diagram


def _has_no_write(member: Member) -> bool:
    return member.reports_log and sum(tile.is_no_op for tile in member.log) == member.last_index


def _best_order(members: Iterable[int], partitions: Sequence[Sides]) -> tuple[int, ...]:
    """The order of the lanes in which the most partitions can be drawn as walls."""
    usual = lane_order(members, partitions)
    if len(usual) > MAX_REORDERED_MEMBERS or all(is_grouped(usual, one) for one in partitions):
        return usual
    return max(
        permutations(usual), key=lambda order: sum(is_grouped(order, one) for one in partitions)
    )
