"""Draws an excerpt of a run on a sheet."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import permutations
from math import inf
from typing import NamedTuple

from learnetcd.old_names.scenes import current_scene_name
from learnetcd.stepping.labels.requests import brief_label
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Frame
from learnetcd.stepping.stage.beats import titles
from learnetcd.stepping.stage.diagram.order import is_grouped, lane_order
from learnetcd.stepping.stage.model import Member, Sides, partitions_in
from learnetcd.stepping.stage.run import Beats
from learnetcd.views.figures.any_run.bands import build_bands
from learnetcd.views.figures.any_run.excerpt import Excerpt, excerpt_of, excerpt_of_history
from learnetcd.views.figures.any_run.state import StatePanel
from learnetcd.views.figures.any_run.summary import MAX_LISTED_REQUESTS
from learnetcd.views.figures.any_run.wording import RunWording
from learnetcd.views.figures.figure import Figure
from learnetcd.views.figures.stage.colors import DIM
from learnetcd.views.figures.svg import Markup
from learnetcd.views.figures.whole_scene.glosses import Gloss
from learnetcd.views.figures.whole_scene.lanes import Lanes, lane_shares
from learnetcd.views.figures.whole_scene.sequence import Diagram
from learnetcd.views.figures.whole_scene.sheet import Sheet

MAX_REORDERED_MEMBERS = 5
MIN_ROWS_AFTER_NAMES = 12
"""With fewer rows to go, the names at the foot are near enough."""
OMISSIONS = "left out: heartbeats, no-ops, retries and replies that decide nothing"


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
    first = max(1, sum(stop.step < first_step for stop in view.stops))
    excerpt = excerpt_of(run, view, first, view.number, is_played=False)
    return lay_out(excerpt, IMAGE).sheet.figure(view.title)


def draw_session(session: Session, first_step: int, last_step: int) -> Figure:
    """Draw some of the simulator's steps. The session does not move."""
    with session.lock:
        original = session.history
        history = History(original.timeline.fork(last_step), original.origin)
        history.setup_steps = min(original.setup_steps, last_step)
        history.storyboard = original.storyboard
    origin = history.origin
    title = titles.title(current_scene_name(origin.title), is_live=False, heading=origin.heading)
    return lay_out(excerpt_of_history(history, first_step), IMAGE).sheet.figure(title)


def lay_out(excerpt: Excerpt, sizes: Format) -> Diagram:
    """Fill a sheet."""
    start = excerpt.steps[0].beat
    opening = replace(start, after=start.before, board=start.board_before, occurrences=())
    beats = [opening, *(step.beat for step in excerpt.steps)]
    end = beats[-1].after
    members = {member.id: member for beat in beats for member in beat.after.members}
    everyone = replace(end, members=tuple(members.values()))
    order = _best_order(members, partitions_in(beats))
    bands, late = build_bands(excerpt.steps, order, everyone)
    shares = lane_shares(bands, order)
    needed_width = round(sizes.margin + sizes.min_lane_width * sum(shares.values()))
    sheet = Sheet(sizes.margin, max(sizes.min_width, needed_width))
    # A player's numbers have gaps, which would look like missing rows.
    sheet.shows_numbers = not excerpt.is_played
    lanes = Lanes(sheet, shares, everyone)
    wording = RunWording(beats, bands, lanes, excerpt)
    diagram = Diagram(sheet, lanes, wording, late, everyone)
    diagram.distance_to_go = lanes.width / 3
    diagram.add_head(opening.after)

    def add_state(when: str, frame: Frame) -> StatePanel:
        panel = StatePanel(sheet, lanes, frame)
        if not excerpt.is_played:  # a player's frames only say how far each log is compacted
            panel.add_snapshots()
        panel.add_logs(when, shows_indexes=wording.shows_indexes, is_table=excerpt.starts_at_table)
        return panel

    add_state("at the start", opening.after)
    if excerpt.starts_at_table:
        sheet.glosses.add(Gloss.TABLE_ENTRY)
    diagram.start_lifelines(opening.after)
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
    if not excerpt.is_played:  # a player has a card for them
        sheet.add_remark(_waiting_requests(end), lanes.middle, DIM)
    if sheet.y > sizes.names_every:
        lanes.add_names()
    lanes.add_roles(end)
    panel = add_state("at the end", end)
    if lanes.has_clients and all(map(_has_no_write, end.members)):
        sheet.add_remark("No log has a write.", lanes.middle, DIM)
    elif end.stores:
        panel.add_stores(end.stores)
    if len(bands) > 1 or not bands[0].step.is_current:
        sheet.key[OMISSIONS] = Markup()
    diagram.finish()
    return diagram


def _waiting_requests(frame: Frame) -> str:
    waiting = [brief_label(one.request) for one in frame.clients if one.state == "waiting"]
    if len(waiting) > MAX_LISTED_REQUESTS:
        return f"no response yet: {waiting[-1]}, and earlier requests"
    return f"no response yet: {', '.join(waiting)}" if waiting else ""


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
