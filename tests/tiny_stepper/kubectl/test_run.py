"""The recording as beats, and one of its requests in Raft."""

import json
from itertools import groupby, pairwise

import pytest

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import load, released
from learnetcd.tiny_stepper.drawing.frames.v3_labels import request_label
from learnetcd.tiny_stepper.frontends.kubectl.excerpt import excerpt
from learnetcd.tiny_stepper.frontends.kubectl.fate import describe_fate, fate_below_caption
from learnetcd.tiny_stepper.frontends.kubectl.recording import read_recording
from learnetcd.tiny_stepper.frontends.kubectl.replay import play
from learnetcd.tiny_stepper.frontends.kubectl.run import KubectlRun
from learnetcd.tiny_stepper.frontends.kubectl.story import describe
from learnetcd.tiny_stepper.frontends.kubectl.vocabulary import DEFINITIONS
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.simulator.loading.folds import FOLDS_FILE
from learnetcd.view_model.labels import fit_label
from tests.tiny_stepper.kubectl.bugs import BUGS, copy_with

RECORDING = read_recording()


def first(kind):
    return next(
        step for step in KubectlRun(RECORDING, released()).steps if describe(step).kind == kind
    )


def test_all_five_methods_are_the_subject_of_some_request():
    run = KubectlRun(RECORDING, released())
    functions = set()
    for number in range(len(run.steps)):
        run.seek(number)
        assert run.calls()
        functions |= {call.function for call in run.calls()}
    assert functions >= {"range", "txn", "poll", "compact", "revoke"}


def test_each_write_is_drawn_in_the_column_of_its_resource_version():
    run = KubectlRun(RECORDING, released())
    writes = [pair for pair in zip(run.steps, run.beats(), strict=True) if pair[0].outcome.events]
    assert writes
    for step, beat in writes:
        (arrow,) = (arrow for arrow in beat.board.arrows if arrow.source == "client")
        (tile,) = (tile for tile in beat.board.tiles if tile.id == arrow.target)
        assert beat.board.columns[tile.first] == str(step.outcome.response.revision)


def test_an_unsolved_exercise_stays_folded(tmp_path):
    folder = copy_with(tmp_path)
    (folder / FOLDS_FILE).write_text(json.dumps({"v3/store.py": {"Store.txn": "Your turn."}}))
    txn = KubectlRun(RECORDING, load(folder)).calls()[0]
    assert (txn.function, len(txn.lines), txn.summary) == ("txn", 1, "Your turn.")


def until(run, is_done):
    for _ in range(150):
        if is_done(run.moment):
            return run.moment
        run.next()
    raise AssertionError(run.moment.beat.caption)


@pytest.mark.parametrize("kind", ["conflict", "list", "revoke", "compact"])
def test_three_members_give_the_response_of_the_bare_store(kind):
    step = first(kind)
    recording = excerpt(RECORDING, step.number)
    count = len(recording.watches) + 1
    run = open_run(v3=True, recording=recording)
    moment = until(run, lambda now: len(now.requests) == count and now.responses[-1].v3)
    assert moment.responses[-1].v3 == step.outcome.response


def test_the_next_leader_commits_a_write_that_only_its_predecessor_had_sent():
    step = first("update")
    run = open_run(v3=True, recording=excerpt(RECORDING, step.number))
    write = api.encode(step.record.message)

    def is_everywhere(now):
        logs = (state.durable.entries for state in now.states.values())
        return all(any(write in entry.command for entry in log) for log in logs)

    def revisions(now):
        return {state.keyspace.revision for state in now.states.values() if state.keyspace}

    moment = until(run, is_everywhere)
    assert revisions(moment) == {step.outcome.response.revision - 1}
    run.perform(Command("crash", moment.leader))
    assert "no response for kubectl. Its write may still" in describe_fate(step, run.moments)
    until(run, lambda now: "may still" not in describe_fate(step, run.moments))
    assert "Yet its write has taken effect" in describe_fate(step, run.moments)
    committed = run.bookmark()
    run.perform(Command("crash", run.moment.leader))
    assert "Yet its write has taken effect" in describe_fate(step, run.moments)
    run.return_to(committed)
    until(run, lambda now: revisions(now) == {step.outcome.response.revision})


def test_a_write_that_no_follower_has_is_reported_as_lost():
    step = first("create")
    run = open_run(v3=True, recording=excerpt(RECORDING, step.number))
    run.perform(Command("crash", until(run, lambda now: len(now.requests) == 2).leader))
    moment = until(run, lambda now: "may still" not in describe_fate(step, run.moments))
    assert "Its write is lost" in describe_fate(step, run.moments)
    key = step.record.message.success[0].key
    assert key not in moment.states[moment.leader].keyspace.current

    run.perform(v3_command(api.Put(key, "the user's own"), moment.leader))
    moment = until(run, lambda now: now.responses[-1].v3)
    assert "Its write is lost" in describe_fate(step, run.moments)
    assert fate_below_caption(step, run.moments, run.number) == ""


def test_the_members_start_with_the_whole_store():
    step = KubectlRun(RECORDING, released()).steps[3]
    states = open_run(v3=True, recording=excerpt(RECORDING, step.number)).moment.states
    earlier = (one for one in play(RECORDING) if one.number < step.number)
    written = {e.kv.key for one in earlier for sent in one.outcome.events.values() for e in sent}
    assert written
    for state in states.values():
        assert state.keyspace.revision == step.outcome.response.revision - 1
        assert written <= state.keyspace.current.keys()


def test_a_rejected_write_is_committed_as_a_txn_and_not_as_an_update():
    step = first("conflict")
    run = open_run(v3=True, recording=excerpt(RECORDING, step.number))
    until(run, lambda now: describe_fate(step, run.moments))
    assert describe_fate(step, run.moments).endswith("writes nothing. kubectl reports Conflict.")
    assert any("commits txn on Deployment web" in beat.caption for beat in run.beats())


def test_only_a_list_at_a_revision_is_explained_as_an_old_one():
    run = KubectlRun(RECORDING, released())
    lists = {
        (bool(step.record.message.revision), "old resourceVersion" in beat.why)
        for step, beat in zip(run.steps, run.beats(), strict=True)
        if describe(step).kind == "list"
    }
    assert lists == {(True, True), (False, False)}


def test_each_term_is_defined_on_a_screen_of_its_own_before_it_is_used():
    beats = list(KubectlRun(RECORDING, released()).beats())
    screens = [f"{beat.caption} {beat.aside} {beat.board.parts}" for beat in beats]

    def first_with(text):
        return next(number for number, screen in enumerate(screens) if text in screen)

    assert [first_with(text) for text in DEFINITIONS.values()] == [0, 1, 2]
    assert [first_with(word) for word in ("revision", "watch", "mod_revision")] == [0, 1, 2]
    assert not any(f"{name}:" in beat.aside for beat in beats for name in ("txn", "poll", "range"))


def test_an_edited_store_is_described_by_its_methods(tmp_path):
    run = KubectlRun(RECORDING, load(copy_with(tmp_path, BUGS["no-limit"])))
    assert run.seek(0).beat.aside.startswith(describe(run.step).detail)


def test_an_object_keeps_its_row_and_its_edit_until_it_is_deleted():
    boards = [beat.board for beat in KubectlRun(RECORDING, released()).beats()]
    for before, after in pairwise(boards):
        deleted = {tile.row for tile in before.tiles if tile.text == "deleted"}
        assert {row.id for row in before.rows} - {row.id for row in after.rows} <= deleted
    texts = [tile.text for board in boards for tile in board.tiles if "/deployments/" in tile.row]
    assert [text for text, _ in groupby(texts)][-2:] == ["3 Pods", "ann, 3 Pods"]
    assert texts[-1] == "ann, 3 Pods"


def test_a_failed_condition_shows_the_numbers_that_it_has_compared():
    run = KubectlRun(RECORDING, released())
    run.seek(run.steps.index(first("conflict")))
    (holds,) = (call for call in run.calls() if call.function == "holds")
    assert "93 == 92 is False" in repr(holds.lines[-1])


def test_a_narrow_label_keeps_what_names_its_object():
    pod = request_label(KubectlRun(RECORDING, released()).steps[2].record.message)
    assert fit_label(pod, 16).endswith("qh6qq")
    watch = api.Watch(api.Keys("/registry/pods/", "/registry/pods0"))
    assert fit_label(request_label(watch), 14) == "watch pods"
