"""A table of logs is typed or pasted into the TUI, which then answers questions about it."""

import re

import pytest
from screen_helpers import play
from textual.events import Paste

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.app import Application
from tests.stage.test_log_picture import FIGURE_7


def open_app():
    return Application(Controller(Session.open()), stage=True, animates=False)


def test_rows_are_typed_one_by_one_and_why_offers_a_loss():
    rows = ("1", "space", "2", "enter", "1", "enter", "1", "enter")
    text = play(open_app(), "J", *rows, "enter", "question_mark")
    assert "S1's entry 2 if S2 wins." in text
    assert "●●│○ can win" in text
    assert "Y show me a loss" in text


def test_an_impossible_table_stays_open_with_its_reason():
    text = play(open_app(), "J", "2", "space", "1", "enter", "enter")
    assert "[ 2 ] [ 1 ]" in text
    assert "✗     ✗" in text
    assert "These logs cannot happen." in text


def test_a_pasted_table_of_twelve_columns_is_drawn_whole():
    app = open_app()

    async def paste(pilot):
        app.on_paste(Paste("S1: 1 1 1 1 1 1 2 2 2 2 2 2\rS2:\rS3: 3\r"))
        await pilot.press("enter")

    assert "[1] " * 6 + "[2] " * 5 + "[2]" in play(app, then=paste, size=(80, 24))


def test_figure_7_and_its_verdicts_are_whole_on_the_smallest_terminal():
    app = open_app()
    app.controller.do("logs", FIGURE_7)
    lines = [
        " ".join(line.split()) for line in play(app, "question_mark", size=(80, 24)).splitlines()
    ]
    for row in FIGURE_7.splitlines():
        name, *terms = row.split()
        cells = " ".join(f"[{term}]" for term in terms)
        (number,) = [n for n, line in enumerate(lines) if line.startswith(f"{name} {cells} ●")]
        assert lines[number + 1].startswith("━")


@pytest.mark.parametrize("members", [3, 5, 7])
def test_the_ring_has_at_least_eight_entries_below_it_on_a_large_terminal(members):
    session = Session.open(members=members)
    for line in ["elect S1", *(f"put S1 k{number}=a-long-value" for number in range(8))]:
        session.act(line)
    text = play(Application(Controller(session), stage=True, animates=False), size=(120, 40))
    assert max(len(re.findall(r"[(\[] *k\d=", line)) for line in text.splitlines()) == 8


def test_the_scene_list_starts_a_cluster_of_another_size():
    app = open_app()
    play(app, "s", *["down"] * 20, "up", "enter", "5", "enter")
    assert len(app.controller.session.view().members) == 5
