"""How far a key goes, and the way back."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator.decisions import Deliver


def first_leader() -> Session:
    return Session.open("first-leader")


def walk(session: Session, step_size: StepSize, times: int) -> list[str]:
    """The digests at the stops, the start among them."""
    digests = [session.digest()]
    for _ in range(times):
        session.forward(step_size)
        digests.append(session.digest())
    return digests


def test_effect_step_executes_one_decision():
    session = first_leader()
    for step in range(1, 10):
        session.forward(StepSize.EFFECT)
        assert session.view().step == step


def test_a_message_step_delivers_one_message_and_finishes_its_effects():
    session = first_leader()
    session.forward(StepSize.MESSAGE)
    assert session.state_lines()[1] == "S2 C t1 v2 c0 []"
    assert session.view().members[1].unsynced_records == 0
    assert session.view().members[1].votes == ((1, None), (2, True), (3, None))
    session.forward(StepSize.MESSAGE)
    assert session.state_lines()[0] == "S1 F t1 v2 c0 []"
    assert session.view().members[0].unsynced_records == 0
    session.forward(StepSize.MESSAGE)
    assert session.state_lines()[1:] == ("S2 L t1 v2 c0 []", "S3 F t0 v. c0 []")


def test_heartbeat_timers_are_not_separate_steps(elected: Session):
    for _ in range(12):
        before = elected.view()
        elected.forward(StepSize.MESSAGE)
        narration = elected.narration(before.step + 1, elected.view().step)
        assert any("receives" in sentence.text or sentence.member for sentence in narration)
        steps = [
            elected._timeline.decision(n) for n in range(before.step + 1, elected.view().step + 1)
        ]
        assert sum(isinstance(step, Deliver) for step in steps) == 1


def test_messages_lost_at_a_partition_are_not_separate_steps(elected: Session):
    elected.cut("1|23")
    while (
        elected.view().members[1].role == "follower"
        and elected.view().members[2].role == "follower"
    ):
        elected.forward(StepSize.MESSAGE)
    assert "candidate" in {member.role for member in elected.view().members}
    assert (
        len(
            [
                sentence
                for sentence in elected.narration(1, elected.view().step)
                if "the link is cut" in sentence.text
            ]
        )
        > 2
    )


def test_a_forced_timeout_makes_the_candidate_vote_for_itself_at_once():
    session = Session.open()
    session.time_out(1)
    assert session.view().members[0].votes[0] == (1, True)


def test_a_put_at_the_leader_is_appended_at_once(elected: Session):
    elected.put(1, "b")
    assert elected.state_lines()[0] == "S1 L t1 v1 c0 [b@1]"


def test_a_turn_step_runs_everything_due_at_one_member():
    session = Session.open("split")
    session.forward(StepSize.TURN)
    assert [member.role for member in session.view().members].count("candidate") == 1


def test_change_step_includes_all_simultaneous_events():
    session = Session.open("split")
    session.forward(StepSize.CHANGE)
    assert session.state_lines() == ("S1 C t1 v1 c0 []", "S2 C t1 v2 c0 []", "S3 C t1 v3 c0 []")
    assert [member.votes_needed for member in session.view().members] == [2, 2, 2]


def test_a_change_step_gives_up_after_two_election_timeouts(elected: Session):
    before = elected.view().now_ms
    elected.forward(StepSize.CHANGE)
    assert 2000 <= elected.view().now_ms - before < 2200


def test_a_change_step_stops_when_a_write_commits(elected: Session):
    elected.put(1, "x", "1")
    elected.forward(StepSize.CHANGE)
    assert elected.state_lines()[0] == "S1 L t1 v1 c1 [x=1@1]"
    elected.forward(StepSize.CHANGE)
    assert {line[3:] for line in elected.state_lines()[1:]} == {"F t1 v1 c1 [x=1@1]"}


@pytest.mark.parametrize("step_size", list(StepSize))
def test_back_returns_to_each_stop_of_the_same_step_size(step_size: StepSize):
    session = first_leader()
    digests = walk(session, step_size, 12)
    for digest in reversed(digests[:-1]):
        session.back(step_size)
        assert session.digest() == digest


@pytest.mark.parametrize("step_size", list(StepSize))
def test_forward_again_leads_to_the_same_stops(step_size: StepSize):
    session = first_leader()
    digests = walk(session, step_size, 10)
    session.seek(0)
    assert walk(session, step_size, 10) == digests
    assert [branch.name for branch in session.branches()] == ["main"]


def test_back_after_an_uninterrupted_run_goes_message_by_message(elected: Session):
    elected.run_until("time 2 s")
    start = elected.view().step
    elected.back(StepSize.MESSAGE)
    assert start - 6 < elected.view().step < start


def test_a_thousand_steps_back_at_once_are_exact():
    session = Session.open(seed=5)
    start = session.digest()
    session.run_until("time 25 s")
    assert session.view().step > 1000
    end = session.digest()
    session.seek(0)
    assert session.digest() == start
    session.seek(session.view().length)
    assert session.digest() == end


def test_time_never_decreases_while_going_forward(make_random_session):
    for seed in range(3):
        session = make_random_session(seed, 25)
        session.seek(0)
        times = []
        while session.view().step < session.view().length:
            session.forward(StepSize.EFFECT)
            times.append(session.view().now_ms)
        assert times == sorted(times)


def test_there_is_no_step_beyond_the_end():
    session = Session.open()
    with pytest.raises(UserError, match="There is no step 7"):
        session.seek(7)


def test_choose_executes_only_the_selected_decision():
    session = first_leader()
    session.forward()
    choice = next(choice for choice in session.choices() if "S2→S3" in choice.text)
    step = session.view().step
    session.choose(choice)
    assert session.view().step == step + 1
    assert session.state_lines()[2] == "S3 F t1 v2 c0 []"


def test_choices_are_listed_in_time_order():
    session = first_leader()
    assert [(choice.text, choice.in_ms) for choice in session.choices()] == [
        ("S2 election timer", 1100),
        ("S1 election timer", 1400),
        ("S3 election timer", 1800),
    ]
    session.forward(StepSize.EFFECT)
    assert session.choices()[0].text == "S2 disk: sync 1 record"
    assert session.choices()[1].text == "deliver S2→S1 vote request (1)"


# --- undo ---------------------------------------------------------------------------------------


def test_every_action_can_be_undone_and_redone_exactly(elected: Session):
    elected.put(1, "x", "1")
    packet = elected.view().packets[0]
    actions = [
        lambda: elected.time_out(2),
        lambda: elected.crash(1),
        lambda: elected.pause(3),
        lambda: elected.skew(2, 900),
        lambda: elected.cut("1|23"),
        lambda: elected.cut("1>3"),
        lambda: elected.put(2, "y", "2"),
        lambda: elected.get(3, "x"),
        lambda: elected.get(1, "x", "quorum"),
        lambda: elected.get(1, "x", "index"),
        lambda: elected.delete(1, "x"),
        lambda: elected.transfer(1, 2),
        lambda: elected.drop(packet),
        lambda: elected.hold(packet),
        lambda: elected.duplicate(packet),
        lambda: elected.deliver(packet),
        lambda: elected.set_rule("own-term", False),
        lambda: elected.set_profile("etcd-3.3"),
        lambda: elected.set_timer(3, 1),
        lambda: elected.add_member(4),
        lambda: elected.add_learner(5),
        lambda: elected.remove_member(3),
        lambda: elected.forward(StepSize.CHANGE),
        lambda: elected.back(),
        lambda: elected.seek(0),
        lambda: elected.advance(300),
        lambda: elected.run_until("time 3 s"),
        lambda: elected.act("put S3 z=1"),
    ]
    before, lines = elected.digest(), elected.state_lines()
    for action in actions:
        action()
        after = elected.digest()
        elected.undo()
        assert (elected.digest(), elected.state_lines()) == (before, lines)
        elected.redo()
        assert elected.digest() == after
        elected.undo()


def test_all_actions_can_be_undone_in_reverse_order(make_random_session):
    session = make_random_session(11, 0)
    digests = []
    for number in range(30):
        digests.append(session.digest())
        if number % 3:
            session.forward(StepSize(number % 4))
        else:
            session.put(1 + number % 3, "k", str(number))
    for digest in reversed(digests):
        session.undo()
        assert session.digest() == digest
    with pytest.raises(UserError, match="nothing to undo"):
        session.undo()


def test_stepping_forward_does_not_redo_an_undone_action(elected: Session):
    elected.cut("1|23")
    elected.undo()
    elected.forward()
    assert elected.view().cuts == ()
    assert "main" in [branch.name for branch in elected.branches()]


def test_a_rejected_action_changes_nothing(elected: Session):
    before, view = elected.digest(), elected.view()
    for action in (
        lambda: elected.restart(1),
        lambda: elected.crash(9),
        lambda: elected.time_out(1),
        lambda: elected.cut("1|9"),
        lambda: elected.cut("nonsense"),
        lambda: elected.get(1, "x", "later"),
        lambda: elected.put(1, ""),
        lambda: elected.set_rule("nothing", False),
        lambda: elected.set_profile("papr"),
        lambda: elected.switch("maan"),
        lambda: elected.skew(1, 0),
    ):
        with pytest.raises(UserError):
            action()
    assert elected.digest() == before
    assert elected.view() == view


# --- free running -------------------------------------------------------------------------------


def test_time_passes_smoothly_while_nothing_happens():
    session = Session.open("first-leader")
    fires = []
    for _ in range(5):
        session.advance(50)
        timer = session.view().members[1].timer
        fires.append((session.view().now_ms, timer.fires_in_ms, session.view().step))
    assert fires == [(50 * n, 1100 - 50 * n, 0) for n in range(1, 6)]


def test_running_freely_is_the_same_as_stepping():
    running, stepping = Session.open(seed=4), Session.open(seed=4)
    for _ in range(200):
        running.advance(17)
    while stepping.view().step < running.view().step:
        stepping.forward(StepSize.EFFECT)
    assert running.digest() == stepping.digest()


def test_one_undo_reverts_a_whole_free_run():
    session = Session.open(seed=4)
    before = session.digest()
    for _ in range(50):
        session.advance(100)
    session.undo()
    assert session.digest() == before


def test_an_action_in_a_free_run_happens_at_the_displayed_time():
    session = Session.open("first-leader")
    session.advance(333)
    session.put(1, "x")
    assert session.view().now_ms == 333
    assert session.view().clients[0].text == "put x → S1"
    session.advance(100)
    session.act("put S1 y=2")
    assert session.view().now_ms == 433


def test_an_action_in_a_free_run_in_the_past_names_its_branch():
    session = Session.open("first-leader")
    session.run_until("leader")
    session.seek(0)
    session.advance(333)
    session.crash(3)
    assert session.view().branch == "crash at 0"
    assert session.view().now_ms == 333


def test_back_leads_to_where_a_scene_began_and_to_where_a_run_was_stopped():
    session = Session.open("cut-leader")
    start = session.view().step
    assert start > 0
    session.forward(StepSize.CHANGE)
    session.back()
    assert session.view().step == start
    session.advance(200)
    paused = session.view().step
    session.forward(StepSize.CHANGE)
    assert session.view().step > paused
    session.back()
    assert session.view().step == paused


# -- to the next change of a member ----------------------------------------------------------------


def test_next_change_describes_each_member_change():
    session = first_leader()
    changes = [session.next_change().sentence for _ in range(3)]
    assert changes == [
        "S2: role follower → candidate, term 0 → 1, vote none → S2",
        "S1: term 0 → 1, vote none → S2",
        "S2: role candidate → leader",
    ]


def test_next_change_skips_no_change_of_a_write(elected: Session):
    elected.put(1, "x", "1")
    text = "; ".join(elected.next_change().sentence for _ in range(5))
    for name in ("S2", "S3"):
        assert f"{name}: disk empty → 1@1" in text
        assert f"{name}: committed 0 → 1" in text
    assert "S1: committed 0 → 1" in text


def test_changes_in_the_same_millisecond_are_one_change():
    session = Session.open("split")
    text = session.next_change().sentence
    assert text.count("role follower → candidate") == 3


def test_next_change_suggests_an_action_when_nothing_changes(elected: Session):
    reached = elected.next_change()
    assert not reached.came_true
    assert reached.sentence.startswith("Nothing has changed for 2,0")
    assert "S1 is the leader and only sends heartbeats. Try a write (P)," in reached.sentence
    for member in (1, 2, 3):
        elected.crash(member)
    assert "all members are down" in elected.next_change().sentence


def test_next_change_stops_at_a_recorded_fault(elected: Session):
    elected.act("cut 1|23")
    elected.act("get S1 x")
    elected.seek(elected.view().step - 2)
    assert elected.next_change() == (True, "A network partition separates S1 from S2 and S3.")
    assert elected.next_change().sentence.startswith("get S1 ")


def test_back_and_next_change_visit_the_same_steps():
    session = first_leader()
    steps = [0]
    for _ in range(4):
        session.next_change()
        steps.append(session.view().step)
    for step in reversed(steps[:-1]):
        session.back(StepSize.CHANGE)
        assert session.view().step == step
    for step in steps[1:]:
        session.next_change()
        assert session.view().step == step


def test_a_recorded_action_counts_as_a_change(elected: Session):
    start = elected.view().step
    elected.cut("1|23")
    elected.seek(start)
    reached = elected.next_change()
    assert reached.came_true
    assert reached.sentence.startswith("A network partition")
    assert elected.view().walls == "1|23"


def test_next_change_finds_each_change_and_action_of_a_recorded_run(elected: Session):
    start = elected.view().step
    for command in ("put S1 x=1", "run 5 s", "disk S2 lying", "run 5 s", "crash S3", "run 30 ms"):
        elected.act(command)
    end = elected.view().step
    elected.seek(start)
    changes = []
    while elected.view().step < end:
        changes.append(elected.next_change())
    *found, last = changes
    assert all(reached.came_true for reached in found)
    assert found[-2].sentence.startswith("S2's disk now reports fsyncs without saving anything.")
    assert found[-1].sentence == "S3: role follower → down"
    assert not last.came_true, "after the crash, the run only waits"
    assert last.sentence.startswith("The script ends here.")


# -- split votes -----------------------------------------------------------------------------------


def test_aligned_timers_split_the_vote_and_spread_ones_do_not():
    session = Session.open()
    assert session.align_timers().startswith("S1, S2, S3 will start elections at once.")
    assert session.next_change().sentence.count("role follower → candidate") == 3
    session.run_until("term 2")
    assert "leaderless" in {mark.kind for mark in session.landmarks()}
    session.seek(0)
    session.spread_timers()
    session.run_until("leader")
    assert session.state_lines()[0].startswith("S1 L t1")


def test_timers_cannot_be_aligned_while_heartbeats_arrive(elected: Session):
    with pytest.raises(UserError, match="its heartbeats reset"):
        elected.align_timers()
    elected.cut("1|23")
    assert elected.align_timers().startswith("S2, S3 will start elections")
