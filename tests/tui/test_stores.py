"""The main picture shows each member's store, and what a request waits for."""

import re

from learnetcd_tui.painters.meters import draw_meter
from tests.samples.logs import stage_after
from tests.tui.screen_helpers import ELECTION, SMALL, new_app
from tests.tui.terminal_user import screen_after

PUT = ("P", "enter")
COMMIT = ("right",) * 4


def test_a_follower_is_behind_until_it_learns_of_the_commit():
    screen = screen_after(new_app(), *ELECTION, *PUT, *COMMIT, *PUT, *COMMIT[:3], size=SMALL)
    assert re.search(r"S1 .* x=2 +│ x=1 \(behind\)", screen)
    assert re.search(r"S2 .* x=2 ✓ +│ x=2 +│", screen)


def test_the_card_and_why_say_that_a_write_is_lost_long_after_it_was():
    screen = screen_after(new_app(), *ELECTION, "K", *PUT, *COMMIT[:2], "?", size=SMALL)
    assert "(request lost)" in screen
    assert "S1 forwarded it to S2, which was down" in screen


def test_the_second_line_says_why_a_store_lags_behind_its_log():
    assert "No member has applied x=1" in screen_after(
        new_app(), *ELECTION, *PUT, *COMMIT[:2], size=SMALL
    )


def test_a_v2_listing_has_its_keys_on_its_arrow():
    lines = ("export ETCDCTL_API=2", "etcdctl set /dir/k hello", "etcdctl ls --quorum /dir")
    app = new_app()
    screen_after(app, *ELECTION, "$", *(key for line in lines for key in (line, "enter")))
    rows = app.state.history.diagram(20).rows
    responses = [arrow.label for row in rows for arrow in row.arrows if arrow.kind == "response"]
    assert responses[-1] == "/dir/k"


def test_the_tally_names_the_copies_whose_acknowledgments_are_lost():
    stage = stage_after("elect S2", "cut 1>2 3>2", "put S2 x=1", "run 200 ms")
    frame = stage.view().beat.after
    assert draw_meter(frame.tally[0], frame, 120).text.count("(replies cut off)") == 2


def test_an_older_request_leaves_the_card_while_a_new_one_is_sent():
    stage = stage_after("elect S2", "cut 2|13", "put S2 x=1", "run 50 ms", "put S2 x=2")
    beat = stage.view().beat
    assert [client.request for client in beat.before.clients] == ["put x=1"]
    assert beat.before.client is None
    assert beat.after.client.request == "put x=2"


def test_a_retry_is_not_taken_for_the_lost_write():
    screen = screen_after(new_app(), *ELECTION, "K", *PUT, *COMMIT, *PUT, size=SMALL)
    card = [row[:15].strip() for row in screen.splitlines()[1:5]]
    assert card == ["You", "put x=2", "waiting…", "for a majority"]
    assert "lost" not in screen


def test_a_repeated_acknowledgment_appears_only_for_a_user_who_selects_a_row():
    keys = (*ELECTION, *PUT, *COMMIT, "right")
    repeat = r"learns ✓ x=1 .*\n.* ack (2|x=1) "
    assert not re.search(repeat, screen_after(new_app(), *keys, size=(120, 40)))
    assert re.search(repeat, screen_after(new_app(), *keys, "up", size=(120, 40)))


def test_the_timeline_names_the_partition_that_is_in_force():
    faults = ("C", "enter", "H") * 12
    screen = screen_after(new_app(), *ELECTION, *faults, "C", "enter", *PUT, size=(120, 40))
    assert screen.splitlines()[-2].split()[-1] != "healed"
    assert "partition" in screen.splitlines()[-2][-30:]
