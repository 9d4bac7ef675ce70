"""The words on the screen wait until the picture shows what they report."""

import re
from dataclasses import replace

import pytest

from learnetcd import Cluster, events
from learnetcd.stepping.session.session import Session
from learnetcd_tui.painters.caption import draw_caption
from learnetcd_tui.painters.keys import TOUR_KEYS, fit_keys
from learnetcd_tui.painters.picture import LINES, draw_picture
from learnetcd_tui.painters.timeline import draw_timeline
from learnetcd_tui.painters.title import draw_title
from learnetcd_tui.players.flight import hold_back
from learnetcd_tui.theme import to_ascii
from tests.stepping.stage.beat_lookup import latest_beat
from tests.tui.screen_helpers import ELECTION, new_app, scene_app
from tests.tui.terminal_user import use


def states_of_play(player, seconds):
    """What is drawn ten times a second."""
    drawn = player.state()
    player.toggle_play()
    for _ in range(10 * seconds):
        drawn = hold_back(player.state(), drawn)
        yield drawn
        if not player.is_playing:
            return
        player.tick(0.1)


def words(state):
    lines = [*draw_title(state, 120), *draw_caption(state), *draw_timeline(state, 120, 2)]
    return "\n".join(line.text for line in lines)


def caption_of(player, kind):
    """S2's last caption of a kind, up to where the player is."""
    return latest_beat(player.controller.stage, kind, 2).caption


def test_no_text_names_the_leader_or_the_commit_before_the_picture_does():
    seen = set()
    player = new_app(animates=True).player
    states = list(states_of_play(player, 19))
    elected, committed = caption_of(player, "elected"), caption_of(player, "commit")
    for state in states:
        leader = state.frame.members[1]
        has_won = leader.role == "leader"
        for text, is_shown in (
            (elected, has_won),
            ("S2 leads", has_won),
            (committed, leader.commit_index > 0),
        ):
            if text in words(state):
                assert is_shown, text
                seen.add(text)
    assert len(seen) == 3


def test_a_written_caption_arrives_with_its_event_although_the_cluster_then_settles():
    states = states_of_play(scene_app("all-crash", animates=True).player, 90)
    shown = [
        ("S3 wins term 2" in words(state), state.frame.members[2].role == "leader")
        for state in states
        if state.view.beat.caption.startswith("S3 wins term 2")
    ]
    assert set(shown) == {(False, False), (True, True)}


def picture(state):
    return "\n".join(line.text for line in draw_picture(state, 80, 18))


def test_the_votes_stay_for_as_long_as_the_caption_of_the_election():
    player = new_app(animates=True).player
    states = list(states_of_play(player, 16))
    caption = caption_of(player, "elected")
    elected = [state for state in states if caption in words(state)]
    assert any(state.is_in_flight for state in elected)
    assert all("2 of 3: elected" in picture(state) for state in elected)
    stored = next(state for state in states if "save the no-op" in words(state))
    assert "counts copies of no-op" in picture(stored)


def test_play_names_the_vote_that_was_not_needed():
    player = new_app(animates=True).player
    states = list(states_of_play(player, 16))
    caption = caption_of(player, "elected")
    elected = [state for state in states if caption in words(state)]
    assert elected
    assert all("S1  majority ┃  S3 (late vote)    2 of 3" in picture(state) for state in elected)


def test_the_copies_stay_for_as_long_as_the_caption_of_the_commit():
    player = new_app(animates=True).player
    states = list(states_of_play(player, 23))
    caption = caption_of(player, "commit")
    dimmed = [state for state in states if state.is_in_flight and caption in words(state)]
    assert dimmed
    assert all("on the way)    2 of 3: committed" in picture(state) for state in dimmed)


def test_an_arrow_has_its_label_from_the_start():
    states = states_of_play(new_app(animates=True).player, 23)
    rows = {row for state in states for row in picture(state).splitlines() if "●" in row}
    assert len(rows) > 20
    assert [row for row in rows if not any(map(str.isalpha, row)) and "♥" not in row] == []


def test_the_diagram_and_the_tally_keep_step_with_the_messages():
    seen = set()
    for state in states_of_play(new_app(animates=True).player, 16):
        drawn = picture(state)
        if state.view.beat.kind == "elected" and state.is_in_flight:
            assert "┃" not in drawn.partition("counts votes")[0]  # a leader's lifeline
            assert "not yet delivered" not in drawn
            seen.add("votes")
        if "save the no-op" in words(state) and not state.is_in_flight:
            assert drawn.count("(ack coming)") == 2
            assert "not yet delivered" in drawn
            seen.add("acknowledgments")
    assert seen == {"votes", "acknowledgments"}


def test_an_acknowledgment_appears_only_after_the_commit_has_arrived():
    states = states_of_play(new_app(animates=True).player, 23)
    # Only a scene draws a repeated acknowledgment.
    states = (replace(state, view=replace(state.view, is_own=False)) for state in states)
    pictures = [picture(state) for state in states if state.view.beat.kind == "commit-learned"]
    replies = {
        ("learns" in one, "●" in one.rpartition("commit 1")[2].partition("\n")[2])
        for one in pictures
        if "commit 1" in one
    }
    assert replies == {(False, False), (True, True)}


def test_the_caption_of_an_idle_cluster_goes_when_something_happens():
    async def scenario(user):
        await user.type(*["right"] * 9)
        user.app.player.land()
        user.app.redraw()
        await user.wait()
        assert "Nothing more will happen" in user.screen
        user.app.player.tick = lambda seconds: False
        await user.type("P", "enter")
        assert user.app.state.is_in_flight
        assert "Nothing more will happen" not in user.screen
        assert "The request put x=1 is on its way to S2." in user.screen

    use(new_app(animates=True), scenario)


def test_a_race_leaves_no_aside_of_the_caption_that_it_replaces():
    player = new_app(animates=True).player
    for _ in ELECTION:
        player.next()
    for action in ("crash", "restart"):
        player.state()
        player.controller.member = 2
        player.do(action)
    player.land()
    assert "etcd saves" in words(replace(player.state(), is_in_flight=False))
    racing = [state for state in states_of_play(player, 5) if state.is_racing]
    assert racing
    assert not any("etcd saves" in words(state) for state in racing)


def test_the_request_and_the_tally_stay_with_their_caption_while_requests_overlap():
    player = new_app(animates=True).player
    for _ in ELECTION:
        player.next()
    for write in ("x=1", "x=2"):
        player.state()
        player.do("put", write)
    states = list(states_of_play(player, 25))
    commits = (beat.caption for beat in player.controller.stage.beats() if beat.kind == "commit")
    caption = next(caption for caption in commits if "x=1" in caption)
    dimmed = [picture(state) for state in states if state.is_in_flight and caption in words(state)]
    assert dimmed
    assert all("put x=1" in drawn.splitlines()[1] for drawn in dimmed)
    assert all("counts copies of x=1" in drawn for drawn in dimmed)


def test_a_racing_timer_is_a_bar_in_ascii():
    states = states_of_play(new_app(animates=True).player, 4)
    lines = (line for state in states if state.is_racing for line in picture(state).splitlines())
    rows = [to_ascii(line) for line in lines if line.startswith("│ S1 ")]
    assert re.search(r"([=#])\1{3}", rows[0])
    assert not any("a" in row for row in rows)
    assert to_ascii("x=1█") == "x=1a"


def test_a_new_hint_or_notice_waits_and_an_unchanged_one_stays():
    player = new_app(animates=True).player
    drawn = replace(player.state(), hint="old", notice="old")
    player.next()
    state = hold_back(replace(player.state(), hint="new", notice="old", aside="new"), drawn)
    assert (state.hint, state.notice, state.aside) == ("", "old", "")


def test_the_tours_footer_stays_short_while_its_hint_waits():
    app = new_app(animates=True)
    app.player.tour.is_on = True
    app.player.next()
    app.player.next()
    drawn = app.screen_state()
    app.player.next()
    state = hold_back(app.screen_state(), drawn)
    assert not state.hint
    assert {key.name for key in fit_keys(state, 120)} <= set(TOUR_KEYS)


def test_a_press_in_flight_shows_that_caption_and_the_pane_waits_too():
    async def scenario(user):
        player = user.app.player
        tick = player.tick
        player.tick = lambda seconds: False
        await user.type("right", "right", "?")
        assert not user.app.state.is_in_flight
        await user.type("right")
        assert "S1 and S3 vote for S2" in user.screen
        elected = caption_of(player, "elected")
        assert elected not in user.screen
        await user.type("right")
        assert elected in user.screen
        assert user.app.state.view.number == 4
        tick(1)
        user.app._tick()
        await user.wait()
        assert "save the no-op to disk" in user.screen

    use(new_app(animates=True), scenario)


def test_the_racers_are_the_only_bright_part_of_the_picture():
    app = new_app(animates=True)
    for _ in ELECTION:
        app.player.next()
    app.player.state()
    app.player.do("crash")
    state = next(state for state in states_of_play(app.player, 5) if state.is_racing)
    lines = draw_picture(state, 80, 18)
    assert [span.style for span in lines[2].spans if "━" in span.text] == ["timer"] * 2
    styles = {span.style for line in lines[4:] for span in line.spans}
    assert styles <= {"faint", "faint-wall", *LINES}
    assert "T" in [key.name for key in app.screen_state().keys]


@pytest.mark.parametrize("last", [events.BecameLeader, events.ElectionStarted])
def test_a_recording_has_its_races_and_pauses_at_its_end(last, tmp_path):
    cluster = Cluster(3)
    cluster.put("x", "1")
    cluster.leader.crash()
    cluster.run_until(last)
    cluster.save(tmp_path / "run.recording")
    player = new_app(Session.load(tmp_path / "run.recording"), animates=True).player
    player.seek(len(player.state().view.stops) - 4)
    states = list(states_of_play(player, 30))
    assert any(state.racers == (1, 3) for state in states)
    assert states[-1].view.at_end
    assert not states[-1].is_playing


def test_a_scene_keeps_its_pace():
    states = list(states_of_play(scene_app("first-leader", animates=True).player, 8))
    assert any(state.view.beat.kind == "timeout" for state in states)
    assert not any(state.is_racing for state in states)
