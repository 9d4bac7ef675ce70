"""A class can be stopped and resumed anywhere, whatever else is in the folder of records."""

import json
import socket
from argparse import Namespace
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from learnetcd.errors import UserError
from learnetcd.session.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_lectures import command
from learnetcd_lectures.catalogue import lecture_names
from learnetcd_lectures.class_record import ClassRecord, home, records, unfinished
from learnetcd_lectures.lecture import Asked
from learnetcd_lectures.notes import Notes, notes
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.presenter import Presenter
from tests.lectures.giving import begun, rehearsed


def resumed(name: str) -> Presentation:
    """The class as the next `learnetcd class NAME` finds it."""
    record = unfinished(name, rehearsed(name).lecture.text)
    assert record is not None
    return Presentation(
        rehearsed(name), record, command.room_of(record), Controller(Session.open())
    )


def answered_election() -> Presentation:
    lecture = begun("election")
    lecture.go_to(2)
    lecture.type_counts([4, 19, 2])
    lecture.record.write()
    return lecture


@pytest.mark.parametrize("name", lecture_names())
def test_a_lecture_resumes_after_each_part(name: str, capsys: pytest.CaptureFixture[str]):
    begun(name).record.write()
    lecture, typed = resumed(name), []
    for place in range(1, len(lecture.parts) - 1):
        lecture.go_on()
        if isinstance(lecture.part, Asked):
            typed.append([place + option for option in range(len(lecture.part.options))])
            lecture.type_counts(typed[-1])
        command.close(lecture.rehearsed, lecture.record)
        stopped, lecture = lecture, resumed(name)
        assert (lecture.place, lecture.digest()) == (place, stopped.digest())
        assert (lecture.open, lecture.record.votes) == (stopped.open, stopped.record.votes)
        assert [vote.counts for vote in lecture.record.votes.values()] == typed
        assert notes(lecture.rehearsed, lecture.record, 80, lambda: 0)
    command.compare([name])
    printed = capsys.readouterr()
    assert all(vote.question in printed.out for vote in lecture.record.votes.values())
    assert "Skipped" not in printed.err


@pytest.mark.parametrize("damage", ["", "[]", "{", {"place": "3"}, {"began": 7}, {"votes": 1}])
def test_a_damaged_file_hides_no_other_class(
    damage: str | dict[str, object], capsys: pytest.CaptureFixture[str]
):
    record = answered_election().record
    if isinstance(damage, dict):
        damage = json.dumps(json.loads(record.path.read_text("utf-8")) | damage)
    for suffix in ("json", "1.recording"):
        (home() / f"election-29991231-235959.{suffix}").write_text(damage, "utf-8")
    record.path.with_suffix(".room").write_text("damaged\n", "utf-8")
    assert resumed("election").place == 2
    assert "3 of " in Notes().lines(80)[0].text
    command.compare([])
    printed = capsys.readouterr()
    assert "19   76%" in printed.out
    assert printed.err.count("election-29991231-235959") == 2


def test_results_fail_if_no_file_is_readable(tmp_path: Path):
    (tmp_path / "a.json").write_text("{", "utf-8")
    with pytest.raises(UserError, match=r"a\.json is not a class record"):
        command.compare([str(tmp_path / "a.json")])


def test_the_name_of_a_lecture_is_not_a_pattern():
    record = ClassRecord.new("week[1]", "", Path())
    record.write()
    assert list(records("week[1]")) == [record.path]


def give(monkeypatch: pytest.MonkeyPatch, port: int | None = None) -> Presenter:
    """Run `learnetcd class election` up to its screen, and return that."""
    screens: list[Presenter] = []
    monkeypatch.setattr(command, "run_application", lambda screen: screens.append(screen) or 0)
    arguments = Namespace(lecture="election", anew=False, host=None, port=port, light=False)
    assert command.give(arguments) == 0
    return screens[0]


@pytest.mark.outside
def test_the_port_is_used_without_a_host(monkeypatch: pytest.MonkeyPatch):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        with pytest.raises(UserError, match=str(port)):
            give(monkeypatch, port)
    assert urlsplit(give(monkeypatch, port).presentation.record.page).port == port


@pytest.mark.outside
def test_a_lecture_is_given_where_nothing_can_be_saved(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    (tmp_path / "file").touch()
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "file"))
    screen = give(monkeypatch)
    assert "XDG_STATE_HOME" in capsys.readouterr().err
    screen.note()
    assert "not being saved" in screen.controller.notice
