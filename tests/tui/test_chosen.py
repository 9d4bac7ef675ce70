"""Every pane shows what is chosen in it, however far up that is."""

from test_keys import plain, teach

from learnetcd.session.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.app import Application
from learnetcd_tui.canvas import Line, last_lines


def twelve_clients() -> Application:
    """More than the pane of the clients has lines."""
    session = Session.open("one-write")
    for number in range(1, 13):
        session.put(1, f"k{number}", "1")
    return Application(Controller(session))


def test_the_story_shows_the_sentence_that_arrows_choose():
    seen = teach(plain(), "N N N j s " + "up " * 130)
    assert "S2 picks a new random election timeout" in seen
    assert "? what happened at step 1" in seen


def test_the_story_follows_the_run_again_after_the_next_step():
    app = plain()
    seen = teach(app, "n n n n n j s " + "up " * 100 + "n")
    assert app.controller.chosen is None
    assert " * " in seen


def test_the_clients_show_the_chosen_one():
    assert "c12 put k12=1" in teach(twelve_clients(), "j c")
    assert "c1 put k1=1" not in teach(twelve_clients(), "j c")
    assert "c1 put k1=1" in teach(twelve_clients(), "j c " + "up " * 12)


def test_the_wheel_leads_away_from_the_chosen_item_and_an_arrow_back():
    app = twelve_clients()
    app.gaze.turn_wheel("clients", -4)
    assert "c12 put" not in teach(app, "j c").split("CLIENTS")[1].split("├")[0]
    app = twelve_clients()
    app.gaze.turn_wheel("clients", -4)
    assert "c12 put" in teach(app, "j c up").split("CLIENTS")[1].split("├")[0]


def test_a_long_item_is_shown_from_its_first_line():
    blocks = [["a"], ["b"], ["c1", "c2", "c3", "c4"], ["d"], ["e"], ["f"], ["g"], ["h"]]

    def seen(chosen: int | None) -> str:
        lines = last_lines(8, lambda n: [Line(word) for word in blocks[n]], 4, chosen)
        return " ".join(line.text for line in lines)

    assert seen(None) == seen(7) == seen(4) == "e f g h"
    assert seen(2) == "c1 c2 c3 c4"
    assert seen(0) == "a b c1 c2"
