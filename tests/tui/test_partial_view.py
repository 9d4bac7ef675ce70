"""Where only members are seen, no pane claims anything about what lies between them."""

from dataclasses import replace

from learnetcd_tui.panes import flight, header, safety
from tests.tui.sample_views import cut_leader, cut_leader_picture

PART = replace(
    cut_leader(), packets=(), violated=(), broken_rules=(), safe=0, invariants=0, is_part=True
)


def text(lines):
    return " ".join(" ".join(line.text for line in lines).split())


def test_a_partial_view_makes_no_claims_about_messages_or_invariants():
    picture = replace(cut_leader_picture(), view=PART, invariants=())
    assert "not visible from here" in text(flight.draw(picture, 80, 9))
    assert "cannot be checked here" in text(safety.draw(picture, 80, 9))
    assert "not checked" in text(header.draw(picture, 160, 1))


def test_a_full_view_reports_messages_and_invariants():
    picture = replace(
        cut_leader_picture(), view=replace(PART, is_part=False, safe=18, invariants=18)
    )
    assert text(flight.draw(picture, 80, 9)) == "no messages in flight"
    assert "held after every step" in text(safety.draw(picture, 80, 99))
    assert "safe 18/18" in text(header.draw(picture, 160, 1))
