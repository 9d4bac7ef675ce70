"""An animation shows only states that the run had, in their order."""

from dataclasses import replace
from itertools import groupby

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model import CLIENT
from learnetcd_lessons.terminal.pages import played
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.painters.timing import duration_s
from learnetcd_tui.players.player import Player
from tests.stepping.stage.claims.frames import check_animations, merged_beats
from tests.stepping.stage.claims.reader import Reader

WRITES = "put S1 x=1\nsettle\n" * 6


def one_beat(commands):
    """A stage at the end of a beat that merges everything that some commands cause."""
    scene = parse("merged", f'claim: A claim.\npicture: raft\n\n{commands}\n" All of it.')
    stage = Stage(played(scene))
    stage.next()
    return stage


def check(stage, beats=None):
    check_animations(stage.session.history.timeline, beats or stage.beats())


def test_the_terminal_shows_a_candidate_while_its_requests_fly():
    still = Player(one_beat("time out S1\nrun until leader")).state()
    seen = []
    for part in range(41):
        state = replace(still, elapsed_s=duration_s(still.view.beat) * part / 40)
        winner, voter, _ = state.frame.members
        text = "".join(line.text for line in draw_picture(state, 80, 30))
        assert winner.role != "follower" or "vote?" not in text
        assert (winner.role == "leader") == ("elected " in text.partition(" Logs ")[0])
        seen.append((winner.role, winner.term, voter.term))
    assert [state for state, _ in groupby(seen)] == [
        ("follower", 0, 0),
        ("candidate", 1, 0),
        ("candidate", 1, 1),
        ("leader", 1, 1),
    ]


def test_a_client_waits_until_its_response_has_arrived():
    beat = one_beat("time out S1\nsettle\nput S1 x=1\nsettle").view().beat
    (response,) = (flight for flight in beat.flights if flight.message.receiver == CLIENT)
    (number,) = response.moves_in(len(beat.hops))
    hop = beat.hops[number]
    assert hop.before.members[0].log[-1].state == "committed"
    assert [frame.clients[-1].state for frame in hop] == ["waiting", "waiting", "ok"]


def test_a_long_beat_skips_its_middle_but_not_a_crash_or_an_election():
    failover = "crash S1\nrun until leader\nrestart S1\nrun 300 ms\n"
    stage = one_beat(f"time out S1\nsettle\n{WRITES}{failover}{WRITES}")
    beat = stage.view().beat
    check(stage)
    assert len(beat.hops) < 20
    assert any(not hop.after.members[0].up for hop in beat.hops)


@pytest.mark.parametrize("seed", range(3))
def test_any_stretch_of_a_generated_run_can_be_one_beat(seed):
    reader = Reader(seed)
    list(reader.play())
    check(reader.stage, merged_beats(reader.stage, seed))


def test_the_committed_entries_of_a_crashed_member_form_a_prefix():
    stage = Stage(Session.open("snapshot", api="scene"))
    stage.session.act("run until leader")
    (leader,) = (member for member in stage.view().beat.after.members if member.role == "leader")
    for key in "abcdef":
        stage.session.put(leader.id, key, "1")
        stage.session.act("settle")
    stage.session.crash(leader.id)
    log = stage.show("raft").beat.after.members[leader.id - 1].log
    assert len(log) > 1
    assert {tile.state for tile in log} == {"committed"}


def test_the_check_rejects_an_election_without_its_waypoints():
    stage = one_beat("run until leader")
    with pytest.raises(AssertionError, match="frame shows the candidate"):
        check(stage, [replace(stage.view().beat, waypoints=())])


def test_the_check_rejects_messages_that_leave_too_early():
    stage = one_beat("run until leader")
    beat = stage.view().beat
    flights = tuple(replace(flight, departs=0) for flight in beat.flights)
    with pytest.raises(AssertionError, match="message leaves its sender"):
        check(stage, [replace(beat, flights=flights)])
