"""etcd's uses, stepped on the tiny edition."""

import pytest

from learnetcd import UserError
from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.tiny_stepper.frontends.uses.performance import UseFault
from learnetcd.tiny_stepper.frontends.uses.run import UseRun
from learnetcd.tiny_stepper.frontends.uses.saved_use import read_use, write_use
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
    rows = [row for moment in run.moments for row in moment.step.board.rows]
    assert max(len(note.text) for row in rows for note in row.notes) <= 37, "for 80 columns"
    calls = [call for moment in run.moments for call in moment.step.calls]
    marked = [line.text for call in calls for line in call.lines if line.is_decisive]
    assert not [text for text in marked if ".report(" in text]
    assert not [call.path for call in calls if call.path.endswith(("presence.py", "session.py"))]
    assert any(beat.code and beat.code.member == "etcd" for beat in run.beats_with_code())


@pytest.mark.parametrize(
    ("use", "naive", "words", "fault", "held"),
    [
        ("queue", True, "Bob is killed", ("cut", "Alice"), False),
        ("discovery", True, "web1 is killed", ("pause", "Carol"), None),
        ("pubsub", True, "receives news 3", ("kill", "Bob"), False),
        ("lock", False, "Bob puts", ("pause", "Bob"), None),
        ("balance", False, "web1 is killed", ("cut", "proxy"), None),
    ],
)
def test_a_further_fault_never_makes_a_guarantee_hold(use, naive, words, fault, held):
    run = go_to(UseRun(use, naive=naive), words)
    run.inject(UseFault(*fault))
    run.finish()
    assert run.step.verdict.held is held


def test_a_server_that_is_only_cut_off_from_etcd_responds():
    run = go_to(UseRun("balance", naive=True), "calls web1")
    run.inject(UseFault("cut", "web2"))
    assert "which responds" in go_to(run, "calls web2").step.caption


def test_a_rejected_write_shows_the_storages_check():
    (call,) = go_to(UseRun("lock"), "is rejected").step.calls
    (marked,) = (line for line in call.lines if line.is_decisive)
    assert "if fence < self.fence" in marked.text
    assert "2 < 4" in marked.value


def test_the_code_is_the_programs_line_and_then_the_stores_method():
    run = go_to(UseRun("discovery", naive=True), "web1 serves")
    line, method = run.step.calls
    (marked,) = (one for one in line.lines if one.is_decisive)
    assert (line.member, line.function, method.function) == ("web1", "register_naively", "put")
    assert "address = '10.0.0.1'" in marked.value
    assert any(one.value.endswith("revision = 2") for one in method.lines)


def test_a_fault_after_going_back_is_saved_and_reopened(tmp_path):
    run = go_to(UseRun("discovery"), "Carol finds web1 and web2")
    before = run.bookmark()
    run.back()
    run.inject(UseFault("kill", "S1"))
    go_to(run, "elect")
    write_use(run, tmp_path / "use.run")
    again, warning = read_use(tmp_path / "use.run", None)
    assert (captions(again), warning) == (captions(run), "")
    run.return_to(before)
    assert "web1 is killed" in run.next().beat.caption


def test_leases_that_run_out_together_are_told_together():
    run = go_to(UseRun("discovery"), "web2 serves")
    run.inject(UseFault("pause", "web2"))
    assert "web2" in go_to(run, "etcd deletes").step.caption
    go_to(run, "The guarantee holds. Listed: nothing")


def test_without_a_majority_a_press_still_ends():
    run = UseRun("discovery")
    run.inject(UseFault("kill", "S1"))
    run.inject(UseFault("cut", "S2"))
    go_to(run, "still waiting")
    assert all("two of its three members" in moment.step.reason for moment in run.moments[2:])
    with pytest.raises(UserError, match="not possible"):
        run.inject(UseFault("kill", "S1"))


def test_an_error_in_a_copy_is_a_step(tmp_path):
    write_released(tmp_path)
    store = tmp_path / "v3/store.py"
    store.write_text(store.read_text().replace("self.find_lease(request.lease)", "1 / 0"))
    assert "ZeroDivisionError" in go_to(UseRun("discovery", tmp_path), "stops").step.reason


@pytest.mark.parametrize("text", ["", "[]", '{"use": "lock"}'])
def test_a_damaged_file_is_reported(tmp_path, text):
    (tmp_path / "use.run").write_text(f"{USE_HEADER} 1\n{text}")
    with pytest.raises(UserError, match="damaged"):
        read_use(tmp_path / "use.run", None)
