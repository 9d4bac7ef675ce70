"""A second start: after a rehearsal, after a crash, and while the first one is still running."""

import io
import json
import os
import tty
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd_lectures.class_record import ClassRecord
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.lecturer.resuming import class_to_resume, resume_notice
from tests.lectures.helpers import SHORT, rehearsed_lecture, start_presentation


class Keyboard(io.StringIO):
    def isatty(self) -> bool:
        return True


def stopped_class(**fields: object) -> ClassRecord:
    lecture = start_presentation(SHORT)
    lecture.go_to(2)
    lecture.enter_counts([4, 19, 2])
    for name, value in fields.items():
        setattr(lecture.record, name, value)
    lecture.record.write()
    return lecture.record


def start_again(record: ClassRecord) -> ClassRecord | None:
    return class_to_resume(rehearsed_lecture(SHORT), Path())


@pytest.mark.parametrize("place", [0, 2])
@pytest.mark.parametrize(("typed", "resumes"), [("\n", False), ("", False), (" Y\n", True)])
def test_after_a_rehearsal_the_lecturer_is_asked(place, typed, resumes, monkeypatch, capsys):
    monkeypatch.setattr("sys.stdin", Keyboard(typed))
    record = stopped_class(is_open=False, place=place)
    assert start_again(record) == (record if resumes else None)
    assert f"step {place + 1} of {len(rehearsed_lecture(SHORT).parts)}" in capsys.readouterr().out


def test_the_question_works_in_a_terminal_that_a_killed_lecture_left_raw(monkeypatch):
    keyboard, device = os.openpty()
    tty.setraw(device)
    with open(keyboard, "wb", buffering=0) as keys, open(device) as terminal:

        class Typist(Keyboard):
            encoding = "utf-8"

            def fileno(self) -> int:
                return device

            def readline(self) -> str:
                keys.write(b"n\x7fy\r\n")  # in a raw terminal, only Ctrl+J would end the line
                return terminal.readline()

        monkeypatch.setattr("sys.stdin", Typist())
        record = stopped_class(is_open=False)
        assert start_again(record) == record


def test_after_a_crash_the_class_resumes_and_says_so(capsys):
    record = stopped_class(is_open=True)
    assert start_again(record) == record
    assert capsys.readouterr().out == ""
    assert "--restart" in resume_notice(record)


def test_a_running_class_is_not_resumed_by_a_second_process():
    with pytest.raises(UserError, match=f"already running .* {os.getpid()}"):
        start_again(stopped_class(pid=os.getpid()))


def test_a_later_process_with_the_same_id_is_not_the_class():
    record = stopped_class(pid=os.getpid())
    fields = json.loads(record.path.read_text("utf-8")) | {"written": 1000.0}
    record.path.write_text(json.dumps(fields), "utf-8")
    assert not ClassRecord.read(record.path).is_running


@pytest.mark.parametrize("is_killed", [False, True])
def test_only_a_class_that_was_killed_resumes_on_its_last_card(is_killed):
    record = stopped_class(is_open=is_killed, is_over=True)
    assert start_again(record) == (record if is_killed else None)


def test_only_a_new_class_begins_with_the_qr_code():
    address = "http://127.0.0.1:1/"
    assert Presenter(start_presentation(SHORT), address).cover == "address"
    assert Presenter(start_presentation(SHORT, stopped_class()), address).cover == ""
