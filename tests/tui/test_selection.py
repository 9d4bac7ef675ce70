"""Every pane shows what is chosen in it, however far up that is."""

from test_keys import new_app, press_keys

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.app import Application
from learnetcd_tui.canvas import Line, last_lines


def twelve_clients() -> Application:
    """More than the pane of the clients has lines."""
    session = Session.open("one-write", api="scene")
    for number in range(1, 13):
        session.put(1, f"k{number}", "1")
    return Application(Controller(session))


def test_the_narration_pane_scrolls_to_the_selected_sentence():
    screen = press_keys(new_app(), "N N N j s " + "up " * 130)
    assert "S2 picks a new random election timeout" in screen
    assert "? what happened at step 1" in screen


def test_the_narration_follows_the_run_again_after_the_next_step():
    app = new_app()
    screen = press_keys(app, "n n n n n j s " + "up " * 100 + "n")
    assert app.controller.selected is None
    assert " * " in screen


def test_the_clients_pane_scrolls_to_the_selected_client():
    assert "c12 put k12=1" in press_keys(twelve_clients(), "j c")
    assert "c1 put k1=1" not in press_keys(twelve_clients(), "j c")
    assert "c1 put k1=1" in press_keys(twelve_clients(), "j c " + "up " * 12)


def test_the_wheel_scrolls_away_from_the_selection_and_an_arrow_returns():
    app = twelve_clients()
    app.ui.focus_state.scroll_pane("clients", -4)
    assert "c12 put" not in press_keys(app, "j c").split("CLIENTS")[1].split("├")[0]
    app = twelve_clients()
    app.ui.focus_state.scroll_pane("clients", -4)
    assert "c12 put" in press_keys(app, "j c up").split("CLIENTS")[1].split("├")[0]


def test_a_long_item_is_shown_from_its_first_line():
    blocks = [["a"], ["b"], ["c1", "c2", "c3", "c4"], ["d"], ["e"], ["f"], ["g"], ["h"]]

    def visible_text(selected: int | None) -> str:
        lines = last_lines(8, lambda n: [Line(word) for word in blocks[n]], 4, selected)
        return " ".join(line.text for line in lines)

    assert visible_text(None) == visible_text(7) == visible_text(4) == "e f g h"
    assert visible_text(2) == "c1 c2 c3 c4"
    assert visible_text(0) == "a b c1 c2"
