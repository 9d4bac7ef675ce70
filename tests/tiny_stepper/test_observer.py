"""The tiny edition's stores, check marks and lost requests are true in random runs."""

from collections import Counter
from random import Random

from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.view_model.facts.quorum import slots_of
from tests.tiny_stepper.copies import play_until

VERBS = ("put", "put", "put", "crash", "restart", "restart", "partition", "heal")


def random_run(seed):
    run = open_run(seed=seed)
    random = Random(seed)
    for _ in range(12):
        for _ in range(random.choice((0, 2, 6, 16))):
            run.next()
        verb = random.choice(VERBS)
        if actions := [action for action in run.actions() if action.verb == verb]:
            action = random.choice(actions)
            action.perform(action.default)
    run.perform(Command("heal"))
    for name in NAMES:
        if not run.moment.states[name].is_up:
            run.perform(Command("restart", name))
    for _ in range(30):
        run.next()
    return run


def check_slots(frame, states):
    """A reply can wait in an inbox, and a rejection is never counted."""
    for meter in frame.meters:
        for slot in slots_of(meter, frame):
            if slot.remarks[:1] == ("no reply yet",):
                assert states[slot.name].term < meter.term
            if slot.remarks[:1] == ("no copy yet",):
                assert states[slot.name].term <= meter.term


def check_run(seed):
    """Return how often each state of a store and each need occurred."""
    seen = Counter()
    lost = set()
    committed = set()
    stores = {}
    for moment in random_run(seed).moments:
        frame = moment.beat.after
        check_slots(frame, moment.states)
        stores |= {one.applied_index: one.store for one in moment.states.values() if one.is_up}
        for member in frame.members:
            assert not member.up or member.marked_index <= member.commit_index
            committed |= {
                f"put {one.text}" for one in member.log if one.index <= member.commit_index
            }
        for row in frame.stores.rows if frame.stores else ():
            state = moment.states[frame.name(row.member)]
            seen[row.state] += 1
            assert (row.state == "erased") != state.is_up
            if state.is_up:
                assert dict(cell.split("=") for cell in row.cells if "=" in cell) == state.store
                assert (row.state == "behind") == (state.store != stores[max(stores)])
        for client in frame.clients:
            if need := frame.need_of(client):
                seen[need.wordings[0]] += 1
                assert need.wordings[0].endswith("to apply") == (client.request in committed)
                if need.wordings[0].startswith("for busy"):
                    logged = {f"put {tile.text}" for one in frame.members for tile in one.log}
                    assert client.request not in logged
                if need.is_lost:
                    lost.add(client.request)
    assert not lost & committed
    return seen


def test_the_stores_and_needs_of_random_runs_are_true():
    seen = sum(map(check_run, (2, 3)), Counter())
    assert {"behind", "erased", "(request lost)", "for a leader", "for a majority"} <= set(seen)


def test_a_write_that_overtakes_another_is_not_mistaken_for_it():
    run = open_run()
    run.next()
    run.perform(Command("put", "S1", key="x", value="1"))
    play_until(run, "elected")  # the first handler wakes only after the next fsync
    run.perform(Command("put", "S1", key="x", value="2"))
    queued = set()
    for _ in range(24):
        frame = run.next().beat.after
        logged = {f"put {tile.text}" for member in frame.members for tile in member.log}
        for client in frame.clients:
            need = frame.need_of(client)
            if need and need.wordings[0].startswith("for busy"):
                assert client.request not in logged
                queued.add(client.request)
            elif need and need.wordings[0] in ("for a majority", "for acks"):
                assert client.request in logged
    assert "put x=1" in queued
    assert [tile.text for tile in frame.members[0].log] == ["no-op", "x=2", "x=1"]
