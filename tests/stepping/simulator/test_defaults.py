"""The default cluster, and ranges of election timeouts."""

import re
from dataclasses import FrozenInstanceError, fields

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.raft import (
    PROFILES,
    Configuration,
    Entry,
    HardState,
    Raft,
    Snapshot,
    StoredState,
)
from learnetcd.etcd.raft.messages import RequestVote, RequestVoteReply
from learnetcd.etcd.tracing.elections import ElectionStarted
from learnetcd.stepping.simulator import schedule, world_queries
from learnetcd.stepping.simulator.decisions import Crash
from learnetcd.stepping.simulator.defaults import default_setup, with_timeouts
from learnetcd.stepping.simulator.setup import ENGINE, Setup
from learnetcd.stepping.simulator.world import World
from tests.stepping.simulator.worlds import run_for
from tests.support.paths import ROOT

TIMERS = [(default_setup(), True), (default_setup(profile="etcd-3.3"), False), (Setup(), False)]


def follower_with_one_entry(setup):
    snapshot = Snapshot(0, 0, Configuration((1, 2, 3)))
    stored = StoredState(snapshot, HardState(term=1), (Entry(1, 1, b""),))
    return Raft(1, setup.config(1), stored, seed=1)


@pytest.mark.parametrize(("setup", "entries"), [(default_setup(), 1), (Setup(), 0)])
def test_only_the_leader_of_a_new_cluster_commits_a_no_op(setup, entries):
    world = World(setup)
    run_for(world, 3000)
    assert [world.member(id_).raft.log.commit_index for id_ in (1, 2, 3)] == [entries] * 3


@pytest.mark.parametrize(("setup", "keeps_running"), TIMERS)
def test_the_papers_timer_keeps_running_after_a_rejection(setup, keeps_running):
    raft = follower_with_one_entry(setup)
    raft.elapse_to(9)
    raft.step(RequestVote(2, 1, 2, 0, 0))
    assert (raft.term, raft.vote) == (2, 0)
    assert raft.election_elapsed == (9 if keeps_running else 0)
    raft.step(RequestVote(3, 1, 2, 1, 1))
    assert (raft.vote, raft.election_elapsed) == (3, 0)


@pytest.mark.parametrize(("setup", "keeps_running"), TIMERS)
def test_the_papers_timer_keeps_running_after_a_lost_election(setup, keeps_running):
    raft = follower_with_one_entry(setup)
    raft.campaign()
    raft.elapse_to(9)
    for voter in (2, 3):
        raft.step(RequestVoteReply(voter, 1, 2, granted=False))
    assert raft.role.name == "follower"
    assert raft.election_elapsed == (9 if keeps_running else 0)


def test_a_deposed_leader_waits_for_a_whole_timeout():
    world = World(default_setup())
    run_for(world, 3500)
    raft = world.member(world_queries.leader_of_latest_term(world)).raft
    assert raft.election_elapsed > 0
    raft.step(RequestVote(raft.id % 3 + 1, raft.id, raft.term + 1, 0, 0))
    assert (raft.role.name, raft.election_elapsed) == ("follower", 0)


def test_the_timer_of_a_new_cluster_follows_its_profile():
    etcd = default_setup().with_profile("etcd-3.5")
    assert not etcd.config(1).paper_timer
    assert etcd.with_profile("paper") == default_setup()
    assert not default_setup().config(1, "etcd-3.5").paper_timer
    assert Setup(profile="etcd-3.5").with_profile("paper") == Setup()


@pytest.mark.parametrize(("shortest", "longest"), [(150, 150), (150, 155), (3, 12)])
def test_every_timeout_of_the_range_occurs_and_no_other(shortest, longest):
    setup = with_timeouts(default_setup(), (shortest, longest))
    assert Setup.parse(setup.lines()) == setup
    starts = [0]

    def record(member, event):
        if isinstance(event, ElectionStarted):
            starts.append(world.now)

    world = World(setup, tracer=record)
    world.decide(Crash(2))
    world.decide(Crash(3))
    assert schedule.run(world, lambda _: len(starts) > 100, max_steps=500)
    timeouts = {starts[index + 1] - starts[index] for index in range(100)}
    assert timeouts == set(range(shortest, longest + 1))


@pytest.mark.parametrize("timeouts", [0, True, 1.5, "150", (300, 150), (150,), (150, 10**9)])
def test_an_invalid_range_is_rejected(timeouts):
    with pytest.raises(UserError, match="election_timeout_ms is"):
        with_timeouts(default_setup(), timeouts)


@pytest.mark.parametrize("heartbeat_ms", [0, 150, 7.5, True])
def test_an_invalid_heartbeat_interval_is_rejected(heartbeat_ms):
    with pytest.raises(UserError, match="from 1 to 149"):
        with_timeouts(default_setup(), 150, heartbeat_ms)


def test_a_profile_cannot_be_changed():
    with pytest.raises(FrozenInstanceError):
        PROFILES["paper"].pre_vote = True


def profile_cell(profile, setting):
    if getattr(PROFILES[profile], setting):
        return "yes"
    return "new" if getattr(default_setup(profile=profile).config(1), setting) else "no"


def test_the_manual_lists_what_each_profile_does():
    expected = {}
    for field in fields(PROFILES["paper"]):
        cells = [profile_cell(profile, field.name) for profile in PROFILES]
        if len(set(cells)) > 1:
            expected[field.name] = " | ".join(cells)
    manual = (ROOT / "docs" / "scenes.md").read_text("utf-8")
    assert dict(re.findall(r"`(\w+)` \| ((?:yes|no|new) \| .*) \|", manual)) == expected


@pytest.mark.parametrize(("old", "new"), [("paper", "etcd-3.5"), ("etcd-3.3", "paper")])
def test_switching_the_profile_gives_the_new_cluster_of_that_profile(old, new):
    assert default_setup(profile=old).with_profile(new) == default_setup(profile=new)


def test_servers_follow_etcd_with_an_etcd_profile_or_on_request():
    assert default_setup(profile="etcd-3.5").follows_etcd
    assert Setup(profile="etcd-3.3").follows_etcd
    assert Setup.parse(["fidelity 1"]).follows_etcd
    assert not default_setup().follows_etcd


def test_the_request_timeout_follows_the_election_timeout_unless_it_is_given():
    etcd = default_setup(profile="etcd-3.5")
    assert etcd.config(1).request_timeout_ms == 7000
    assert with_timeouts(etcd, 5000).config(1).request_timeout_ms == 15_000
    assert etcd.with_knobs(request_timeout_ms=900).config(1).request_timeout_ms == 900
    assert default_setup().config(1, "etcd-3.5").request_timeout_ms == 5000


def test_every_stub_names_the_current_engine_and_no_bundled_scene_an_old_one():
    headers = {}
    for folder in ("learnetcd", "lessons", "lectures", "book/learnetcd_book"):
        for path in (ROOT / folder).rglob("*.txt"):
            text = path.read_text("utf-8")
            if re.search(r"^claim:", text, re.M):
                headers[path] = text
    assert len(headers) > 200
    for path, text in headers.items():
        assert "engine 1" not in text, path
        assert (f"engine {ENGINE}" in text) == (path.name == "stub.txt"), path
