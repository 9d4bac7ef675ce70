"""The watcher: notices that a file has been saved, and plays the run again on the new code.

Its caller polls it, and it does little work each time, so that a view stays responsive.
"""

import os
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from time import time
from typing import Any

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.narration.beats.moment import Moment, as_v3
from learnetcd.tiny_stepper.runs.edits.difference import describe_other, with_explanation
from learnetcd.tiny_stepper.runs.replay import (
    MOVES,
    Part,
    Replay,
    changed_part,
    first_difference,
)
from learnetcd.tiny_stepper.runs.run import TinyRun, open_run
from learnetcd.tiny_stepper.simulator.loading.changes import (
    as_previous,
    find_changes,
    view_of_changes,
)
from learnetcd.tiny_stepper.simulator.loading.imports import (
    UNSIMULATED,
    V3_FILES,
    WHOLE_FILES,
    find_modules,
)
from learnetcd.tiny_stepper.simulator.loading.recording import RecordedRequests
from learnetcd.tiny_stepper.simulator.loading.sources import FOLDER, released_sources
from learnetcd.util.edits import SUBFOLDERS, edited_files, released_texts
from learnetcd.util.text import join_with_and

COARSE_TIME_S = 3
"""Two saves that are closer than this may leave a file with the same time."""

REPLAYING = "Replaying your run on the new code"
NOW_V3 = "You have edited {}, so your run now uses the v3 API. Press $ to send a request."
NOW_LAYERS = "You have edited {}, so your run now includes it. Press $ to send a request."


class Watcher:
    """A folder, and the run of its latest code that could be loaded."""

    def __init__(
        self,
        folder: Path | None,
        seed: int = 1,
        snapshot_count: int | None = None,
        size: int = 3,
        max_entries: int | None = None,
        latency_ms: int = 0,
        v3: bool = False,
        recording: RecordedRequests | None = None,
        layers: bool = False,
        presets: Mapping[str, Any] | None = None,
        edit: tuple[str, str] | None = None,
    ) -> None:
        """Without a folder, watch the tiny edition itself. Its original runs until it loads."""
        self.folder = folder
        self._folder = folder.resolve() if folder else FOLDER
        settings = seed, snapshot_count, size, max_entries, latency_ms
        self._open_run = partial(
            open_run,
            folder or FOLDER,
            *settings,
            v3=v3,
            recording=recording,
            layers=layers,
            presets=presets,
            edit=edit,
        )
        self._seen = self._tried = self._running = self._read()
        self._times: list[float] = []
        self.difference: int | None = None
        """The step at which the latest replay first differs from the run before it."""
        self.changed_part: Part | None = None
        """What differs at that step, such as "S1's disk", if its caption does not."""
        self.instead = ""
        """What the code that it was compared with does at that step."""
        self.purpose = ""
        """What the edited line is for, if it is known to cause a failure."""
        self.problem = ""
        """Why the run is not that of the saved code, if it is not."""
        self._script: list[Moment] = []
        self._replayed: list[Moment] = []
        """What the latest replay has made of `_script`."""
        self._work: Iterator[str] | None = None
        try:
            self.run = self._open_run()
        except UserError as error:
            if self._folder.resolve() != FOLDER.resolve() or not edited_files():
                raise
            sources = released_sources(snapshot_count, size, v3=v3, layers=layers)
            sources = replace(sources, latency_ms=(latency_ms, latency_ms))
            self.run = TinyRun(replace(sources, **presets or {}), seed)
            self._running = self._seen | dict.fromkeys(edited_files(), b"")
            self.problem = f"{_first_line(error)}. Until you save a fix, the original code runs."

    @property
    def is_replaying(self) -> bool:
        """Whether `poll` has more work to do."""
        return self._work is not None

    @property
    def notice(self) -> str:
        """What to keep telling the user at the current step, or ""."""
        return self.problem

    @property
    def failure(self) -> str:
        """What has gone wrong in the current step, or "". It takes the caption's place."""
        beat = self.run.moment.beat
        return beat.after.violation if beat.after.violation != beat.before.violation else ""

    @property
    def is_current(self) -> bool:
        """Whether the run is that of the code that was last seen."""
        return self._seen == self._running

    @property
    def is_untouched(self) -> bool:
        """Whether the user has added no action of their own."""
        return all(moment.command.verb in MOVES for moment in self.run.moments[1:])

    @property
    def has_left_script(self) -> bool:
        """Whether the user has replaced a part of a scenario."""
        return False

    def start_again(self, opening: int) -> None:
        """Go back to a step, and drop all that the user has done since."""
        self.run.seek(opening)
        self.run.forget_future()

    def poll(self) -> str:
        """Look for an edit, or take one step of a replay. Return what to tell the user, or ""."""
        if self._work is None:
            previous = self._seen
            # The problem may be a missing file, whose folder is then not known.
            if self.problem or self._may_have_changed():
                self._seen = self._read()
            # An editor may save in several writes, so wait until two polls agree.
            if self._seen == self._tried or self._seen != previous:
                return ""
            self._tried = self._seen
            self._work = self._replay()
        try:
            return next(self._work)
        except UserError as error:
            return self._keep_old_run(_first_line(error))

    def catch_up(self) -> None:
        """Start to replay at once if it has not been polled since a save."""
        self._seen = self._read()
        if self._seen != self._tried:
            self._tried = self._seen
            self._work = self._replay()

    def use_whole_members(self, *, v3: bool) -> None:
        """Play a run of the core again on whole members. With `v3`, its keys go to that store."""
        script = self.run.moments[: self.run.number + 1]
        if v3:
            script = [replace(moment, command=as_v3(moment.command)) for moment in script]
        replay = Replay(script, self._open_run(v3=v3, layers=True))
        for _ in replay.play():
            pass
        self._open_run = partial(self._open_run, v3=v3, layers=True)
        self.run = replay.run
        self.difference, self.changed_part, self.instead, self.purpose = None, None, "", ""
        self._seen = self._tried = self._read()
        self._finish_replay(list(self.run.moments))

    def cancel(self) -> str:
        """Abandon the replay, and return what to tell the user."""
        return self._keep_old_run("The replay was cancelled")

    def _keep_old_run(self, reason: str) -> str:
        self._work = None
        self.problem = f"{reason}. This run still has your earlier code."
        return self.problem

    def _may_have_changed(self) -> bool:
        """Compare the times of the files, and of their folders, which change with a new file."""
        previous = self._times
        folders = [name for name in ("", *SUBFOLDERS) if (self._folder / name).is_dir()]
        names = sorted({*self._seen, *map(os.path.dirname, self._seen), *folders})
        try:
            found = [os.stat(f"{self._folder}/{name}") for name in names]
        except OSError:
            return True
        times = [max(status.st_mtime, status.st_ctime) for status in found]
        is_recent = any(abs(time() - changed) < COARSE_TIME_S for changed in times)
        self._times = [] if is_recent else times  # a recent time may yet stand for another save
        return not self._times or self._times != previous

    def _read(self) -> dict[str, bytes]:
        """A file that cannot be read is left out, so that the replay tries it and says why."""
        files = {}
        for file in (
            *find_modules(self._folder, whole=True).values(),
            *(self._folder / name for name in UNSIMULATED),
        ):
            with suppress(OSError):
                files[file.relative_to(self._folder).as_posix()] = file.read_bytes()
        return files

    def _replay(self) -> Iterator[str]:
        old = self.run
        edited = {name for name, _ in self._running.items() ^ self._tried.items()} - UNSIMULATED
        if not old.sources.is_whole and (names := edited & V3_FILES):
            self.use_whole_members(v3=True)
            yield NOW_V3.format(min(names))
            return
        if not old.sources.is_whole and (names := edited.intersection(WHOLE_FILES)):
            self.use_whole_members(v3=False)
            yield NOW_LAYERS.format(min(names))
            return
        last = None
        while last is not old.moments[-1]:  # the user may go on with the old run meanwhile
            last = old.moments[-1]
            script = self._current_script()
            replay = Replay(script, self._open_run())
            for done in replay.play():
                yield f"{REPLAYING}: step {done} of {len(script)}."
        self._switch_to(replay.run)
        summary = self._summary(last, replay.skipped)
        if old.moment is not last:
            self.run.seek(old.number)
        self._finish_replay(script)
        yield summary

    def _switch_to(self, new: TinyRun) -> None:
        old = self.run
        self.run = new
        self.difference = first_difference(old.moments, new.moments)
        self._mark_difference(old)

    def _finish_replay(self, script: list[Moment]) -> None:
        self._script = script
        self._replayed = list(self.run.moments)
        self._running = self._tried
        self._work = None
        self.problem = ""

    def _current_script(self) -> list[Moment]:
        """Keep the actions that a broken edit has skipped, until the user changes the past."""
        moments = self.run.moments
        count = len(self._replayed)
        if 0 < count <= len(moments) and moments[count - 1] is self._replayed[-1]:
            return [*self._script, *moments[count:]]
        return list(moments)

    def _mark_difference(self, old: TinyRun) -> None:
        """Show the saved lines at the first difference, and what the previous code did there."""
        self.changed_part, self.instead, self.purpose = None, "", ""
        if self.difference is None or self.difference >= len(old.moments):
            return
        other = old.moments[self.difference]
        moment = self.run.moments[self.difference]
        if other.beat.caption == moment.beat.caption:
            self.changed_part = changed_part(other, moment)
        self.instead = describe_other("the previous code", other, self.run.moments, self.difference)
        sources = self.run.sources
        changes = find_changes(old.sources.texts, sources.texts)
        code = None
        if changes and changes == sources.changes and moment.edited_code:
            code = moment.edited_code
        elif changes and not (moment.failures or sources.folds or old.sources.folds):
            code = as_previous(view_of_changes(changes, sources.texts))
        why = f"{self.instead}\n{moment.beat.why}"
        self.run.moments[self.difference] = with_explanation(moment, why, code)

    def _describe_edits(self, edited: list[str]) -> str:
        saved = [name for name in edited if name in self._tried]
        originals = released_texts()
        restored = [name for name in saved if self._tried[name] == originals.get(name, "").encode()]
        groups = {"new": [name for name in saved if name not in restored], "original": restored}
        phrases = [f"with the {age} {join_with_and(each)}" for age, each in groups.items() if each]
        for name in sorted(self._running.keys() - self._tried.keys()):
            if (FOLDER / name).exists():
                phrases.append(f"with our {name} in place of the deleted one")
            else:
                phrases.append(f"without {name}")
        return ", and ".join(phrases)

    def _summary(self, old_end: Moment, skipped: list[str]) -> str:
        edited = sorted({name for name, _ in self._running.items() ^ self._tried.items()})
        if edited and UNSIMULATED.issuperset(edited):
            return f"The simulator does not run {join_with_and(edited)}, so the run is the same."
        start = f"Replayed {self._describe_edits(edited)}".rstrip()
        if self.difference is None:
            return " ".join([f"{start}: the run is the same.", *skipped[:1]])
        end = self.run.moments[-1]
        stops = [beat.caption for beat in self.run.beats() if beat.kind == "stop"]
        findings = [*stops, *skipped]
        if old_end.beat.after.violation and not end.beat.after.violation:
            findings.append("The violation is gone.")
        subject = self.changed_part or "the run"
        seconds = self.run.moments[self.difference].beat.after.now_ms / 1000
        return " ".join([f"{start}: {subject} first differs at {seconds:.2f} s.", *findings[:1]])


def _first_line(error: UserError) -> str:
    return str(error).partition("\n")[0].removesuffix(".")
