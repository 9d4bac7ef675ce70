"""Who acts in the past opens a branch; nothing is ever lost."""

from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator.language import scene_runner
from learnetcd.stepping.simulator.language.library import load_scene
from tests.suite.tiers import sample_by_name


def test_an_action_in_the_past_starts_a_branch_named_after_it(elected: Session):
    elected.put(1, "x", "1")
    end = elected.digest()
    elected.run_until("committed 1")
    length = elected.view().length
    elected.seek(elected.view().step - 3)
    here = elected.view().step
    elected.cut("1|23")
    assert elected.view().branch == f"cut at {here}"
    elected.switch("main")
    assert elected.view().length == length
    elected.seek(elected.history.stop_before(length, StepSize.CHANGE))
    assert elected.digest() == end


def test_branches_from_the_same_action_get_distinct_names(elected: Session):
    elected.run_until("time 1 s")
    elected.seek(10)
    elected.crash(2)
    elected.switch("main")
    elected.seek(10)
    elected.crash(3)
    assert [branch.name for branch in elected.branches()] == [
        "main",
        "crash at 10",
        "crash at 10 (2)",
    ]
    assert [branch.current for branch in elected.branches()] == [False, False, True]


def test_stepping_forward_in_the_past_follows_the_existing_branch(elected: Session):
    elected.crash(3)
    elected.forward(StepSize.CHANGE)
    end, length = elected.digest(), elected.view().length
    elected.seek(2)
    while elected.view().step < length:
        elected.forward(StepSize.MESSAGE)
    assert elected.digest() == end
    assert len(elected.branches()) == 1


def test_a_branch_can_be_renamed_and_undo_still_finds_it(elected: Session):
    elected.forward()
    before = elected.digest()
    elected.forward()
    elected.rename_branch("main", "the lecture")
    elected.undo()
    assert elected.digest() == before
    assert elected.view().branch == "the lecture"
    with pytest.raises(UserError, match="empty or already in use"):
        elected.rename_branch("the lecture", " ")


def test_branches_are_compared_from_their_first_difference():
    session = Session.open("lost-vote")
    session.time_out(1)
    session.forward()
    session.forward()
    session.crash(2)
    session.restart(2)
    session.undo()
    session.undo()
    fork_step = session.view().step
    session.set_rule("vote-memory", False)
    found = session.compare("main", session.view().branch)
    assert found.first_difference == fork_step + 1
    different = next(step for step in found.steps if not step.same)
    assert different.step == fork_step + 1
    assert different.left.startswith("S2 crashes")
    assert different.right.startswith("The rule vote-memory is now disabled")
    assert all(step.same for step in found.steps if step.step <= fork_step)
    assert found.ends[0][0].startswith("S1 L t1")


def test_comparing_branches_does_not_move_the_session(elected: Session):
    elected.forward()
    elected.back()
    elected.crash(2)
    here, branch = elected.digest(), elected.view().branch
    elected.compare("main", branch)
    assert (elected.digest(), elected.view().branch) == (here, branch)


def test_changing_the_profile_restarts_the_scene_on_a_new_branch():
    session = Session.open("first-leader")
    session.run_until("S2 leads")
    session.set_profile("etcd-3.3")
    assert (session.view().profile, session.view().step) == ("etcd-3.3", 0)
    session.run_until("S2 leads")
    assert session.state_lines()[1].endswith("[(empty)@1]")
    assert [branch.name for branch in session.branches()] == ["main", "etcd-3.3"]
    session.switch("main")
    assert session.view().profile == "paper"


def test_a_loaded_recording_is_checked_for_violations(tmp_path: Path):
    session = Session.open("lost-vote")
    for line in session.script():
        session.act(line)
    assert session.view().violated
    session.save(tmp_path / "run.recording")
    loaded = Session.load(tmp_path / "run.recording").view()
    assert loaded.violated == session.view().violated
    assert (loaded.safe, loaded.invariants) == (session.view().safe, session.view().invariants)


def test_a_long_recording_keeps_its_landmarks_and_narration(tmp_path: Path):
    session = Session.open()
    session.run_until("leader")
    session.cut("1|23")
    session.put(1, "x", "1")
    session.run_until("time 60 s")
    assert session.view().length > 1000
    session.save(tmp_path / "run.recording")
    loaded = Session.load(tmp_path / "run.recording")
    assert loaded.landmarks() == session.landmarks()
    assert loaded.narration(1, 30) == session.narration(1, 30)


def test_a_saved_session_is_loaded_as_it_was(tmp_path: Path, elected: Session):
    assert elected.unsaved
    path = tmp_path / "run.recording"
    elected.put(1, "x", "1")
    elected.run_until("quiet")
    elected.save(path)
    assert not elected.unsaved
    loaded = Session.load(path)
    assert loaded.digest() == elected.digest()
    assert loaded.state_lines() == elected.state_lines()
    assert loaded.landmarks() == elected.landmarks()
    assert not loaded.unsaved
    for _ in range(5):
        loaded.back()
    loaded.crash(1)
    assert loaded.unsaved


def test_an_unknown_scene_or_profile_gets_a_suggestion():
    with pytest.raises(UserError, match="first-leader"):
        Session.open("frist-leader")
    with pytest.raises(UserError, match="paper"):
        Session.open(profile="papr")
    with pytest.raises(UserError, match="1 to 7"):
        Session.open(members=9)


def test_scenes_can_be_opened_and_drawn():
    claims = dict(Session.scenes())
    for name in sample_by_name(claims, 3):
        session = Session.open(name)
        assert claims[name]
        assert session.view().scene == name
        assert not session.unsaved


def test_the_script_of_a_scene_can_be_played_and_gives_the_same_run():
    for name in sample_by_name(dict(Session.scenes()), 5):
        session = Session.open(name, api="scene")
        for line in session.script():
            session.act(line)
        assert session._timeline.decisions() == scene_runner.play(load_scene(name)).decisions


def test_without_a_scene_there_is_no_script():
    assert Session.open().script() == ()


# -- other scenes in the same session --------------------------------------------------------------


def test_switching_scenes_keeps_the_run_as_a_branch_and_can_be_undone(elected: Session):
    elected.put(1, "x", "1")
    before = elected.view()
    elected.switch_to_session(Session.open("first-leader"))
    assert elected.view().scene == "first-leader"
    assert [branch.name for branch in elected.branches()] == ["main", "first-leader"]
    elected.undo()
    assert (elected.view().branch, elected.view().step) == (before.branch, before.step)
    assert elected.state_lines()[0] == "S1 L t1 v1 c0 [x=1@1]"
    elected.redo()
    assert elected.view().scene == "first-leader"


def test_each_scenes_branch_remembers_its_position(elected: Session):
    elected.run_until("time 3 s")
    elected.seek(7)
    elected.switch_to_session(Session.open("first-leader"))
    elected.forward()
    elected.switch("main")
    assert (elected.view().scene, elected.view().step) == ("", 7)
    elected.compare("main", "first-leader")
    elected.switch("first-leader")
    assert elected.view().step == 2


def test_reopening_a_scene_gets_a_distinct_branch_name():
    session = Session.open("first-leader")
    for _ in range(2):
        session.switch_to_session(Session.open("first-leader"))
    names = [branch.name for branch in session.branches()]
    assert names == ["main", "first-leader", "first-leader (2)"]


def test_switching_to_a_recording_keeps_all_its_steps(elected: Session):
    recording = elected.recording()
    session = Session.open()
    session.switch_to_session(Session.of(recording))
    assert session.digest() == elected.digest()
    assert session.missing == ""


def test_only_branches_with_user_actions_count_as_unsaved(elected: Session, tmp_path):
    session = Session.open()
    session.switch_to_session(Session.open("first-leader"))
    assert not session.unsaved
    elected.switch_to_session(Session.open("first-leader"))
    elected.save(tmp_path / "scene.recording")
    assert elected.unsaved
    elected.switch("main")
    elected.save(tmp_path / "mine.recording")
    assert not elected.unsaved
