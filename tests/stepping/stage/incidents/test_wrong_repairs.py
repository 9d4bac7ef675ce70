"""Generated repairs, most of them wrong, never resolve an incident that a client would call broken.

The check shares no code with the goals. It sends requests to copies of the cluster, and crashes
their members. `python -m tests.stepping.stage.incidents.test_wrong_repairs 100` tries 100 repairs
of each incident.
"""

import sys
from random import Random

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import calls
from learnetcd.stepping.simulator.decisions import Crash
from learnetcd.stepping.simulator.language.library import MEMBER_INCIDENTS, load_scene
from learnetcd.stepping.stage.incidents.incident import incident_view
from tests.stepping.prompt.cluster.sequences import wrong_repair

EVERY_KEY = RangeRequest(b"\0", b"\0")
PROBE = PutRequest(b"probe", b"1")
EXPENDABLE = (b"heartbeat",)
"""The alert of `on-call-missing-again` says that these may be lost."""
RESTORE_ALONE = (
    "etcdctl snapshot save a.db; etcdutl snapshot restore a.db --data-dir new;"
    " restart S3 --data-dir new; sleep 5"
)


def call(world, member, message):
    """The response to a request, or None if it fails."""
    request = calls.submit(world, member, V3Request(message))
    world.decide(request)
    while (record := world.clients[request.request_id]).answer is None:
        world.decide(world.next_decision())
    return record.answer.response if record.outcome == "done" else None


def acknowledged_writes(world):
    """The values that each key of the scene's own clients may have. The operator's don't count."""
    allowed = {}
    for record in world.clients.values():
        put = getattr(record.request, "message", None)
        is_scenes = record.client in ("clients", "Deploy", "")
        if isinstance(put, PutRequest) and is_scenes and put.key not in EXPENDABLE:
            if record.outcome == "done":
                allowed[put.key] = {put.value}
            elif put.key in allowed:
                allowed[put.key].add(put.value)
    return allowed


def complaint(world):
    """What a client or an operator would find wrong with a cluster, if anything."""
    allowed, probed = acknowledged_writes(world), world.fork()
    known = [member for member in world.alive_ids if member <= 3] or world.alive_ids[:1]
    if not known:
        return "no member runs"
    listed = world.member(known[0]).raft.configuration.voters
    members = [member for member in world.alive_ids if member in (*known, *listed)]
    voters = [member for member in members if member in listed]
    if not voters or not call(probed, voters[0], PROBE):
        return "a write fails"
    stores, probe_revisions = {}, set()
    for member in members:
        is_learner = member in world.member(voters[0]).raft.configuration.learners
        response = call(probed, voters[0] if is_learner else member, EVERY_KEY)
        stores[member] = {kv.key: kv.value for kv in response.kvs} if response else {}
        if PROBE.key not in stores[member]:
            return f"S{member} is not in S{voters[0]}'s cluster"
        probe_revisions |= {kv.mod_revision for kv in response.kvs if kv.key == PROBE.key}
    if len(probe_revisions) > 1:
        return f"the members give one write the revisions {probe_revisions}"
    for member, found in stores.items():
        if lost := [key for key, values in allowed.items() if found.get(key) not in values]:
            return f"S{member} lacks {lost}"
    for victim in voters:
        damaged, others = world.fork(), [voter for voter in voters if voter != victim]
        damaged.decide(Crash(victim, 0))
        if not (others and any(call(damaged, others[0], PROBE) for _ in range(4))):
            return f"it does not survive a crash of S{victim}"
    return ""


def judge(name, seed):
    """Type a generated repair, and return the number of states that were called resolved."""
    session = Session.open(name, seed=seed % 3 + 1)
    lines = wrong_repair(load_scene(name, seed % 3 + 1), Random(f"{name} {seed}"))
    prompt, resolved = Prompt(session), 0
    for number, line in enumerate(lines, 1):
        prompt.run(line)
        if (view := incident_view(session)).is_solved:
            resolved += 1
            assert not complaint(session.history.timeline.world), lines[:number]
    is_midway = [goal.text for goal in view.goals if not goal.is_reached][-1:] in (
        ["Every member has been restarted"],
        ["There is a backup, taken first"],
    )
    has_tried = any(command.is_change for command in view.review)
    assert view.is_solved or is_midway or not has_tried or any(goal.why for goal in view.goals)
    return resolved


@pytest.mark.parametrize("name", MEMBER_INCIDENTS)
def test_a_generated_repair_resolves_an_incident_only_if_clients_agree(name):
    """Only a resolved incident is checked, so this goes on until a repair has resolved it."""
    first = 53 if name == "on-call-lost-quorum" else 22  # few variations of its long repair work
    assert any(judge(name, seed) for seed in range(first, first + 20))


@pytest.mark.parametrize(
    ("name", "lines", "expected"),
    [
        ("on-call-no-space", "", "a write fails"),
        ("on-call-missing-keys", "", "lacks [b'config/"),
        ("on-call-lost-member", "", "does not survive"),
        ("on-call-rolling-restart", RESTORE_ALONE, "S3 is not in"),
        ("on-call-rolling-restart", "restart S3 --force-new-cluster", "S3 lacks"),
        ("on-call-rolling-restart", "restart S3", ""),
    ],
)
def test_the_check_finds_each_kind_of_damage(name, lines, expected):
    session = Session.open(name)
    Prompt(session).run(lines)
    found = complaint(session.history.timeline.world)
    assert expected in found if expected else not found


if __name__ == "__main__":
    for name in MEMBER_INCIDENTS:
        states = [judge(name, seed) for seed in range(int(sys.argv[1]))]
        print(f"{name}: {sum(map(bool, states))} of {len(states)} repairs resolved it, all rightly")
