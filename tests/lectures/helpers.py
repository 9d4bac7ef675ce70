"""A lecture in front of a class, without a terminal."""

import json
from functools import cache
from pathlib import Path
from typing import Any

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_lectures.catalogue import lecture_text
from learnetcd_lectures.class_record import ClassRecord
from learnetcd_lectures.lecture import parse
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.lecturer.projector_window import ProjectorWindow
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.rehearsal import RehearsedLecture, rehearse
from learnetcd_lectures.room import Room
from learnetcd_lectures.terminal.app import LectureApp
from tests.support.paths import ROOT
from tests.tui.terminal_user import screen_after

SHORT = str(ROOT / "tests" / "released" / "b0fb9ffb" / "election.txt")
"""A copy of a released lecture, for tests that need questions at fixed positions."""
FULL = str(ROOT / "tests" / "released" / "1c31617e" / "election.txt")
"""The last release of that lecture that ran the full edition, as users' copies still do."""


@cache
def rehearsed_lecture(name: str) -> RehearsedLecture:
    """A lecture, played once for all tests."""
    return rehearse(parse(*lecture_text(name)[:2]))


def start_presentation(name: str, record: ClassRecord | None = None) -> Presentation:
    """A class that begins, or that is taken up."""
    lecture = rehearsed_lecture(name)
    record = record or ClassRecord.new(lecture.lecture.name, lecture.lecture.text, Path())
    return Presentation(lecture, record, Room(), Controller(Session.open()))


def lecture_app(lecture: Presentation, address: str = "", **options: bool) -> LectureApp:
    """The lecture's terminal, by default without animations."""
    window = ProjectorWindow("http://127.0.0.1:1/stage#secret", lecture.room.projectors)
    return LectureApp(Presenter(lecture, address), window, **{"animates": False} | options)


def terminal_after(lecture: Presentation, *keys: str, size: tuple[int, int] = (80, 24)) -> str:
    """Type in the lecture's terminal, and return the words on the screen."""
    return screen_after(lecture_app(lecture), *keys, size=size)


def published_script(lecture: Presentation) -> dict[str, Any]:
    """The script that the projector and the phones have last received."""
    lecture.room.draw()
    facts = map(json.loads, reversed(lecture.room.public_events))
    return next(fact["shown"]["stage"] for fact in facts if "shown" in fact)
