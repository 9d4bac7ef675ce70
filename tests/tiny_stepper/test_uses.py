"""etcd's uses, stepped on the tiny edition."""

import json

import pytest

from learnetcd import UserError
from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.tiny_stepper.frontends.uses.run import UseRun
from learnetcd.tiny_stepper.frontends.uses.saved_use import read_use, write_use
from learnetcd.tiny_stepper.frontends.uses.steps import UseFault
from learnetcd.util.edits import write_released
from learnetcd.util.run_files import USE_HEADER


def go_to(run, words):
    for _ in range(30):
        if words in run.step.caption:
            return run
        run.next()
    raise AssertionError(captions(run))


def captions(run):
    return [moment.step.caption for moment in run.moments]


@pytest.mark.parametrize("naive", [False, True], ids=["recipe", "naive"])
@pytest.mark.parametrize("use", DEMOS)
def test_only_the_naive_version_fails_within_twenty_presses(use, naive):
    run = go_to(UseRun(use, naive=naive), "The guarantee")
    assert run.step.verdict.held != naive
    assert run.view().at_end
    assert len(run.moments) < 20
    assert all(moment.step.calls for moment in run.moments), "each step has code"
    assert any(beat.code and beat.code.member == "etcd" for beat in run.beats_with_code())


def with_fault(use, words, *fault, naive=False):
    run = go_to(UseRun(use, naive=naive), words)
    run.inject(UseFault(*fault))
    return run


def test_a_further_fault_does_not_hide_a_failure():
    run = with_fault("queue", "Bob is killed", "pause", "Carol", naive=True)
    assert run.moments[-1].step.verdict.held is False


def test_a_late_write_is_accepted_until_the_storage_has_seen_a_higher_token():
    run = with_fault("lock", "Bob holds", "resume", "Alice")
    assert "only once a higher one" in go_to(run, "Storage.write('Alice', 2).").step.reason
    assert go_to(run, "The guarantee holds").step.verdict.observed.endswith("2, then 3")


def test_the_script_leaves_alone_a_program_that_the_user_has_paused():
    run = with_fault("queue", "Bob has claimed", "pause", "Bob")
    go_to(run, "Carol has claimed").inject(UseFault("resume", "Bob"))
    assert not [caption for caption in captions(run) if "killed" in caption]
    assert run.moments[-1].step.verdict.observed == "Sent: job 1, job 1"


def test_an_expiry_is_explained_by_its_own_cause():
    run = with_fault("discovery", "web2 serves", "cut", "web2")
    assert "dead program" in go_to(run, "web1's lease").step.reason
    assert "still runs" in go_to(run, "web2's lease").step.reason


def test_the_last_picture_of_lock_tells_the_whole_story():
    board = UseRun("lock").moments[-1].step.board
    tiles = sorted(board.tiles, key=lambda tile: tile.first)
    lanes = {row.label: [one.text for one in tiles if one.row == row.id] for row in board.rows}
    assert lanes["Alice's lease"] == ["lease", "expired"]
    assert lanes["Alice"] == ["token 2", "paused", "write 2"]
    assert lanes["Storage"] == ["done", "rejected"]
    (expiry,) = (tile.first for tile in tiles if tile.text == "expired")
    assert [line.row for line in board.lines if line.first <= expiry <= line.last] == ["Bob"]


def test_a_step_opens_in_raft_at_its_request():
    inside = go_to(UseRun("lock"), "Bob puts").inside()
    assert inside.view().beat.caption.startswith("Bob sends txn")
    assert inside.moments[-1].requests[-1].response.state == "ok"


def test_a_rejected_write_shows_the_programs_line_and_the_storages():
    calls = go_to(UseRun("lock"), "StaleTokenError").step.calls
    own, storage = (next(line for line in call.lines if line.is_decisive) for call in calls)
    assert "await storage.write(" in own.text
    assert "token = 2, highest = 3" in storage.value


def test_the_code_is_the_programs_line_the_recipes_and_then_the_stores_method():
    calls = go_to(UseRun("discovery", naive=True), "web1 puts").step.calls
    assert [call.function for call in calls] == ["serve", "register_naively", "put"]
    assert any(one.value.endswith("revision = 2") for one in calls[-1].lines)


def test_a_fault_after_going_back_is_saved_and_reopened(tmp_path):
    run = go_to(UseRun("discovery"), "Carol calls")
    before = run.bookmark()
    run.back()
    run.inject(UseFault("kill", "S1"))
    go_to(run, "elect")
    write_use(run, tmp_path / "use.run")
    again, warning = read_use(tmp_path / "use.run", None)
    assert (captions(again), warning) == (captions(run), "")
    run.return_to(before)
    assert "web1 is killed" in run.next().beat.caption


@pytest.mark.parametrize(
    ("use", "naive", "steps", "end"),
    [
        ("lock", False, [["kill", "S1"], None, ["pause", "Bob"], ["resume", "Bob"]], "holds"),
        (
            "lock",
            False,
            [
                None,
                ["cut", "Alice"],
                None,
                None,
                ["heal", "Alice"],
                None,
                None,
                ["resume", "Alice"],
            ],
            "holds",
        ),
        ("queue", True, [["kill", "S3"], None, None], "is BROKEN"),
    ],
)
def test_a_saved_use_of_version_1_has_its_faults_and_its_verdict(tmp_path, use, naive, steps, end):
    saved = {
        "use": use,
        "naive": naive,
        "seed": 1,
        "steps": steps,
        "end": f"The guarantee {end}. X.",
    }
    (tmp_path / "use.run").write_text(f"{USE_HEADER} 1\n{json.dumps(saved)}")
    run, warning = read_use(tmp_path / "use.run", None)
    assert [list(one.fault) for one in run.moments if one.fault] == list(filter(None, steps))
    assert (run.step.verdict.held, warning) == (not naive, "")


def test_without_a_majority_there_is_no_verdict():
    run = UseRun("discovery")
    run.inject(UseFault("kill", "S1"))
    run.inject(UseFault("cut", "S2"))
    assert "two of its three members" in run.step.reason
    assert run.moments[-1].step.verdict.held is None
    with pytest.raises(UserError, match="not possible"):
        run.inject(UseFault("kill", "S1"))


def test_an_error_in_a_copy_is_a_step(tmp_path):
    write_released(tmp_path)
    store = tmp_path / "v3/store.py"
    store.write_text(store.read_text().replace("self.find_lease(request.lease)", "1 / 0"))
    assert "ZeroDivisionError" in go_to(UseRun("discovery", tmp_path), "stops").step.caption


@pytest.mark.parametrize("text", ["", "[]", '{"use": "lock"}'])
def test_a_damaged_file_is_reported(tmp_path, text):
    (tmp_path / "use.run").write_text(f"{USE_HEADER} 1\n{text}")
    with pytest.raises(UserError, match="damaged"):
        read_use(tmp_path / "use.run", None)
