"""A cell's output that follows the learner's progress.

It is plain Markdown instead of a widget, so a reopened notebook still shows it, with its links.
"""

import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from threading import Thread
from uuid import uuid4

from learnetcd.errors import UserError
from learnetcd.hooks.notebook import running_shell
from learnetcd.views.widgets.still import publish
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER
from learnetcd_lessons.grading.folder import PROGRESS_FILE
from learnetcd_lessons.grading.progress import Progress

POLL_INTERVAL_S = 1


class ProgressView:
    """Text that is rendered again whenever the progress file has been saved."""

    def __init__(self, lessons_dir: Path | None, render: Callable[[Progress | None], str]) -> None:
        self._lessons_dir = lessons_dir
        self._render = render
        self._display_id = uuid4().hex
        self._saved_at = 0

    def __repr__(self) -> str:
        """The Markdown."""
        try:
            return self._render(Progress.read(self._lessons_dir) if self._lessons_dir else None)
        except UserError as error:  # IPython would print a traceback for each format
            return str(error)

    def _repr_markdown_(self) -> str:
        """What a notebook without IPython displays."""
        return repr(self)

    def _ipython_display_(self) -> None:
        publish(self._bundle(), display_id=self._display_id)
        if self._lessons_dir is None:
            return
        if sys.platform == "emscripten":  # a browser has no threads
            running_shell().events.register("post_execute", self._refresh)
        else:  # the work may be done in another notebook, or in a terminal
            Thread(target=self._keep_refreshing, name="progress view", daemon=True).start()

    def _keep_refreshing(self) -> None:
        while True:
            time.sleep(POLL_INTERVAL_S)
            self._refresh()

    def _refresh(self) -> None:
        assert self._lessons_dir is not None
        with suppress(OSError, UserError):  # the next check reports an unreadable file
            # An ending leaves a file in the learner's etcd.
            paths = self._lessons_dir / PROGRESS_FILE, *self._lessons_dir.glob(OWN_FOLDER)
            saved_at = max(path.stat().st_mtime_ns for path in paths)
            if saved_at != self._saved_at:
                self._saved_at = saved_at
                publish(self._bundle(), display_id=self._display_id, update=True)

    def _bundle(self) -> dict[str, str]:
        text = repr(self)
        return {"text/markdown": text, "text/plain": text}
