"""The outline of a step says which tasks ran, and who woke whom."""

import json
from random import Random

import pytest

from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.simulator.loading.folds import FOLDS_FILE
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.view_model.target import Target
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd.views.controller.run_controller import RunController
from tests.suite.tiers import IS_LONG
from tests.tiny_stepper.copies import act, copy_with, play_until

WAKES = "execute() wakes the client handler"

WITH_AN_APPLIER = {
    "nursery.start_soon(self.run_timer)": """nursery.start_soon(self.run_timer)
            nursery.start_soon(self.run_applier)""",
    "self.apply_committed()\n                self.take_snapshot()": "self.take_snapshot()",
    "    async def run_timer(": """    async def run_applier(self):
        while True:
            await self.stepped.wait()
            self.apply_committed()

    async def run_timer(""",
}


def run_with_a_write(folder=None):
    run = open_run(folder)
    play_until(run, "idle")
    act(run, "Write to S1")
    return run


def follow(run):
    """Press `e` until the response, and return the leader's items."""
    controller = RunController(run)
    items = []
    while run.moment.responses[-1].state == "waiting":
        items.append(controller.outline.selected)
        controller.press(KEYS_BY_NAME["e"])
    return [item for item in items if item.view().member == "S1"]


def labels(items):
    return [f"{item.task}: {item.label}" for item in items]


def marked(item):
    return " ".join(line.text.strip() for line in item.view().lines if line.is_decisive)


def has_run(item, text):
    return any(line.ran and text in line.text for line in item.view().lines)


def test_one_key_follows_a_write_from_its_handler_and_back():
    items = follow(run_with_a_write())
    assert labels(items) == [
        "1 client handler: handle_key()",
        "1 client handler: submit() wakes the loop",
        "1 client handler: waits in submit()",
        "1 member's loop: propose()",
        "1 member's loop: waits in run()",
        "1 worker thread: write_and_sync()",
        "2 member's loop: send_messages()",
        "2 member's loop: advance_commit()",
        "2 member's loop: send_messages()",
        "2 member's loop: put()",
        f"2 member's loop: {WAKES}",
        "2 member's loop: waits in run()",
        "3 client handler: resumes in submit()",
        "3 client handler: waits in send()",
    ]
    by_label = {item.label: item for item in reversed(items)}
    assert marked(by_label["waits in submit()"]) == "result = await results.receive()"
    assert marked(by_label[WAKES]) == "client.send_nowait(result)"
    assert "an item from a channel" in by_label["waits in submit()"].sentence
    assert "its socket" in by_label["waits in send()"].sentence
    assert "messages stay queued" in by_label["waits in run()"].sentence
    # The write is over by now, but an earlier step must not show its future.
    assert not has_run(by_label["waits in submit()"], "return result")
    assert marked(by_label["waits in run()"]) == "await self.save_records()"
    assert not has_run(by_label["waits in run()"], "send_messages")


def test_the_second_follower_takes_one_stop_for_each_step():
    controller = RunController(run_with_a_write())
    members = []
    while controller.outline.selected.label != WAKES:
        controller.press(KEYS_BY_NAME["e"])
        members.append(controller.outline.member[1])
    assert "".join(members) == "111111" + "2223" + "23" + "1111"


def test_back_retraces_the_calls_and_then_the_steps():
    controller = RunController(run_with_a_write())
    start = controller.run.number
    places = []
    while controller.run.moment.beat.kind != "idle":
        places.append((controller.walk.view().beat, controller.outline))
        controller.press(KEYS_BY_NAME["e"])
    for place in reversed(places):
        controller.press(KEYS_BY_NAME["comma"])
        assert (controller.walk.view().beat, controller.outline) == place
    controller.press(KEYS_BY_NAME["comma"])
    assert controller.run.number == start - 1


def test_a_handler_that_has_not_run_is_listed_as_waiting():
    run = run_with_a_write()
    assert run.task_outline().waiting == ()
    run.next()
    assert run.task_outline().waiting == (("client handler", "waits in submit()"),)
    act(run, "Write to S1")
    play_until(run, "append")
    assert run.task_outline().waiting == (("client handlers", "2 of them wait in submit()"),)


@pytest.mark.parametrize("member", ["S1", "S2"])
def test_a_caption_explains_why_a_read_is_in_the_log(member):
    run = open_run()
    play_until(run, "idle")
    act(run, f"Read from {member}")
    play_until(run, "quorum-read", by="S1")


def test_a_move_selects_the_call_of_the_caption_again():
    controller = RunController(run_with_a_write())
    controller.select(Target("call", index=2))
    controller.select(Target("call", index=99))
    assert controller.outline.position == 2
    controller.move(controller.run.next)
    controller.move(controller.run.back)
    assert controller.outline.selected.label == "handle_key()"


def test_a_loop_that_takes_a_queued_message_neither_wakes_its_sender_nor_waits():
    run = open_run()
    play_until(run, "waiting")
    run.next()
    assert labels(run.task_outline().items)[2:] == [
        "2 member's loop: run() unblocks the peer handler",
        "3 peer handler: resumes in handle_peer()",
    ]


def test_a_crash_shows_no_finally_block():
    run = run_with_a_write()
    act(run, "Crash S1")
    assert run.task_outline() is None


def test_a_task_that_a_copy_adds_has_its_own_line_even_after_a_rewind(tmp_path):
    run = run_with_a_write(copy_with(tmp_path, "member.py", WITH_AN_APPLIER))
    start = run.number
    first = labels(follow(run))
    assert "2 member's loop: run() wakes the run_applier task" in first
    assert "3 run_applier task: execute() wakes the client handler" in first
    run.seek(start)
    run.forget_future()
    assert labels(follow(run)) == first


def test_every_item_of_a_folded_method_is_folded(tmp_path):
    folder = copy_with(tmp_path, "member.py", {})
    notes = dict.fromkeys(["Member.run", "Member.submit"], "You write this later.")
    (folder / FOLDS_FILE).write_text(json.dumps({"member.py": notes}))
    views = [item.view() for item in follow(run_with_a_write(folder))]
    assert {view.function for view in views if len(view.lines) == 1} == {"run", "submit"}
    assert not {view.function for view in views if len(view.lines) > 1} & {"run", "submit"}


@pytest.mark.parametrize("seed", range(20 if IS_LONG else 1))
def test_each_item_of_a_random_run_marks_a_line_that_does_what_it_says(seed):
    random = Random(seed)
    run = open_run(seed=seed, snapshot_count=3)
    for _ in range(120):
        if random.random() < 0.25:
            action = random.choice(run.actions())
            action.perform(action.default)
        else:
            run.next()
        outline = run.task_outline()
        function = outline.selected.view().function if outline else ""
        beat = run.moment.beat
        is_after_fsync = beat.code.function in ("write_and_sync", "replace") and departures(beat)
        assert function == ("send_messages" if is_after_fsync else beat.code.function)
        for item in outline.items if outline else ():
            if item.label.startswith(("waits", "resumes")):
                assert "await " in marked(item) or marked(item).startswith("async ")
            elif " wakes " in item.label:
                assert ".send" in marked(item) or ".set()" in marked(item)
        if outline:
            assert_nothing_leaves_before_its_call(run)


def assert_nothing_leaves_before_its_call(run):
    controller = RunController(run)
    whole = run.moment.beat
    has_sent = False
    for position, item in enumerate(controller.outline.items):
        controller.select(Target("call", index=position))
        beat = controller.walk.view().beat
        has_sent = has_sent or "self.send(message)" in marked(item) or ".respond(" in marked(item)
        assert departures(beat) == (departures(whole) if has_sent else set()), item.label
    assert beat == whole


def departures(beat):
    """What has left the beat's member, in the ring, in the diagram or on a client's card."""
    sent = [message for message in beat.after.messages if message not in beat.before.messages]
    sent += [flight.message for flight in beat.flights if flight.departs > 0]
    transits = [one for one in beat.occurrences if isinstance(one, Transit)]
    sent += [one for one in transits if one.phase == "sent" and not one.is_routine]
    ids = {message.id for message in sent if message.sender in beat.focus}
    clients = set(beat.after.clients) - set(beat.before.clients)
    return ids | {client.id for client in clients if client.state != "waiting"}
