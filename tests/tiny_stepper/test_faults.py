"""The faults of a `TinyCluster`: what they show, and that a run with them can be repeated."""

from contextlib import suppress
from random import Random

import pytest
import trio

from learnetcd import OutcomeUnknownError, RequestError, TinyCluster, UserError, events
from learnetcd.view_model.model import MAX_CAPTION_WORDS
from learnetcd.view_model.model.sentence import without_suggestion
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd.views.controller.run_controller import RunController


def beat_of(cluster):
    return cluster._run.view().beat


def elected(**settings):
    cluster = TinyCluster(**settings)
    cluster["S1"].campaign()
    cluster.run(ms=0)
    return cluster


def test_timers_and_deliveries_decide_an_election():
    cluster = TinyCluster()
    s1, s2, s3 = cluster
    cluster.set_timers(S1=1200, S2=1750, S3=1200)
    assert beat_of(cluster).caption.endswith("S1 1,200 ms, S2 1,800 ms, S3 1,200 ms.")
    cluster.run_until(events.ElectionStarted)
    cluster.deliver(s3, s2)
    cluster.deliver(s1, s2)
    cluster.deliver(s2, s3)
    assert (cluster.now_ms, s1.role, s2.voted_for, s3.role) == (1200, "candidate", s3, "leader")
    with pytest.raises(UserError, match="No message from S2 to S3"):
        cluster.deliver(s2, s3)
    with pytest.raises(UserError, match="S3 is a leader"):
        cluster.set_timers(S3=100)


def test_a_held_link_keeps_later_messages_too_and_shows_each_once():
    cluster = elected()
    cluster.hold("S1", "S2")
    cluster.put("x", "1")
    cluster.run(ms=800)
    assert cluster["S2"].last_index == 1
    assert [message.held for message in cluster.messages] == [True, True]  # before and after commit
    frame = beat_of(cluster).after
    assert (frame.marks, [one.held for one in frame.messages]) == (("S1→S2 is held",), [True] * 2)
    cluster.release("S1", "S2")
    cluster.run(ms=0)
    assert cluster["S2"].store == {"x": "1"}


def test_a_released_message_that_cannot_arrive_is_lost():
    cluster = elected()
    cluster.put("x", "1", wait=False)
    cluster.sync()
    message, _ = cluster.messages
    message.hold()
    message.receiver.crash()
    with pytest.raises(UserError, match="is down"):
        message.deliver()
    message.release()
    assert not message.in_flight
    assert "cannot reach" in beat_of(cluster).caption


@pytest.mark.parametrize("v3", [False, True])
def test_nothing_runs_in_a_paused_member(v3):
    cluster = elected(v3=v3)
    s1 = cluster["S1"]
    request = s1.put("x", "1", wait=False)
    s1.pause()
    assert beat_of(cluster).after.members[0].status == "paused"
    read = s1.get("x", serializable=True, wait=False)
    active = set()
    cluster.on(lambda member, verb, subject: active.add(repr(member)))
    cluster.run(ms=3000)
    assert (active, request.done, read.done) == ({"S2", "S3"}, False, False)
    s1.crash()
    assert (s1.paused, request.status, read.status) == (False, "unknown", "unknown")
    s1.restart()
    cluster.put("x", "2")
    cluster.run_until(lambda: s1.store == {"x": "2"})


def test_a_client_loses_only_its_responses():
    cluster = elected(v3=True)
    ann = cluster.client("Ann", "S1")
    cluster.cut("S1", ann, one_way=True)
    with pytest.raises(OutcomeUnknownError):
        cluster.run_program(ann.put, "x", "1")
    assert cluster.get("x") == "1"


def test_a_client_waits_for_a_paused_member():
    cluster = elected(v3=True)

    async def program():
        async with trio.open_nursery() as nursery:
            nursery.start_soon(cluster.client("Ann", "S2").put, "x", "1")
            await trio.sleep(0.5)
            assert cluster["S1"].store == {}
            cluster["S2"].resume()

    cluster["S2"].pause()
    cluster.run_program(program)
    assert cluster.get("x") == "1"


def test_the_keys_hold_a_message_and_cut_one_way():
    cluster = elected()
    cluster.put("x", "1", wait=False)
    cluster.sync()
    controller = RunController(cluster._run)
    for is_held in True, False:
        controller.press(KEYS_BY_NAME["L"])
        assert controller.frame.messages[0].held == is_held
    controller.perform(controller.press(KEYS_BY_NAME["C"]), "1>3")
    assert beat_of(cluster).caption == "Messages from S1 no longer reach S3."
    assert [(link.a_to_b, link.b_to_a) for link in controller.frame.links if link.b == 3] == [
        (False, True),
        (True, True),
    ]


def repair(cluster):
    for name, subject in sorted(cluster._run.moment.faults.holds):
        if subject in cluster.members:
            cluster.release(name, subject)
        else:
            cluster[name].release(subject)
    for member in cluster:
        member.fail_disk("sound")
        if member.paused:
            member.resume()
        elif member.crashed:
            member.restart()
    cluster.heal()


def act_at_random(cluster, random):
    member, other = random.sample(cluster.members, 2)
    gate = random.choice(["synced", "delivered"])
    actions = [
        *(member.pause, member.resume, member.resume, member.crash, member.restart, member.restart),
        *(member.campaign, cluster.heal, cluster.sync, cluster.step, cluster.step),
        lambda: repair(cluster),
        lambda: member.hold(gate),
        lambda: member.release(gate),
        lambda: member.fail_disk("torn"),
        lambda: member.put("x", str(cluster.now_ms), wait=False),
        lambda: member.get("x", wait=False).cancel(),
        lambda: cluster.hold(member, other),
        lambda: cluster.release(member, other),
        lambda: cluster.deliver(member, other),
        lambda: cluster.cut(member, other, one_way=True),
        lambda: cluster.set_timers(**{member.name: 300}),
        lambda: cluster.run(ms=random.choice([0, 250, 900])),
    ]
    for message in cluster.messages[:2]:
        actions += [message.hold, message.release, message.deliver, message.duplicate]
    with suppress(UserError, RequestError):
        random.choice(actions)()


@pytest.mark.parametrize(("seed", "v3"), [(1, False), (2, True)])
def test_a_run_with_random_faults_is_safe_and_can_be_repeated(seed, v3, tmp_path):
    cluster = elected(v3=v3)
    random = Random(seed)
    for _ in range(40):
        act_at_random(cluster, random)
    repair(cluster)
    cluster.run_until(lambda: cluster._run.moment.has_caught_up)
    assert cluster.is_linearizable()
    assert (cluster.violations, cluster._run.moment.failures) == ([], {})
    trace = list(map(str, cluster.trace()))
    fork = cluster.fork()
    cluster.save(tmp_path / "run")
    assert list(map(str, TinyCluster.load(tmp_path / "run").trace())) == trace
    for beat in cluster._run.beats():
        sentence, _, _ = without_suggestion(beat.caption).partition(" Nobody tells")
        assert 0 < len(sentence.split()) <= MAX_CAPTION_WORDS
    assert list(map(str, cluster.trace())) == trace
    assert fork.step() == cluster.step()
