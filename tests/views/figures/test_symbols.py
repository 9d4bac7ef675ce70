"""What is seen, and what is heard instead."""

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.views.figures.canvas.symbols import client_response_text, for_screen_reader


@pytest.mark.parametrize(
    ("text", "spoken"),
    [
        ("S1 ◆ leader, term 1", "S1, leader, term 1"),
        ("log of S1: 1 x=1 t1 █ applied", "log of S1: 1 x=1 term 1, applied"),
        ("S1 → S2 append t2 after 3@2", "S1 to S2 append term 2 after entry 3 of term 2"),
        ("vote request t1 log ends 0@0", "vote request term 1 log ends nothing"),
        ("put at10=a@b", "put at10=a@b"),
    ],
)
def test_symbols_and_abbreviations_are_spelled_out_for_screen_readers(text: str, spoken: str):
    assert for_screen_reader(text) == spoken


def test_a_response_without_a_result_shows_done_once():
    session = Session.open()
    session.time_out(1)
    session.run_until("S1 leads")
    session.run_until("quiet")
    session.add_learner(4)
    session.run_until("answered c1")
    assert client_response_text(session.view().clients[-1]) == "✓ done"
