"""A lecture that a browser can control."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from learnetcd_lectures.room_server import projector_address, serve_room
from learnetcd_lectures.terminal.app import LectureApp
from tests.lectures.helpers import lecture_app, start_presentation
from tests.support.waiting import TIMEOUT_S, wait_until


@contextmanager
def running_lecture(name: str) -> Iterator[LectureApp]:
    """Serve a lecture's pages, with its terminal running in a thread."""
    presentation = start_presentation(name)
    with serve_room(presentation.room, port=0) as address, ThreadPoolExecutor() as thread:
        app = lecture_app(presentation, address)
        app.window.address = projector_address(presentation.room, address)
        running = thread.submit(app.run, headless=True)
        try:
            wait_until(lambda: presentation.room.speaker_notes)  # it now takes the pages' keys
            yield app
        finally:
            app.call_later(app.exit)
            running.result(TIMEOUT_S)
