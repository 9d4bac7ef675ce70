"""The outline of a step says which tasks ran, and who woke whom."""

import json
from random import Random

import pytest

from learnetcd.stepping.tiny_cluster.folds import FOLDS_FILE
from learnetcd.stepping.tiny_cluster.run import open_run
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd.views.controller.run_controller import RunController
from learnetcd.views.controller.target import Target
from tests.stepping.tiny_cluster.copies import act, copy_with, play_until
from tests.tiers import IS_LONG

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
    play_until(run, "Only heartbeats")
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
        "1 member's loop: awaits in run()",
        "1 member's loop: waits in save()",
        "1 worker thread: write_and_sync()",
        "2 member's loop: resumes in run()",
        "2 member's loop: waits in run()",
        "1 peer handler: handle_peer() wakes #2",
        "2 member's loop: advance_commit()",
        "2 member's loop: put()",
        "2 member's loop: execute() wakes #3",
        "2 member's loop: waits in run()",
        "3 client handler: resumes in submit()",
        "3 client handler: waits in send()",
    ]
    by_label = {item.label: item for item in items}
    assert marked(by_label["waits in submit()"]) == "result = await results.receive()"
    assert marked(by_label["execute() wakes #3"]) == "client.send_nowait(result)"
    assert "an item from a channel" in by_label["waits in submit()"].sentence
    assert "its socket" in by_label["waits in send()"].sentence
    assert "queued its messages" in by_label["awaits in run()"].sentence
    # The write is over by now, but an earlier step must not show its future.
    assert not has_run(by_label["waits in submit()"], "return result")
    assert not has_run(by_label["awaits in run()"], "send_messages")
    assert has_run(by_label["resumes in run()"], "send_messages")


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
    play_until(run, "the loop is busy")
    run.next()
    assert labels(run.task_outline().items)[2:] == [
        "2 member's loop: run() unblocks #3",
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
    assert "2 member's loop: run() wakes #3" in first
    assert "3 run_applier task: execute() wakes #4" in first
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
        assert (
            outline.selected.view().function if outline else ""
        ) == run.moment.beat.code.function
        for item in outline.items if outline else ():
            if item.label.startswith(("waits", "awaits", "resumes")):
                assert "await " in marked(item) or marked(item).startswith("async ")
            elif " wakes " in item.label:
                assert ".send" in marked(item) or ".set()" in marked(item)
