"""A window size has one arrangement after the opening, and a log entry has one color."""

import re
from collections import defaultdict
from dataclasses import replace
from functools import cache

import pytest
from rich.color import Color, ColorSystem

from learnetcd.stepping.session.opening import default_setup, new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.model.palette import PALETTE
from learnetcd_tui.painters.log_grid import draw_log_grid
from learnetcd_tui.painters.logs import draw_logs
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.painters.timing import duration_s
from learnetcd_tui.players.player import Player
from learnetcd_tui.players.tiny_player import TinyPlayer
from learnetcd_tui.theme import span_style
from tests.samples.logs import puts, stage_after

ROOMS = [(60, 15), (80, 19), (100, 25), (120, 29), (108, 43), (150, 38)]
"""Those of the picture. The second is at 80x24, the fourth at 120x36, and the fifth at 180x50."""
RUNS = ["full 3", "full 5", "tiny 1", "tiny 3", "tiny 5", "split", "cut-leader"]
TIMEOUT = ("crash S1", "time out S2", "settle")


@cache
def states_of(run):
    """Each step from the first frame on, with an election, a write and a crash in free play."""
    edition, _, size = run.partition(" ")
    if edition == "tiny":
        return list(play_tiny(int(size)))
    if edition == "full":
        session = Session(new_cluster(default_setup(int(size))))
        for command in ("elect S1", "settle", *puts("S1", 1), *TIMEOUT, "restart S1", "settle"):
            session.act(command)
        stage = Stage(session)
    else:
        stage = Stage.open(run)
    states = []
    for number in range(len(stage.view().stops)):
        stage.seek(number)
        states.append(Player(stage, animates=False).state())
    return states


def play_tiny(size):
    run = open_run(size=size)
    player = TinyPlayer(run, animates=False)
    for verb, steps in (("", 6), ("put", 3), ("crash", 4), ("restart", 2)):
        if verb:
            action = next(action for action in run.actions() if action.verb == verb)
            player.perform(action, action.default)
        for _ in range(steps):
            yield player.state()
            player.next()


def corners(state, width, height):
    """Where the cards and the panels begin."""
    lines = draw_picture(state, width, height, height)
    assert len(lines) == height
    return tuple(
        (corner.start(), y)
        for y, line in enumerate(lines)
        for corner in re.finditer(r"(╭|^├)(?= (Logs|Election|Quorum|Votes|S\d counts))", line.text)
    )


@pytest.mark.parametrize("run", RUNS)
def test_a_window_size_has_one_arrangement_after_the_opening(run):
    states = states_of(run)[1:]
    second = states[1]
    moving = replace(second, elapsed_s=duration_s(second.view.beat) / 3, is_in_flight=True)
    for width, height in ROOMS:
        places = {corners(state, width, height) for state in [*states, moving]}
        assert len(places) == 1, (width, height, places)
        assert places != {()}


@pytest.mark.parametrize("run", ["full 3", "tiny 3", "tiny 5"])
@pytest.mark.parametrize(("width", "height"), ROOMS[1:])
def test_the_opening_shows_each_timer_once_across_the_window(run, width, height):
    state = states_of(run)[0]
    rows = [line.text for line in draw_picture(state, width, height, height)]
    bars = [row for row in rows if re.search(r"\d\.\d+ ?s", row)]
    assert len(bars) == len(state.frame.members)
    assert max(len(re.findall("[█▆]", row)) for row in bars) > width / 2
    assert not any("━" in row for row in rows)


@pytest.mark.parametrize("run", ["full 3", "tiny 3", "cut-leader"])
def test_a_fill_has_one_meaning_on_every_member_and_in_every_step(run):
    meanings = defaultdict(set)
    for state in states_of(run):
        members = {member.id: member for member in state.frame.members}
        for span in (span for line in draw_logs(state, 200) for span in line.spans):
            if span.target and span.target.kind == "entry" and "…" not in span.text:
                tile = members[span.target.member].tile_at(span.target.index)
                status = "conflicts" if tile.conflicts else tile.state
                meaning = tile.term if span.text == f"t{tile.term}" else status
                meanings[span_style(span.style, False).bgcolor].add(meaning)
    assert set.union(*meanings.values()) >= {1, "disk", "committed"}
    assert all(len(meaning) == 1 for meaning in meanings.values())


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_the_terms_and_the_statuses_differ_with_256_colors(theme):
    fills = [color for name, color in PALETTE.items() if name.startswith(("term-", "tile-"))]
    colors = (Color.parse(getattr(color, theme)) for color in fills)
    assert len({one.downgrade(ColorSystem.EIGHT_BIT).number for one in colors}) == len(fills) == 11


@pytest.mark.parametrize(("width", "height"), [(78, 7), (78, 13), (110, 37)])
def test_a_long_log_has_fewer_tiles_and_each_has_its_key(width, height):
    stage = stage_after("elect S1", *puts("S1", 14))
    stage.show("logs")
    lines = draw_log_grid(stage.view().beat.after.log_grid, width, height)
    text = "\n".join(line.text for line in lines[:-3] if "committed" not in line.text)
    assert text.count("t1") == len(re.findall(r"(x=\d+|no-op) ✓", text)) >= 3 * 4
