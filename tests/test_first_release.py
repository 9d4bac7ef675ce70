"""Python names and call signatures of version 0.1.0 that later versions keep working."""

from argparse import Namespace
from dataclasses import FrozenInstanceError, dataclass, replace
from functools import partial
from types import SimpleNamespace

import pytest
import trio

from learnetcd.client import Credentials
from learnetcd.etcd.raft import SOUND
from learnetcd.etcd.tracing.elections import BecameLeader
from learnetcd.recipes.demo import command
from learnetcd.recipes.demo.access import Access
from learnetcd.recipes.demo.link import Link
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import recording
from learnetcd.stepping.simulator.disks.disk import ValueDisk
from learnetcd.stepping.simulator.world import World
from learnetcd.views.figures import svg
from learnetcd_lessons.checks.exercise import Code
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number


@pytest.fixture
def election() -> recording.Recording:
    session = Session.open()
    session.run_until("leader")
    return session.recording()


def test_a_chapter_takes_a_folder_and_targets_by_name_and_by_position():
    by_name = Chapter(
        number=1,
        folder="one_box_one_key",
        title="Title",
        summary="Summary",
        exercises=(),
        quizzes=(),
        targets=("M99",),
    )
    assert by_name == Chapter(1, "one_box_one_key", "Title", "Summary", (), (), ("M99",))
    assert by_name.text("lesson.md") == chapter_by_number(1).text("lesson.md")
    assert (by_name.folder, by_name.statements) == ("one_box_one_key", ())
    assert "M99" in replace(by_name, title="Another title").targets


def test_the_last_arguments_of_a_code_exercise_keep_their_positions():
    assert Code.__match_args__[-3:] == ("part", "deferred_cases", "check")


def test_told_lists_the_events_of_a_run(election: recording.Recording):
    run = Run(election.setup, election.decisions)
    assert [one.event.term for one in run.told(BecameLeader)] == [1]


def test_credentials_are_frozen_and_can_be_extended():
    @dataclass(frozen=True)
    class Labelled(Credentials):
        label: str = ""

    assert Labelled(username="alice", label="test").username == "alice"
    with pytest.raises(FrozenInstanceError):
        Credentials().username = "alice"


def test_tell_sets_the_tracer_of_a_member(election: recording.Recording):
    world, events = World(election.setup), []
    for member in world.member_ids:
        world.member(member).tell(lambda _, event: events.append(type(event)))
    for decision in election.decisions:
        world.decide(decision)
    assert BecameLeader in events


def test_live_by_reaches_set_rules_of_a_subclass(election: recording.Recording):
    received = []

    class Spy(ValueDisk):
        def set_rules(self, rules):
            received.append(rules)

    World(election.setup).disk(1).live_by(SOUND)
    Spy.__new__(Spy).live_by(SOUND)
    assert received == [SOUND]


def test_play_at_takes_credentials_by_name_and_by_position(monkeypatch: pytest.MonkeyPatch):
    used = []

    def link(urls, access):
        used.append(access)
        return Link(urls, access)

    async def perform(runner, naive):
        runner.program("a")
        return "played"

    monkeypatch.setattr(command, "Link", link)
    monkeypatch.setattr(command, "DEMOS", {"empty": SimpleNamespace(run=perform)})
    alice, args = Credentials(username="alice"), Namespace(name="empty", naive=False, fault=None)
    play = partial(command.play_at, args, ["http://127.0.0.1:1"])
    assert trio.run(play, alice, command.no_leader_to_kill) == "played"
    assert trio.run(partial(play, shown=alice, kill_leader=command.no_leader_to_kill)) == "played"
    assert used == [Access(alice, use_v3=False)] * 2


def test_unprintable_matches_what_xml_cannot_hold():
    assert svg.UNPRINTABLE.findall("a\x00\tb\ufffe") == ["\x00", "\ufffe"]
    assert not svg.UNPRINTABLE.search(svg.escaped("a\x00\tb\ufffe"))


def test_elsewhere_completes_a_sentence_about_a_recording():
    assert f"It was made {recording.ELSEWHERE}.".startswith("It was made by another version")
