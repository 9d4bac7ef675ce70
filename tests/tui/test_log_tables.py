"""A table of logs is typed or pasted into the TUI, which then answers questions about it."""

import pytest
from terminal_user import screen_after, use

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from tests.stepping.stage.pictures.test_log_picture import FIGURE_7


def open_app():
    return Application(Controller(Session.open()), animates=False)


def test_rows_are_typed_one_by_one_and_why_offers_a_loss():
    text = screen_after(open_app(), "J1 2", "enter", "1", "enter", "1", "enter", "enter", "?")
    assert "S1's entry 2 if" in text
    assert "S2 wins." in text
    assert "●●│○ can win" in text
    assert "Y show me a loss" in text


def test_a_pasted_table_of_twelve_columns_is_drawn_whole():
    async def scenario(user):
        await user.paste("S1: 1 1 1 1 1 1 2 2 2 2 2 2\rS2:\rS3: 3\r")
        await user.type("enter")
        assert "[1] " * 6 + "[2] " * 5 + "[2]" in user.screen

    use(open_app(), scenario, (80, 24))


def test_figure_7_and_its_verdicts_are_whole_on_the_smallest_terminal():
    app = open_app()
    app.controller.do("logs", FIGURE_7)
    screen = screen_after(app, "?", size=(80, 24))
    lines = [" ".join(line.replace("✗", " ").split()) for line in screen.splitlines()]
    for row in FIGURE_7.splitlines():
        name, *terms = row.split()
        cells = " ".join(f"[{term}]" for term in terms)
        assert any(line.startswith(f"{name} {cells} ●") for line in lines)


@pytest.mark.parametrize("members", [3, 7])
def test_the_diagram_has_the_last_six_entries_and_the_stores_below_it_on_a_large_terminal(members):
    session = Session.open(members=members)
    for line in ["elect S1", *(f"put S1 k{number}=v" for number in range(8))]:
        session.act(line)
    lines = screen_after(Application(Controller(session), animates=False)).splitlines()
    header = next(line.split() for line in lines if line.startswith("╭ Logs "))
    assert {*"345678", "Stores"} <= set(header)
    assert any(all(f"k{number}=" in line for number in range(3, 8)) for line in lines)
