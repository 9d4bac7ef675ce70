"""The stage divides any run into beats with short, true captions and consistent flights."""

import json
import re
from itertools import pairwise

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator.invariants import ALL
from learnetcd.stepping.simulator.language import library
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.assembly import titles
from learnetcd.stepping.stage.frames import VIOLATIONS
from learnetcd.view_model.json_form import to_json
from learnetcd.view_model.model import CLIENT, MAX_CAPTION_WORDS, Beat, Frame
from tests.suite.tiers import sample_by_name
from tests.support.paths import ROOT


def step_until(stage: Stage, kind: str, presses: int = 10) -> list[Beat]:
    beats: list[Beat] = []
    while not beats or beats[-1].kind != kind:
        assert len(beats) < presses, [beat.caption for beat in beats]
        beats.append(stage.next().beat)
    return beats


def states(frame: Frame) -> list[tuple[object, ...]]:
    """The members, without the traces and the words that belong to one beat."""
    return [
        (one.role, one.term, one.timer, [(tile.index, tile.term, tile.state) for tile in one.log])
        for one in frame.members
    ]


def elected(members: int = 3) -> tuple[Stage, int]:
    stage = Stage(Session.open(members=members))
    return stage, step_until(stage, "elected")[-1].focus[0]


@pytest.mark.parametrize(
    "scene", sorted({*titles.STARTER_SCENES, *sample_by_name(library.scene_names(), 4)})
)
def test_the_beats_of_a_scene_cover_its_run(scene: str) -> None:
    stage = Stage.open(scene, api="scene")
    stage.show("raft")
    beats = stage.beats()
    for earlier, beat in pairwise(beats):
        assert beat.first == earlier.last + 1 <= beat.last
        assert states(beat.before) == states(earlier.after)
        assert 0 < len(beat.caption.split()) <= MAX_CAPTION_WORDS
        flights = {flight.message.id: flight for flight in beat.flights}
        resting = {key: flight.end for key, flight in flights.items() if flight.fate == "travels"}
        assert resting == {message.id: message.position for message in beat.after.messages}
        assert all(0 <= flight.departs < flight.arrives <= 1 for flight in beat.flights)
    assert json.loads(json.dumps(to_json(stage.view())))["beat"]["caption"] == beats[0].caption


@pytest.mark.parametrize("members", range(1, 8))
def test_an_election_and_a_write_take_at_most_ten_presses_each(members: int) -> None:
    stage, leader = elected(members)
    votes = stage.view().beat.after.meters[0]
    assert (votes.kind, votes.owner, votes.reached) == ("votes", leader, True)
    assert (votes.slots, len(votes.yes)) == (members, members // 2 + 1)
    stage.session.full().put(leader, "x", "1")
    if members > 1:
        step_until(stage, "response")
    beat = stage.view().beat
    assert [(client.request, client.response) for client in beat.after.clients] == [
        ("put x=1", "OK")
    ]
    assert CLIENT in [flight.message.receiver for flight in beat.flights]


def test_the_commit_meter_counts_acknowledgements_that_reached_the_leader() -> None:
    stage = Stage.open("one-write", api="scene")
    stored = step_until(stage, "stored")[-1].after
    assert [tile.state for member in stored.members for tile in member.log] == ["disk", "disk"]
    assert [(meter.yes, meter.reached) for meter in stored.meters] == [((2,), False)]
    (meter,) = stage.next().beat.after.meters
    assert (meter.yes, meter.text) == ((2, 1), "2 of 3: committed")


def test_back_and_seek_return_to_the_same_beats() -> None:
    stage, _ = elected()
    third = stage.view()
    assert stage.back().number == third.number - 1
    assert stage.next() == third
    assert stage.seek(0).beat.kind == "start"
    assert stage.back().number == 0
    with pytest.raises(UserError, match="no step 99"):
        stage.seek(99)


def test_an_action_in_the_past_replaces_the_beats_ahead() -> None:
    stage = Stage.open("first-leader", api="scene")
    stage.next()
    stage.session.full().crash(2)
    view = stage.view()
    assert (view.beat.kind, view.at_end, len(view.stops)) == ("crash", True, 3)
    stage.session.full().undo()
    assert len(stage.view().stops) > 3


def test_the_stage_follows_a_session_that_stops_inside_a_beat() -> None:
    stage = Stage.open("first-leader", api="scene")
    stage.session.forward(StepSize.EFFECT)
    assert (stage.view().beat.last, stage.view().beat.kind) == (1, "timeout")
    assert stage.next().beat.last == stage.view().stops[1].step


def test_links_can_be_cut_and_messages_dropped() -> None:
    stage = Stage(Session.open())
    message = stage.next().beat.after.messages[0]
    stage.session.full().drop(stage.packet(message.id))
    assert "lost" in [flight.fate for flight in stage.view().beat.flights]
    stage.toggle_link(1, 2)
    assert stage.toggle_link(1, 3).beat.after.groups == ((1,), (2, 3))
    assert stage.toggle_link(2, 1).beat.after.groups == ()


def test_a_long_run_is_divided_only_near_the_current_step() -> None:
    stage, _ = elected()
    stage.session.full().act("run 80 s")
    assert stage.view().stops[0].step > 0
    stage.session.seek(0)
    assert stage.next().beat.kind == "timeout"


def test_captions_do_not_mention_heartbeats_once_every_member_is_down() -> None:
    stage, leader = elected()
    session = stage.session.full()
    session.put(leader, "x", "1")
    for member in (1, 2, 3):
        session.crash(member)
    assert stage.view().beat.after.messages
    assert "heartbeat" not in stage.next().beat.caption


def test_healing_without_a_partition_reports_nothing_to_heal() -> None:
    stage, _ = elected()
    stage.session.full().heal()
    assert (stage.view().beat.label, "nothing to heal" in stage.view().beat.caption) == ("", True)


@pytest.mark.parametrize("invariant", ALL)
def test_every_violation_is_stated_as_its_consequence(invariant):
    source = (ROOT / f"{invariant.__module__.replace('.', '/')}.py").read_text()
    (body,) = (part for part in source.split("\nclass ") if part.startswith(invariant.__name__))
    assert ("Finding(" in body) != (invariant.name in VIOLATIONS)


@pytest.mark.parametrize(("prefix", "name"), [("Ann$ ", "Ann"), ("", "You")])
def test_the_raft_picture_calls_a_client_by_its_name(prefix, name):
    stage, _ = elected()
    Prompt(stage.session).enter(f"{prefix}etcdctl put x 1")
    stage.show("raft")
    beats = stage.beats()
    assert {client.name for beat in beats for client in beat.after.clients} == {name}
    assert any(beat.caption.startswith(f"{name} send") for beat in beats)
    assert not [beat.caption for beat in beats if re.search("client|You sends", beat.caption)]
