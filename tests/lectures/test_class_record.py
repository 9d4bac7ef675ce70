"""A class can be stopped and resumed anywhere, whatever else is in the folder of records."""

import json
import os
import socket
from argparse import Namespace
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_lectures import addresses, command, room_server
from learnetcd_lectures.catalogue import lecture_names
from learnetcd_lectures.class_record import (
    ClassRecord,
    record_paths,
    records_folder,
)
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.lecturer.resuming import find_unfinished
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import QuestionPart
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.terminal.app import LectureApp
from learnetcd_lectures.terminal.notes import note_lines
from learnetcd_lectures.terminal.notes_app import NotesApp
from tests.lectures.helpers import SHORT, rehearsed_lecture, start_presentation
from tests.tui.terminal_user import screen_after


def resume_presentation(name: str) -> Presentation:
    """The class as the next `learnetcd class NAME` finds it."""
    lecture = rehearsed_lecture(name).lecture
    record = find_unfinished(lecture.name)
    assert record is not None
    return Presentation(
        rehearsed_lecture(name), record, command.open_room(record), Controller(Session.open())
    )


def answered_election() -> Presentation:
    lecture = start_presentation(SHORT)
    lecture.go_to(2)
    lecture.enter_counts([4, 19, 2])
    lecture.record.write()
    return lecture


@pytest.mark.parametrize("name", lecture_names())
def test_a_lecture_resumes_after_each_part(name: str, capsys: pytest.CaptureFixture[str]):
    start_presentation(name).record.write()
    lecture, typed = resume_presentation(name), []
    for index in range(1, len(lecture.parts) - 1):
        lecture.go_forward()
        if isinstance(lecture.part, QuestionPart):
            typed.append([index + option for option in range(len(lecture.part.options))])
            lecture.enter_counts(typed[-1])
        command.save_class(lecture.rehearsed, lecture.record)
        stopped, lecture = lecture, resume_presentation(name)
        assert (lecture.position, lecture.digest()) == (index, stopped.digest())
        assert (lecture.open_question, lecture.record.votes) == (
            stopped.open_question,
            stopped.record.votes,
        )
        assert [vote.counts for vote in lecture.record.votes.values()] == typed
        assert note_lines(lecture.rehearsed, lecture.record, 80, lambda: 0)
    command.print_comparison([name])
    printed = capsys.readouterr()
    assert all(vote.question in printed.out for vote in lecture.record.votes.values())
    assert "Skipped" not in printed.err


@pytest.mark.parametrize("damage", ["", "[]", "{", {"place": "3"}, {"began": 7}, {"votes": 1}])
def test_corrupt_record_file_does_not_hide_other_class_records(
    damage: str | dict[str, object], capsys: pytest.CaptureFixture[str]
):
    record = answered_election().record
    if isinstance(damage, dict):
        damage = json.dumps(json.loads(record.path.read_text("utf-8")) | damage)
    for suffix in ("json", "1.recording"):
        (records_folder() / f"election-29991231-235959.{suffix}").write_text(damage, "utf-8")
    record.path.with_suffix(".room").write_text("damaged\n", "utf-8")
    assert resume_presentation(SHORT).position == 2
    assert "3 of " in screen_after(NotesApp())
    command.print_comparison([])
    printed = capsys.readouterr()
    assert "19   76%" in printed.out
    assert printed.err.count("election-29991231-235959") == 2


def test_results_fail_if_no_file_is_readable(tmp_path: Path):
    (tmp_path / "a.json").write_text("{", "utf-8")
    with pytest.raises(UserError, match=r"a\.json is not a class record"):
        command.print_comparison([str(tmp_path / "a.json")])


def test_glob_characters_in_a_lecture_name_are_literal():
    record = ClassRecord.new("week[1]", "", Path())
    record.write()
    assert list(record_paths("week[1]")) == [record.path]


def run_class_command(
    monkeypatch: pytest.MonkeyPatch, port: int | None = None, **options: str
) -> LectureApp:
    """Run `learnetcd class election` up to its screen, and return that."""
    screens: list[LectureApp] = []
    monkeypatch.setattr(command, "run_application", lambda screen: screens.append(screen) or 0)
    arguments = Namespace(lecture="election", anew=False, port=port, light=False, terminal=True)
    vars(arguments).update({"host": None, "tiny": None, "url": None} | options)
    assert command.give_lecture(arguments) == 0
    return screens[0]


@pytest.mark.outside
def test_the_command_warns_of_giveaways_and_opens_the_lecture(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    run_class_command(monkeypatch)
    assert capsys.readouterr().err == ""
    run_class_command(monkeypatch, lecture=SHORT)
    assert capsys.readouterr().err.count("Warning: lecture election, line ") == 2


@pytest.mark.outside
@pytest.mark.parametrize(("lecture", "unread"), [(SHORT, b"second\n"), ("election", b"first\n")])
def test_only_a_lecture_with_warnings_waits_for_enter(monkeypatch, lecture, unread):
    keyboard, device = os.openpty()
    with open(keyboard, "wb", buffering=0) as keys, open(device) as stdin:
        monkeypatch.setattr("sys.stdin", stdin)
        keys.write(b"first\nsecond\n")
        run_class_command(monkeypatch, lecture=lecture)
        assert stdin.buffer.readline() == unread


@pytest.mark.outside
def test_port_option_applies_without_a_host_option(monkeypatch: pytest.MonkeyPatch):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        with pytest.raises(UserError, match=str(port)):
            run_class_command(monkeypatch, port)
    assert urlsplit(run_class_command(monkeypatch, port).presentation.record.page).port == port


@pytest.mark.outside
def test_a_resumed_class_keeps_the_address_of_its_pages(monkeypatch: pytest.MonkeyPatch):
    requested: list[int] = []
    listen_at = room_server.listen_at
    monkeypatch.setattr(
        room_server, "listen_at", lambda url, port: requested.append(port) or listen_at(url, port)
    )
    port = urlsplit(run_class_command(monkeypatch).window.address).port
    with socket.create_server(("127.0.0.1", port)):
        assert urlsplit(run_class_command(monkeypatch).window.address).port != port
    assert requested == [0, port, 0]


@pytest.mark.outside
@pytest.mark.parametrize(
    ("options", "listens_on", "student_url"),
    [
        ({"url": "https://example.edu/Raft"}, "127.0.0.1", "https://example.edu/Raft/"),
        ({"host": "0.0.0.0", "url": "http://pc.example/"}, "0.0.0.0", "http://pc.example/"),
        ({"host": "0.0.0.0"}, "0.0.0.0", "http://192.0.2.7:{port}/"),
    ],
)
def test_listen_address_and_student_url_are_independent(
    monkeypatch: pytest.MonkeyPatch, options: dict[str, str], listens_on: str, student_url: str
):
    requested: list[str] = []

    def listen_on_loopback(url: str, _: int) -> socket.socket:
        requested.append(url)
        return listen_at("http://127.0.0.1", 0)

    listen_at = room_server.listen_at
    monkeypatch.setattr(room_server, "listen_at", listen_on_loopback)
    monkeypatch.setattr(addresses, "interface_addresses", lambda: ["127.0.0.1", "192.0.2.7"])
    screen = run_class_command(monkeypatch, **options)
    projector = urlsplit(screen.window.address)
    assert requested == [f"http://{listens_on}:8000"]
    assert screen.presenter.address == student_url.format(port=projector.port)
    assert projector.hostname == "127.0.0.1"


def test_the_interfaces_include_loopback():
    assert "127.0.0.1" in addresses.interface_addresses()


@pytest.mark.parametrize(
    "url",
    ["", "example.edu", "ftp://a/", "https://", "http://a:x/", "http://a/?b", "http://u:p@a/",
     "http://a/b c", "http://[a/", "http://a/\x1b[2J"],
)  # fmt: skip
def test_a_malformed_url_is_rejected(monkeypatch: pytest.MonkeyPatch, url: str):
    with pytest.raises(UserError, match="--url expects the address"):
        run_class_command(monkeypatch, url=url)


@pytest.mark.parametrize("interruption", ["restart", "back", "detour", "undo"])
def test_an_interrupted_vote_keeps_its_answers(interruption: str):
    start_presentation(SHORT).record.write()
    lecture = resume_presentation(SHORT)
    lecture.go_to(6)
    number = lecture.room.number
    assert lecture.room.vote("ann", number, 1) == ""
    lecture.record.write()
    if interruption == "restart":
        lecture = resume_presentation(SHORT)
    presenter = Presenter(lecture)
    presenter.publish()
    if interruption == "back":
        presenter.act("back")
        presenter.act("next")
    elif interruption != "restart":
        presenter.execute(PageCommand("crash", "member 1"))
        if interruption == "undo":
            lecture.controller.do("undo")
            presenter.follow_terminal(shows_why=False)
        else:
            presenter.act("return")
    lecture.room.draw()
    is_open = interruption in ("restart", "back")  # a detour may have shown the answer
    assert (lecture.room.vote("ben", number, 0) == "") == is_open
    assert (lecture.position, lecture.room.counts()) == (6, (int(is_open), 1, 0))


@pytest.mark.outside
def test_a_lecture_runs_with_a_warning_if_records_cannot_be_saved(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    (tmp_path / "file").touch()
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "file"))
    screen = run_class_command(monkeypatch)
    assert "XDG_STATE_HOME" in capsys.readouterr().err
    assert "not being saved" in screen.controller.notice
