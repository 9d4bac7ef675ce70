"""A member that travels as JSON is drawn as if one stood before it."""

import json
from dataclasses import fields

import pytest

from learnetcd.etcd.raft.entry import Entry
from learnetcd.stepping.session.real.member_status import (
    MAX_CHILDREN,
    build_member_view,
    entry_text,
    status_of,
)
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.session.views import MemberView
from learnetcd.stepping.simulator.formatting import payload_text

FUNCTIONS = ("entries", "records", "after_crash", "keyspace", "v3_store")
SIMULATOR_ONLY_FIELDS = ("paused", "changed", "clock_rate", "unsynced_records")
"""What a member does not know of itself, or only its disk does."""


def view_via_json(session: Session, member: int) -> MemberView:
    world = session._world
    found = status_of(world.member(member), world.clock(member))
    return build_member_view(json.loads(json.dumps(found)), committed_terms={})


@pytest.mark.parametrize("profile", ["paper", "etcd-3.5"])
def test_a_member_view_survives_the_json_round_trip_at_each_step(profile: str):
    session = Session.open(members=3, profile=profile, seed=5, api="v3")
    session.run_until("leader")
    session.put(1, "x", "1", ttl=30)
    session.watch(2, "x", stream=True)
    for command in ("lease S1 grant 30 id:7", "put S1 a=1 lease:7", "watch S2 a", "delete S1 b"):
        session.act(f"v3 {command}")
    session.act("v3 txn S1 if version(a)=7 then put a=2")
    for _ in range(40):
        session.forward(StepSize.MESSAGE)
        for expected in session.view().members:
            view = view_via_json(session, expected.id)
            for name in (field.name for field in fields(MemberView)):
                if name not in (*FUNCTIONS, *SIMULATOR_ONLY_FIELDS, "files", "work"):
                    assert getattr(view, name) == getattr(expected, name), name
            # What is new in this step, nobody knows who looks once.
            entries = [
                (entry.index, entry.term, entry.text, entry.mark) for entry in view.entries(1, 99)
            ]
            assert entries == [(e.index, e.term, e.text, e.mark) for e in expected.entries(1, 99)]
            assert view.keyspace(9) == expected.keyspace(9)
            assert view.v3_store(9) == expected.v3_store(9)
    assert session.view().members[0].v3_store(9).comparisons, "there was something to compare"


def test_a_candidates_status_includes_its_votes():
    session = Session.open(members=3, seed=5)
    session.time_out(2)
    expected = session.view().members[1]
    assert expected.votes
    assert view_via_json(session, 2).votes == expected.votes


def test_an_entry_whose_term_differs_from_the_committed_one_conflicts():
    session = Session.open(members=3, seed=5)
    session.run_until("leader")
    session.put(1, "x", "1")
    session.advance(1000)
    world = session._world
    found = status_of(world.member(1), world.clock(1))
    last = found["last_index"]
    (entry,) = build_member_view(found, {last: found["last_term"] + 1}).entries(last, last)
    assert entry.conflicts
    (entry,) = build_member_view(found, {last: found["last_term"]}).entries(last, last)
    assert not entry.conflicts


def test_a_large_value_is_truncated_in_the_status():
    session = Session.open(members=1, seed=5)
    session.run_until("leader")
    session.put(1, "x", "v" * 1_000_000)
    session.advance(1000)
    world = session._world
    assert len(json.dumps(status_of(world.member(1), world.clock(1)))) < 5000


def test_entry_text_matches_payload_text():
    entry = Entry(1, 1, b"")
    assert entry_text(entry) == payload_text(b"") == "no-op"


def test_a_large_directory_is_reported_only_by_its_size():
    session = Session.open(members=1, seed=5)
    session.run_until("leader")
    world = session._world
    store = world.member(1).store
    for number in range(MAX_CHILDREN + 1):
        store.set(f"/1/many/{number}", value="v", now_ns=0)
    store.set("/1/few/x", value="v", now_ns=0)
    keys = status_of(world.member(1), 0)["keyspace"]["keys"]
    assert [key["path"] for key in keys] == ["/few", "/few/x", "/many", "/many/..."]
    assert keys[-1]["value"].startswith(f"({MAX_CHILDREN + 1} keys")
