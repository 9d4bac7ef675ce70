"""What all views share about Play: the race, actions in its middle, undo, and idle time."""

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.facts.race import CAPTION, race_of
from learnetcd.view_model.model import Stop
from learnetcd.view_model.model.sentence import without_suggestion
from learnetcd.views.controller import idle_time
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd.views.controller.play import acting_at, playing
from learnetcd.views.controller.run_controller import RunController


def play(controller, beats=1):
    for _ in range(beats):
        with playing(controller):
            controller.do("next_beat")
    return controller.stage.view().beat


def after(action, text=""):
    """An idle cluster that S2 leads, after an action."""
    controller = Controller(Session.open())
    play(controller, 6)
    controller.member = 2
    controller.do(action, text)
    return controller


@pytest.mark.parametrize(
    ("fault", "caption"),
    [
        (("crash",), CAPTION),
        (("cut", "2|13"), CAPTION),
        (("cut", "1|23"), "Without heartbeats, the election timer of S1 runs down."),
    ],
)
def test_a_race_takes_about_four_seconds_and_ends_before_there_is_a_candidate(fault, caption):
    beat = play(after(*fault))
    race = race_of(beat)
    assert race.seconds == pytest.approx(4, abs=0.3)
    assert race.caption == caption
    hop = beat.hops[int(race.hops_played(race.time_after(60)))]
    assert "candidate" not in [member.role for member in hop.ready.members]
    assert "candidate" in [member.role for member in hop.after.members]


def test_a_forced_timeout_is_no_race():
    assert race_of(after("more", "time out S1").stage.view().beat) is None


@pytest.mark.parametrize(("left_ms", "term"), [(1280, 1), (700, 1), (150, 1), (30, 2), (1, 2)])
def test_healing_in_time_for_a_heartbeat_prevents_the_election(left_ms, term):
    controller = after("cut", "2|13")
    shown_ms = race_of(play(controller)).end_ms - left_ms
    with acting_at(controller, shown_ms):
        controller.do("heal")
    beat = controller.stage.view().beat
    assert (beat.kind, controller.notice) == ("heal", "")
    assert beat.before.now_ms == beat.after.now_ms == pytest.approx(shown_ms, abs=1)
    assert max(member.term for member in play(controller, 3).after.members) == term


def test_the_rest_of_a_race_keeps_its_rate_and_each_action_is_one_undo():
    controller = after("crash")
    race = race_of(play(controller))
    with acting_at(controller, race.time_after(3)):
        controller.do("restart")
    assert race_of(play(controller)).seconds == pytest.approx(race.seconds - 3, abs=0.05)
    end = play(controller, 5)
    controller.do("undo")
    frame = controller.stage.view().beat.after
    assert (frame.now_ms, frame.members[1].up) == (race.time_after(3), False)
    controller.do("redo")
    assert controller.stage.view().beat.last == end.last
    controller.do("undo")
    controller.do("undo")
    assert play(controller).after.members[1].role == "leader"


def test_a_refused_action_leaves_the_race_as_it_was():
    controller = after("crash")
    race = race_of(play(controller))
    before = controller.stage.view(), controller.session.branches()
    with acting_at(controller, race.time_after(2)):
        controller.do("crash")
    assert controller.was_rejected
    assert (controller.stage.view(), controller.session.branches()) == before


def test_manual_steps_and_the_sessions_undo_go_back_one_move():
    controller = after("crash")
    timeout = play(controller)
    play(controller)
    controller.session.undo()
    assert controller.session.view().step == timeout.last
    controller.do("next_beat")
    controller.do("undo")
    assert controller.session.view().step == timeout.last


@pytest.mark.parametrize("picture", ["raft", "disk"])
def test_an_idle_caption_is_steady_without_its_suggestion(picture):
    controller = after("next_beat")
    controller.stage.show(picture)
    captions = {play(controller).caption for _ in range(2)}
    assert len(captions) == 2
    assert len(set(map(without_suggestion, captions))) == 1


@pytest.mark.parametrize(("kind", "beats"), [("heartbeat", 200), ("timeout", 50), ("idle", 40)])
def test_idle_play_pauses_at_regular_intervals(kind, beats):
    stops = [Stop(0, "", "crash"), *[Stop(1, "", kind)] * 2 * beats]
    pauses = [
        number
        for number in range(len(stops))
        if idle_time.pause_notice(stops[: number + 1], is_tiny=kind == "idle")
    ]
    assert pauses == [beats, 2 * beats]


def test_the_tiny_edition_has_heartbeats_a_race_and_the_same_undo():
    run = open_run()
    controller = RunController(run)
    while (idle := run.next().beat).kind != "idle":
        pass
    assert {flight.message.kind for flight in idle.flights} == {"heartbeat", "heartbeat-reply"}
    assert idle.caption.startswith(without_suggestion(idle.caption) + " ")
    controller.press(KEYS_BY_NAME["K"])
    for _ in range(3):
        with controller.history.playing():
            controller.move(run.next)
    assert race_of(run.beats()[-3]).seconds == pytest.approx(4, abs=0.3)
    controller.press(KEYS_BY_NAME["z"])
    assert run.view().beat is idle
    controller.press(KEYS_BY_NAME["y"])
    assert run.view().beat.last == idle.last + 4


def test_a_race_names_only_the_members_that_get_no_heartbeats():
    controller = Controller(Session.open(members=5))
    leader = next(member for member in play(controller, 8).after.members if member.role == "leader")
    friend, *others = (str(number) for number in range(1, 6) if number != leader.id)
    controller.do("cut", f"{leader.id}{friend}|{''.join(others)}")
    race = next(filter(None, (race_of(play(controller)) for _ in range(4))))
    assert race.racers == tuple(map(int, others))
    assert "timers of S{}, S{} and S{} run down".format(*others) in race.caption


@pytest.mark.parametrize("member", [1, 2])
@pytest.mark.parametrize("seconds", [0.7, 0.8, 0.9, 2])
def test_a_race_goes_on_after_a_read(member, seconds):
    controller = after("cut", "2|13")
    timeout = play(controller)
    controller.member = member
    with acting_at(controller, race_of(timeout).time_after(seconds)):
        controller.do("get", "x")
    beats = (play(controller) for _ in range(4))
    rest = next(beat for beat in beats if beat.kind == "timeout")
    assert race_of(rest).racers == race_of(timeout).racers
    assert rest.after.now_ms == pytest.approx(timeout.after.now_ms, abs=30)


def test_a_long_wait_is_captioned_with_its_whole_length():
    controller = Controller(Session.open())
    play(controller, 8)
    controller.do("until", "S1 leads")
    assert controller.stage.view().beat.caption.startswith("60.0 s later: ")
