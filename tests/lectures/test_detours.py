"""Leaving the script and returning, with the actions and commands of the lecturer's pages."""

import random
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.page_commands import PageCommand, parse_page_command
from learnetcd_lectures.parts import QuestionPart
from tests.lectures.helpers import FULL, published_script, start_presentation

QUESTION = 4
LEADING = 7
WRITE = PageCommand("put", "member 2", "x=1")
CRASH = PageCommand("crash", "member 2")
FIGURE_8 = PageCommand("logs", words="1 2 4\n1 2\n1 2\n1\n1 3")


WITHOUT_NO_OP = str(Path(__file__).with_name("election.txt"))
"""The election of 0.18.0. As in most lectures, only a detour turns its no-op on."""


def present(position, *inputs, name=WITHOUT_NO_OP):
    """Give a lecture actions and commands, and call the functions between them."""
    lecture = start_presentation(name)
    lecture.go_to(position)
    presenter = Presenter(lecture)
    presenter.publish()
    for one in inputs:
        if isinstance(one, PageCommand):
            presenter.execute(one)
        elif isinstance(one, str):
            presenter.act(one)
        else:
            one(presenter)
    return lecture


def test_next_continues_a_detour():
    lecture = present(2, CRASH, *["next"] * 6)
    roles = [member.role for member in lecture.controller.session.view().members]
    assert (lecture.position, roles[1], "leader" in roles) == (2, "down", True)


@pytest.mark.parametrize("mode", ["linearizable", "serializable"])
def test_a_page_can_read_from_a_member(mode):
    read = parse_page_command(
        b'{"do": "get", "target": "member 1", "words": "x %s"}' % mode.encode()
    )
    lecture = present(2, read)
    assert lecture.controller.session.view().clients[-1].text.startswith("get x")
    assert not lecture.is_on_script


@pytest.mark.parametrize(("state", "role"), [("on", "pre-candidate"), ("off", "candidate")])
def test_a_page_can_switch_pre_vote(state, role):
    switch = parse_page_command(b'{"do": "pre_vote", "words": "%s"}' % state.encode())
    lecture = present(2, switch, PageCommand("time_out", "member 3"))
    assert lecture.controller.session.view().members[2].role == role


@pytest.mark.parametrize("way_back", [["return"], ["back", "back"]])
def test_the_lecture_goes_on_without_the_steps_of_a_detour(way_back):
    lecture = present(2, CRASH, "next", *way_back, "next")
    assert (lecture.position, lecture.is_on_script) == (3, True)


def test_a_detour_can_begin_at_every_kind_of_part():
    rng, inputs, seen = random.Random(1), [], []
    ideas = [FIGURE_8, PageCommand("crash", "member 1"), PageCommand("cut", words="1|23")]

    def look(presenter):
        lecture = presenter.presentation
        seen.append((lecture.position, lecture.room.screen["is_detour"]))

    positions = range(7)  # a card, a scene, steps, a question and its answer
    for _ in positions:
        inputs += [rng.choice(ideas), "next", look, "return", look, "next"]
    present(0, *inputs)
    assert seen == [(position, is_away) for position in positions for is_away in (True, False)]


def played(presenter):
    """What a page reports once it has played the current beat."""
    step = presenter.controller.session.view().step
    presenter.execute(PageCommand("played", words=str(step)))


def test_a_write_commits_although_its_leader_crashes():
    lecture = present(LEADING, WRITE, "next", CRASH, *["next"] * 12)
    members = lecture.controller.stage.view().beat.after.members
    logs = [[(tile.text, tile.state) for tile in member.log] for member in members if member.up]
    assert logs == [[("x=1", "committed"), ("no-op", "committed")]] * 2


@pytest.mark.parametrize(
    ("position", "inputs"),
    [
        (3, [PageCommand("put", "member 3", "x=1")]),
        (3, [PageCommand("put", "member 1", "x=1")]),
        (LEADING, [WRITE, "next", CRASH]),
        (LEADING, [PageCommand("time_out", "member 1")]),
    ],
)
def test_a_no_op_takes_one_step_in_each_direction(position, inputs):
    captions = []

    def read(presenter):
        captions.append(presenter.controller.stage.view().beat.caption)

    present(position, *inputs, *["next", read] * 7, *[read, "back"] * 7)
    (caption,) = [caption for caption in captions[:7] if "no-op" in caption]
    assert "empty entry" in caption
    assert captions == captions[::-1]


@pytest.mark.parametrize("way_back", [["back"] * 4, [PageCommand("undo")] * 2])
def test_going_back_past_the_no_op_setting_rejoins_the_lecture(way_back):
    lecture = present(LEADING, WRITE, "next", CRASH, "next", *way_back)
    assert (lecture.position, lecture.is_on_script) == (LEADING, True)


@pytest.mark.parametrize(("name", "command"), [("majority", CRASH), (FULL, FIGURE_8)])
def test_figure_8_and_a_table_keep_their_setup(name, command):
    presenter = Presenter(start_presentation(name))
    presenter.act("next")
    presenter.execute(command)
    timeline = presenter.controller.session.history.timeline
    config = timeline.world.config(1)
    presenter.act("next")
    assert timeline.world.config(1) == config


def test_play_takes_one_beat_however_many_pages_report_it():
    def two_pages(presenter):
        report = PageCommand("played", words=str(presenter.controller.session.view().step))
        presenter.execute(report)
        presenter.execute(report)

    lecture = present(LEADING, WRITE, "play", CRASH, two_pages, "hold", played, "release", played)
    assert lecture.digest() == present(LEADING, WRITE, "next", CRASH, "next", "next").digest()
    assert lecture.room.screen["is_playing"]


@pytest.mark.parametrize("action", ["pause", "next", "back", "why", "blank", "return"])
def test_a_key_ends_play(action):
    lecture = present(LEADING, "play", played, action, played)
    assert not lecture.room.screen["is_playing"]
    assert lecture.digest() == present(LEADING, "play", played, action).digest()
    assert lecture.is_on_script == (action == "return")


def test_a_table_of_logs_pauses_play_so_that_its_question_stays_open():
    lecture = present(LEADING, "play", played, FIGURE_8, played)
    assert not lecture.room.screen["is_playing"]
    assert lecture.digest() == present(LEADING, "play", played, FIGURE_8).digest()


def test_all_pages_freeze_resume_and_finish_a_race_together():
    presenter = Presenter(present(LEADING, "play", CRASH))
    lecture = presenter.presentation
    for _ in range(5):
        played(presenter)
        if published_script(lecture)["race_speed"]:
            break
    digest = lecture.digest()
    presenter.execute(PageCommand("raced", words="1"))  # a late report of another race
    speeds = []
    for action in ("pause", "play", "hold", "release", "faster", "next"):
        presenter.act(action)
        speeds.append(published_script(lecture)["race_speed"])
    assert speeds == [0, 1, 0, 1, 2, None]
    assert lecture.digest() == digest


def pause_in_race(presenter):
    presenter.act("play")
    presenter.execute(PageCommand("isolate", "member 2"))
    for _ in range(10):
        played(presenter)
        if presenter.playback.race_speed:
            break
    presenter.act("pause")


def heal_in_time(presenter):
    shown_ms = presenter.controller.stage.view().beat.after.now_ms - 300
    presenter.execute(parse_page_command(b'{"do": "heal", "shown_ms": %d}' % shown_ms))
    assert presenter.controller.stage.view().beat.after.now_ms == shown_ms
    assert published_script(presenter.presentation)["race_speed"] is None


def test_healing_during_a_race_prevents_the_election():
    lecture = present(LEADING, pause_in_race, heal_in_time, "play", *[played] * 10)
    assert [member.term for member in lecture.controller.session.view().members] == [1, 1, 1]


def test_undo_returns_to_the_middle_of_a_race():
    lecture = present(LEADING, pause_in_race, heal_in_time, PageCommand("undo"))
    view = lecture.controller.session.view()
    assert view.cuts
    assert [member.term for member in view.members] == [1, 1, 1]


def test_the_lecture_goes_on_after_an_interrupted_race():
    lecture = present(LEADING, pause_in_race, heal_in_time, "return", "next")
    assert lecture.digest() == present(LEADING, "next").digest()


def test_the_shown_time_must_be_an_integer():
    with pytest.raises(UserError, match="integer for shown_ms"):
        parse_page_command(b'{"do": "heal", "shown_ms": "soon"}')


def test_idle_play_pauses_with_a_notice_and_back_skips_it(monkeypatch):
    monkeypatch.setattr("learnetcd.views.controller.idle_time.MAX_IDLE_S", 15)
    lecture = present(LEADING, "play", *[played] * 20)
    assert not lecture.room.screen["is_playing"]
    assert "idle" in lecture.room.screen["notice"]
    lecture.go_back()
    assert lecture.controller.stage.view().beat.kind != "heartbeat"


def test_play_ends_when_no_member_is_running():
    crashes = [PageCommand("crash", f"member {member}") for member in (1, 2, 3)]
    screen = present(1, "play", *crashes, played).room.screen
    assert not screen["is_playing"]
    assert "no member is running" in screen["notice"]


def test_a_vote_keeps_its_counts_through_a_detour():
    lecture = present(QUESTION, PageCommand("counts", words="4 19 2"), CRASH, "next", "return")
    assert (lecture.room.is_open, lecture.room.counts()) == (False, (4, 19, 2))


def test_only_next_reveals_an_answer():
    commands = [PageCommand("why", "member 2"), PageCommand("outlook"), PageCommand("show_loss")]
    lecture = present(QUESTION, "advance", "play", "why", "close", "return", "switch", *commands)
    assert isinstance(lecture.part, QuestionPart)
    assert (lecture.position, lecture.is_on_script, lecture.room.is_open) == (QUESTION, True, True)
    assert "why" not in lecture.room.screen


@pytest.mark.parametrize(
    ("inputs", "expected"),
    [
        (["why"], "§5"),
        ([PageCommand("why", "member 2")], "voted for itself"),
        ([FIGURE_8, "why"], "S5"),
        ([PageCommand("logs", words="2 1\n1\n1")], "cannot happen"),
    ],
)
def test_an_explanation_is_on_the_projector_until_the_next_step(inputs, expected):
    shown = []
    lecture = present(
        2, *inputs, lambda app: shown.append(app.presentation.room.screen["why"]), "next"
    )
    assert expected in str(shown)
    assert "why" not in lecture.room.screen


@pytest.mark.parametrize("action", ["next", "back", "why", "switch", "blank"])
def test_the_first_key_after_a_blank_screen_only_restores_it(action):
    lecture = present(QUESTION, "blank", action)
    assert (lecture.position, lecture.room.screen["kind"]) == (QUESTION, "question")


def test_the_time_on_the_title_card_does_not_count():
    def wait_an_hour(presenter):
        presenter.publisher.began -= 3600

    lecture = present(0, wait_an_hour, "next")
    assert lecture.record.seconds < 3600


def test_a_click_on_something_that_is_gone_changes_nothing():
    targets = ["member 7", "entry 1 99", "entry 7 1", "client 9", "lease 1 1", "timer 9"]
    commands = [PageCommand("why", target) for target in targets]
    commands += [PageCommand(action, "member 7") for action in ("crash", "time_out", "put")]
    commands += [PageCommand("toggle", "link 1 7"), PageCommand("drop", "message 1-2-99-0")]
    lecture = present(2, *commands)
    assert lecture.is_on_script
    assert "no longer in flight" in lecture.room.screen["notice"]


@pytest.mark.parametrize(
    "body",
    [b"", b"\xff", b"[]", b'{"do": "save"}', b'{"do": "crash"}', b'{"do": "logs", "words": 1}'],
)
def test_an_invalid_command_is_rejected(body):
    with pytest.raises(UserError):
        parse_page_command(body)


@pytest.mark.parametrize(
    "inputs",
    [
        ["switch"],
        ["switch", "blank"],
        [CRASH, "next", "switch"],
        [FIGURE_8],
    ],
    ids=["another picture", "blank", "a detour", "a table of logs"],
)
def test_backspace_returns_to_the_picture_and_the_captions_of_the_lecture(inputs):
    def shown_after(*inputs):
        lecture = present(2, *inputs, "next", name="locks")
        view = lecture.controller.stage.view()
        return lecture.position, view.picture, view.beat.caption, view.beat.board

    assert shown_after(*inputs, "return") == shown_after()


def test_a_new_cluster_names_the_control_that_the_projector_has():
    screens = []

    def look(presenter):
        screens.append(presenter.presentation.room.screen)

    new_cluster = PageCommand("new_cluster", words="5 members")
    lecture = present(LEADING, new_cluster, look, PageCommand("undo"))
    assert screens[0]["can_undo"]
    assert "Undo returns" in screens[0]["notice"]
    assert len(lecture.controller.session.view().members) == 3
