"""The TUI for a recording of kubectl."""

import json
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny_judge.implementation import FILES, load
from learnetcd.tiny_stepper.frontends.kubectl.outage.reasons import REPAIR
from learnetcd.tiny_stepper.frontends.kubectl.outage.run import OutageRun, open_story
from learnetcd.tiny_stepper.frontends.kubectl.recording import BUNDLED, OUTAGE
from learnetcd.tiny_stepper.frontends.kubectl.run import KubectlRun
from learnetcd.view_model.run import Run
from learnetcd.views.controller.keys import KEYS_BY_NAME, Key
from learnetcd.views.controller.run_controller import VERBS
from learnetcd_tui.app import handover
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.option_names import RAFT_VARIABLE
from learnetcd_tui.painters import keys
from learnetcd_tui.painters.state import KeyHint, StageState

POLL_S = 0.3
ROOMY_HEIGHT = 40
"""From this height on, a command's output fits above the picture and the code."""

CODE = KeyHint("e", "e", "code")
NEXT_CALL = CODE._replace(text="next call")
RAFT = KeyHint("enter", "Enter", "inside etcd")
WHY = KeyHint("question_mark", "?", "why")
AGAIN = KeyHint("home", "Home", "start again")
WRONG = KeyHint("end", "End", "the wrong response")

PASSES = "Every response is right now."
LAST = "That was the last request."
CONCLUSION = "The end: Kubernetes runs on conditional writes, reads and watches."
ALL_RIGHT = "The end: your store got every response right."
NEXT_STEP = "Next, follow your own commands: learnetcd kubernetes --tiny"
AT_END = "The recording ends here. Press Home to start again, or q to quit."
NO_MEMBERS = "This view has no members. Press Enter to go inside etcd, and then {}."
NO_CODE = "This step runs no code in etcd."
NO_RAFT = "This step cannot be shown on simulated members."


class KubectlApplication(RunApplication):
    """`e` goes through a request's calls, and Enter down to Raft. A save replays the recording."""

    own_keys = (
        Key("e", "e", "code", "go", "show the code that serves this request, call by call"),
        Key("enter", "Enter", "raft", "go", "follow this request inside etcd, on three members"),
    )

    def __init__(self, run: Run, *, folder: Path, path: Path, **options: bool) -> None:
        """`folder` has the code, and `path` is the recording."""
        super().__init__(run, **options)  # type: ignore[arg-type]
        self._folder, self._path = folder, path
        self._seen = self._tried = self._read()
        # An outage begins with no terms of etcd, so its code waits until it is asked for.
        self.pane.use_spare_room(not isinstance(run, OutageRun))

    def on_mount(self) -> None:
        """Start watching. Textual calls the base classes' handlers too."""
        self.set_interval(POLL_S, self._poll)

    @property
    def story(self) -> KubectlRun:
        """The run."""
        run = self.controller.run
        assert isinstance(run, KubectlRun)
        return run

    @property
    def spare_tab(self) -> str:
        """The caption already says why."""
        return "code"

    def screen_state(self) -> StageState:
        """Below the caption goes what the store does, or else what is wrong with that."""
        state = super().screen_state()
        story, view = self.story, state.view
        aside = view.beat.aside
        difference = story.difference
        if difference and story.is_at_difference:
            symptom = difference.symptom
            aside = f"expected: {symptom.expected}\nyours:    {symptom.found}"
            if self.pane.tab != "code":
                advice = "" if difference.is_unwritten else f"{difference.blame} Press e."
                aside = "\n".join(filter(None, [aside, difference.reason, advice]))
        elif difference and view.number == story.cause and difference.cause:
            symptom, rule = difference.symptom, difference.rule
            aside = f"Here {difference.methods[0]} does the damage, which shows later.\n"
            if rule and rule.step.number == story.step.number:
                aside += rule.text
            else:
                aside += f"expected: {symptom.expected}\nyours:    {symptom.found}"
        elif self.pane.tab == "code":
            aside = aside.partition("\n")[0]
        elif view.at_end:
            aside += f"\n{self._ending()}"
        is_cramped = self.size.height < ROOMY_HEIGHT
        return replace(
            state,
            aside=aside,
            hint="",
            marks=("wrong response",) if story.is_at_difference else (),
            clock=f"{view.number + 1}/{len(view.stops)}",
            can_play=False,
            subtitle="" if is_cramped and self.pane.tab == "code" else story.subtitle,
            is_in_flight=False,  # or the last caption would stand below the next command
            prefers_pane=True,
            keys=self._keys(state),
        )

    def _ending(self) -> str:
        if self._path == OUTAGE:
            return REPAIR
        if self._path != BUNDLED:
            return LAST
        return f"{ALL_RIGHT if self.story.implementation.edited else CONCLUSION}\n{NEXT_STEP}"

    def _keys(self, state: StageState) -> tuple[KeyHint, ...]:
        story = self.story
        tab = self.pane.tab
        offers = story.offers
        hints = [keys.BACK, AGAIN] if state.view.at_end else [keys.NEXT, keys.BACK]
        if "code" in offers:
            hints.append(NEXT_CALL if tab == "code" else CODE)
        if story.difference and not story.is_at_difference:
            hints.append(WRONG)
        if tab:
            hints += keys.pane_keys(tab, "", has_focus=self.pane.has_focus)
        elif "why" in offers:
            hints.append(WHY)
        if "raft" in offers:
            hints.append(RAFT)
        return *hints, keys.QUIT

    def press(self, name: str) -> None:
        """Handle a key."""
        key = KEYS_BY_NAME.get(keys.normalize_case(name))
        needs_members = name == RAFT.name or (key and key.action in VERBS)
        if name == CODE.name:
            self._show_next_call()
        elif needs_members and "raft" not in self.story.offers:
            self.player.notice = NO_RAFT
        elif name == RAFT.name:
            self._open_raft()
        elif key and needs_members:
            self.player.notice = NO_MEMBERS.format(key.label)
        elif name == keys.NEXT.name and self.story.view().at_end and not self.story.difference:
            self.player.notice = AT_END
        else:
            super().press(name)
        if self.pane.tab == "code" and not self.story.calls():
            self.pane.close()
            self.player.notice = NO_CODE if name == CODE.name else ""

    def _show_next_call(self) -> None:
        """From a wrong response, the way leads to the call that has caused it."""
        story = self.story
        self.player.notice = ""
        if story.is_at_difference and story.cause != story.view().number:
            self.player.seek(story.cause)
        elif self.pane.tab == "code" and story.call + 1 < len(story.calls()):
            story.call += 1
        elif self.pane.tab == "code" and story.view().at_end:
            story.call = 0
        elif self.pane.tab == "code":
            self.player.next()
        self.player.land()
        self.pane.open("code")

    def _open_raft(self) -> None:
        self.player.pause()
        request = json.dumps([str(self._folder), str(self._path), self.story.step.number])
        command = handover.TINY_EDITION + ("" if self.player.animates else " --no-animation")
        if not handover.run_command(self, command, {RAFT_VARIABLE: request}):
            self.player.notice = "Going inside etcd needs a terminal."

    def _read(self) -> list[bytes]:
        with suppress(OSError):  # an editor may be replacing a file
            return [(self._folder / name).read_bytes() for name in FILES]
        return []

    def _poll(self) -> None:
        """An editor may save in several writes, so wait until two polls agree."""
        previous, self._seen = self._seen, self._read()
        if not self.screen_stack or self._seen in (self._tried, []) or self._seen != previous:
            return
        self._tried = self._seen
        old = self.story
        try:
            new = open_story(old.recording, load(self._folder))
        except UserError as error:
            self.player.notice = f"{error}. This run still has your earlier code."
        else:
            new.seek(len(new.steps) if new.difference else old.view().number)
            self.player.open(new)
            self.player.notice = ""
            if new.difference:
                self.pane.close()
            else:
                self.player.notice = PASSES if old.difference else "Replayed: no response changes."
        self.redraw()
