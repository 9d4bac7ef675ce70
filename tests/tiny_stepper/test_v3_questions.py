"""Stepping v3's reads and renewals, which members serve by asking each other."""

import re
from random import Random

import pytest

from learnetcd import TinyCluster
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.narration.beats.moment import Command, cutting, v3_command
from learnetcd.tiny_stepper.narration.inside import with_inside
from learnetcd.tiny_stepper.runs.rounds import round_of
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.facts.quorum import slots_of
from learnetcd.view_model.model import MAX_CAPTION_WORDS
from learnetcd.view_model.model.occurrences import Change, Transit
from learnetcd.view_model.model.sentence import without_suggestion

READ = api.Range(api.only("x"))
TXN = api.Txn([], [READ])
RENEW = api.Renew(5)


def settle(run, command):
    """Perform a command, and return its moments until the cluster is quiet."""
    start = len(run.moments)
    run.perform(command)
    while not run.moment.has_caught_up or any(one.expects_response for one in run.moment.requests):
        run.next()
    return run.moments[start:]


def cluster(size=3):
    """S1 leads, and the store has a key and a lease."""
    run = open_run(v3=True, size=size)
    settle(run, Command("time_out", "S1"))
    settle(run, v3_command(api.Put("x", "1"), "S1"))
    settle(run, v3_command(api.Grant(600, 5), "S1"))
    return run


def presses(run, moments):
    ends = (moment for moment in moments if moment.ends_round)
    return [round_of(run.moments[end.round_start : end.beat.last + 1]).beat for end in ends]


def boxes(run, moment):
    board = with_inside(moment.beat, run.moments[: moment.beat.last + 1], "").board
    return [tile.verb for tile in board.tiles]


@pytest.mark.parametrize(
    ("request_", "name", "arrows", "route"),
    [
        (READ, "S1", [], ["confirm", "confirm", "catch up", "read"]),
        (TXN, "S1", [], ["confirm", "confirm", "catch up", "read"]),
        (READ, "S2", ["read index?", "read index 4"], ["ask", "confirm", "catch up", "read"]),
        (RENEW, "S1", [], ["confirm", "confirm"]),
        (RENEW, "S2", ["renew", "TTL 600 s"], ["ask", "confirm"]),
    ],
)
def test_a_read_or_a_renewal_is_shown_without_the_log(request_, name, arrows, route):
    run = cluster()
    moments = settle(run, v3_command(request_, name))
    beats = presses(run, moments)
    items = [item for beat in beats for item in beat.occurrences]
    sent = [
        item.label
        for item in items
        if isinstance(item, Transit) and (item.phase, item.kind) == ("sent", "other")
    ]
    assert sent == [*arrows[:1], *["still leader?"] * 2, *["✓ yes"] * 2, *arrows[1:]]
    (change,) = (item for item in items if isinstance(item, Change))
    assert change.kind == ("confirmed-leader" if request_ is RENEW else "confirmed-read")
    assert change.tally == "2 of 3"
    for beat in beats:
        assert not re.search(r"save|disk|append|replicat|entry of|fsync", beat.caption + beat.why)
        assert all(meter.kind == "read" for meter in beat.after.meters)
    # The late confirmation has no press of its own, and leaves the response on the card.
    assert "surplus" not in [beat.topic for beat in beats]
    assert (beats[-1].kind, beats[-1].after.client.state) == ("response", "ok")
    (response,) = (moment for moment in moments if moment.beat.kind == "response")
    assert boxes(run, response) == ["receive", "ask", *route, "respond", "result"]


def test_the_outline_of_a_put_leaves_out_the_envelopes():
    run = cluster()
    moments = settle(run, v3_command(api.Put("x", "2"), "S1"))
    labels = {item.label for one in moments if one.outline for item in one.outline.items}
    assert {"route()", "send_messages()", "put()"} <= labels
    assert labels.isdisjoint({"send()", "receive()", "normalize_url()", "widen()"})


def test_the_quorum_panel_counts_the_confirmations():
    run = cluster(size=5)
    run.perform(Command("crash", "S5"))
    beats = presses(run, settle(run, v3_command(READ, "S1")))
    slots = [slots_of(beat.after.meters[0], beat.after) for beat in beats[:3]]
    assert [[slot.state for slot in row[:4]] for row in slots] == [
        ["counted", "open", "open", "open"],
        ["counted", "pending", "pending", "pending"],
        ["counted", "counted", "counted", "pending"],
    ]
    assert slots[0][4].remarks == ("down",)
    assert beats[2].after.meters[0].text == "3 of 5: confirmed"
    assert beats[2].code.function == "read_index"


def test_a_follower_waits_for_its_read_index():
    run = cluster()
    run.perform(Command("partition", groups=(("S2",), ("S1", "S3"))))
    settle(run, v3_command(api.Put("x", "2"), "S1"))
    run.perform(Command("heal"))
    beats = presses(run, settle(run, v3_command(READ, "S2")))
    waits, reaches = [beat for beat in beats if beat.topic == "read-index"][1:]
    assert "waits until" in waits.caption
    assert [need.read_index for need in waits.after.needs] == [5]
    assert "applies x=2, and so reaches its read index, 5" in reaches.caption


def test_a_read_that_arrives_during_a_round_waits_for_the_next():
    run = cluster()
    for _ in range(2):
        run.perform(v3_command(READ, "S1"))
    wordings = [need.wordings[0] for need in run.moment.beat.after.needs]
    assert wordings == ["for a majority", "for the next round"]


def test_a_leader_that_is_cut_off_confirms_nothing():
    run = cluster()
    run.perform(Command("partition", groups=(("S1",), ("S2", "S3"))))
    moments = settle(run, v3_command(READ, "S1"))
    assert "is lost" in moments[0].beat.why
    assert "read-index" not in [moment.beat.topic for moment in moments]
    (deposed,) = (moment.beat for moment in moments if moment.beat.kind == "deposed")
    assert "no majority" in deposed.caption
    assert boxes(run, moments[-1]) == ["receive"]


def random_command(run, random):
    moment = run.moment
    name = random.choice(run.names)
    flying = [message.id for message in moment.beat.after.messages]
    choices = [Command("next")] * 30 + [Command("heal")]
    choices.append(cutting(moment.isolating(name)))
    if flying:
        verbs = "drop", "deliver", "duplicate"
        choices += (Command(verb, message=random.choice(flying)) for verb in verbs)
    if not moment.states[name].is_up:
        return random.choice([*choices, *[Command("restart", name)] * 6])
    requests = READ, READ, TXN, RENEW, RENEW, api.Put("x", str(run.number))
    choices += (v3_command(request, name) for request in requests)
    if moment.states[name].role != "leader" and name not in moment.busy:
        choices.append(Command("time_out", name))
    return random.choice([*choices, Command("crash", name)])


def check_under_faults(seed, size, steps):
    """Compare what each step says with the messages that have really been delivered."""
    run = cluster(size)
    random = Random(seed)
    for _ in range(steps):
        before = run.moment
        run.perform(random_command(run, random))
        beat = run.moment.beat
        caption = without_suggestion(beat.caption).partition(" Nobody tells")[0]
        assert len(caption.split()) <= MAX_CAPTION_WORDS, caption
        assert not re.search(r"ConfirmLeader|Forward[RL]|v3\.", caption + beat.why), caption
        boxes(run, run.moment)
        if not beat.focus:
            continue
        name = run.names[beat.focus[0] - 1]
        if "A majority confirms" in caption:
            meter = beat.after.meters[0]
            assert meter.reached
            assert 2 * len(meter.yes) > size
            assert before.states[name].role == "leader"
        if re.search(r"can (respond|proceed)", caption):
            assert run.moment.next_gate == "response"
        if "remains in" in caption:
            assert run.moment.states[name].term == beat.after.arrived[0].term
        for need in beat.after.needs:
            if run.moment.requests[need.client - 1].message in (READ, TXN, RENEW):
                assert not re.search(r"inbox|disk|append", need.cause), need
    return run


@pytest.mark.parametrize(("seed", "size"), [(1, 3), (3, 3)])
def test_the_captions_hold_under_faults(seed, size):
    run = check_under_faults(seed, size, steps=120)
    assert any(moment.beat.topic == "read-index" for moment in run.moments)


def test_an_added_member_counts_toward_a_read_under_its_name():
    tiny = TinyCluster(v3=True)
    leader = tiny.wait_for_leader()
    crashed = tiny.followers[0]
    added = tiny.add_member()
    tiny.put("x", "1")
    crashed.crash()
    read = tiny.get("x", wait=False)
    tiny.isolate(next(one for one in tiny.followers if one not in (added, crashed)))
    tiny.run(seconds=0.2)
    assert not read.done
    assert tiny._run.moment.states[leader.name].read_round.answered == {added.name}


def test_the_second_round_of_timetolive_is_a_read():
    run = cluster(size=2)
    start = len(run.moments)
    run.etcdctl("S1", "lease timetolive 5 --keys")
    moments = [*run.moments[start:], *settle(run, Command("next"))]
    rounds = [one for moment in moments if (one := moment.states["S1"].read_round)]
    kinds = {one.question: (one.has_renewals, one.has_reads) for one in rounds}
    assert [*kinds.values()] == [(True, False), (False, True)]
