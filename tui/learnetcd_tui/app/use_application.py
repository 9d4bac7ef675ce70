"""The TUI for programs that use etcd, such as `learnetcd tui --scenario lock`."""

import argparse
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path

from learnetcd.checks.tiny.editions import find_copy
from learnetcd.errors import UserError
from learnetcd.recipes.system.history import Verb
from learnetcd.tiny_stepper.frontends.uses.run import NOTHING_TO_SHOW, SystemRun, UseRun
from learnetcd.tiny_stepper.frontends.uses.saved_use import read_use, write_use
from learnetcd.tiny_stepper.frontends.uses.steps import UseFault
from learnetcd.util.platforms import shell_command
from learnetcd.util.run_files import CLIENT_HEADER, is_tiny_run, save_as
from learnetcd.util.text import user_path
from learnetcd.view_model.run import Run
from learnetcd.views.controller.keys import Key
from learnetcd.views.controller.menu.item import ListRow
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.app.saver import Saver
from learnetcd_tui.app.tiny_keys import SCENARIOS, choose_scenario
from learnetcd_tui.dialogs.list_dialog import ListDialog
from learnetcd_tui.option_names import flag_for_attribute, is_client_file, saved_tiny_run
from learnetcd_tui.painters import keys
from learnetcd_tui.painters.state import KeyHint, StageState

MEMBERS = ("S1", "S2", "S3")

SWITCH = Key("o,O", "o", "switch", "go", "switch between the correct and the naive version")
START_AGAIN = Key("0", "0", "start_again", "go", "start again, without your own faults")
RAFT = Key("enter,tab", "Enter", "raft", "go", "follow this step inside etcd", "inside etcd")
SAVE = Key("w", "w", "save", "open", "save this run")
FAULT_KEYS: dict[Key, Verb] = {
    Key("U", "U", "resume", "break", "resume or restart a program or member", "resume"): "resume",
    Key("H", "H", "reconnect", "break", "reconnect a program or a member", "reconnect"): "heal",
    Key("K", "K", "kill", "break", "kill a program, or crash a member", short="kill"): "kill",
    Key("Z", "Z", "pause", "break", "pause a program", short="pause"): "pause",
    Key("C,c", "C", "isolate", "break", "cut off a program or a member", short="cut off"): "cut",
}
"""The footer has room for three, and lists those that are possible."""
CODE = KeyHint("e", "e", "code")
RETURN = KeyHint("escape", "Esc", "back to the programs")


def open_use(args: argparse.Namespace) -> tuple[Run, Callable[..., RunApplication]]:
    """Start a use, or play one that was saved."""
    for name in "members", "snapshot_count":
        if getattr(args, name) is not None:
            raise UserError(f"--scenario {args.scenario} cannot take {flag_for_attribute(name)}.")
    folder = find_copy(args.tiny, args.own_copies) if args.tiny else None
    options = ("--tiny", args.tiny) if args.tiny else ()
    seed = 1 if args.seed is None else args.seed
    if is_client_file(args.scenario) or is_tiny_run(saved_tiny_run(args), CLIENT_HEADER):
        from learnetcd_tui.app.client_application import open_client  # lazy: it extends this module

        return open_client(args, folder, seed, options)
    if name := saved_tiny_run(args):
        run, notice = read_use(user_path(name), folder)
    else:
        run, notice = UseRun(args.scenario, folder, seed), ""
    return run, partial(UseApplication, notice=notice, reopening=options)


class SystemApplication(RunApplication):
    """A fault's key asks whom it hits, `e` goes through a step's code, and Enter down to Raft."""

    own_keys: tuple[Key, ...] = (RAFT, START_AGAIN, *FAULT_KEYS, SAVE)

    def __init__(self, run: Run, **options: bool) -> None:
        super().__init__(run, **options)  # type: ignore[arg-type]
        assert isinstance(run, SystemRun)
        self.use = run
        self.status = ""
        """A line below each step's reason."""
        self.pane.use_spare_room(True)

    def open(self, run: SystemRun) -> None:
        """Show the programs of a run."""
        self.use = run
        self.player.open(run)

    @property
    def _is_inside(self) -> bool:
        """Whether it shows etcd's members instead of the programs."""
        return self.controller.run is not self.use

    @property
    def spare_tab(self) -> str:
        """The line below the caption already says why."""
        return "code"

    @property
    def _shows_code(self) -> bool:
        return self.pane.tab == "code" or self.pane.fills_room

    def screen_state(self) -> StageState:
        """Below the caption goes the reason, and what to do next."""
        state = super().screen_state()
        if self._is_inside:
            now_ms = state.view.beat.after.now_ms - self.use.moments[0].narration.start_ms
            inside = (keys.NEXT, keys.BACK, RETURN, keys.QUIT)
            return replace(state, hint="", clock=f"{now_ms / 1000:.2f} s", keys=inside)
        step = self.use.step
        hints = [keys.BACK] if step.verdict else [keys.NEXT, keys.BACK]
        hints += self.version_hints()
        if step.verdict:
            hints.append(KeyHint(START_AGAIN.name, START_AGAIN.label, "start again"))
        if step.calls:
            hints.append(CODE._replace(text="next call") if self._shows_code else CODE)
        if self.pane.tab:
            hints.append(keys.CLOSE)
        if any(call.member == "etcd" for call in step.calls):
            hints.append(KeyHint(RAFT.name, RAFT.label, RAFT.short))
        for key, verb in FAULT_KEYS.items():
            if targets := self._targets(verb):
                is_dead = UseFault("kill", targets[0]) not in step.faults
                text = "restart" if verb == "resume" and is_dead else key.short
                hints.append(KeyHint(key.name, key.label, text))
        invitation = self.invitation() if step.verdict else ""
        ahead = self.use.moments[state.view.number + 1 :]
        if fault := next((moment.fault for moment in ahead if moment.fault), None):
            invitation = f"Your fault ({' '.join(fault)}) is ahead: 0 starts again without it."
        return replace(
            state,
            aside=f"{step.reason} {invitation}\n{self.status}".strip(),
            hint="",
            subtitle=f"etcd's members: {step.members}",
            clock=f"{step.now_ms / 1000:.1f} s",
            is_in_flight=False,
            prefers_pane=True,
            keys=(*hints, keys.QUIT),
        )

    def version_hints(self) -> list[KeyHint]:
        """The key for another version of the programs, if there is one."""
        return []

    def invitation(self) -> str:
        """What to do after the verdict."""
        verdict = self.use.step.verdict
        return "" if verdict and verdict.held else "Save a fix, and the search runs again."

    def press(self, name: str) -> None:
        """Handle a key."""
        key = next((key for key in self.own_keys if name in key.keys.split(",")), None)
        self.player.notice = ""
        if self._is_inside:
            self._press_inside(name)
        elif name == CODE.name:
            self._show_next_call()
        elif name == "z":  # it is undo, and needs no reminder of Shift-Z
            self._press_exactly(name)
        elif name.isdecimal() and key is None:  # elsewhere, a digit selects a member
            self.player.notice = "To choose a member or a program, press Shift-K or Shift-C."
        elif key is None:
            super().press(name)
        else:
            self.press_own(key)

    def press_own(self, key: Key) -> None:
        """Handle one of `own_keys`."""
        if key == RAFT:
            self.player.pause()
            with self.working():
                self.player.open(self.use.inside())
        elif key in FAULT_KEYS:
            self._ask_for_target(key)
        elif key == SAVE:
            self.ask("save the run as: use.run, or use.run! to overwrite it", self.saver.save)
        else:
            self.spoken_keys()[key]("")

    def _press_inside(self, name: str) -> None:
        if name == RETURN.name and not self.pane.tab:
            self.open(self.use)
        else:
            super().press(name)

    def spoken_keys(self) -> dict[Key, Callable[[str], object]]:
        """A fault's target follows its key, as in `K Bob`."""
        faults = {key: partial(self._inject, key) for key in FAULT_KEYS}
        return {START_AGAIN: lambda _: self.start_again(), SAVE: self.saver.save, **faults}

    def start_again(self) -> None:
        """Drop the user's faults."""
        self.player.move(self.use.start_again)

    def _show_next_call(self) -> None:
        self.player.pause()
        if self._shows_code and self.use.call + 1 < len(self.use.step.calls):
            self.use.call += 1
        elif self._shows_code:
            self.player.next()
        elif not self.use.step.calls:
            self.player.notice = NOTHING_TO_SHOW.summary
            return
        self.player.land()
        self.pane.open("code")

    def _targets(self, verb: Verb) -> list[str]:
        return [fault.target for fault in self.use.step.faults if fault.verb == verb]

    def _ask_for_target(self, key: Key) -> None:
        self.player.pause()
        if targets := self._targets(FAULT_KEYS[key]):
            kinds = dict.fromkeys(MEMBERS, "one of etcd's members")
            rows = [ListRow(name, "", kinds.get(name, "a program")) for name in targets]
            self.push_screen(ListDialog(key.help.capitalize(), rows), partial(self._hit, key))
        else:
            self._inject(key, "")

    def _hit(self, key: Key, name: str | None) -> None:
        if name:
            self._inject(key, name)
            self.redraw()

    def _inject(self, key: Key, answer: str) -> None:
        targets = self._targets(FAULT_KEYS[key])
        typed = answer.strip().lower()
        if name := next((name for name in targets if name.lower().startswith(typed)), ""):
            self.player.move(partial(self.use.inject, UseFault(FAULT_KEYS[key], name)))
        elif self.use.step.verdict:
            self.player.notice = "The run is over. Press ← to go back, and then try a fault."
        elif not targets:
            self.player.notice = f"There is nobody to {key.short}."
        else:
            self.player.notice = f"Expected one of {', '.join(targets)}, but got {answer!r}."


class UseApplication(SystemApplication):
    """One of the seven uses, which has two versions."""

    use: UseRun
    own_keys = (SWITCH, *SystemApplication.own_keys, SCENARIOS)

    def __init__(self, run: Run, notice: str, reopening: tuple[str, ...], **options: bool) -> None:
        """`reopening` has the options with which a saved run gets the same code."""
        super().__init__(run, **options)
        self._copy = reopening[1:]
        self.saver = SystemSaver(self, write_use, reopening)
        self.player.notice = notice

    @property
    def _other(self) -> str:
        return "correct version" if self.use.is_naive else "naive version"

    def version_hints(self) -> list[KeyHint]:
        """The other version is one key away."""
        return [KeyHint(SWITCH.name, SWITCH.label, self._other)]

    def invitation(self) -> str:
        """The verdict offers it."""
        return f"Press {SWITCH.label} to see the {self._other}."

    def press_own(self, key: Key) -> None:
        """Another scenario is chosen from a list."""
        if key == SCENARIOS:
            choose_scenario(self, self._copy)
        else:
            super().press_own(key)

    def spoken_keys(self) -> dict[Key, Callable[[str], object]]:
        """With the switch."""
        return {SWITCH: lambda _: self.player.move(self.use.switch), **super().spoken_keys()}


class SystemSaver(Saver):
    """Only the user's own faults are worth saving."""

    def __init__(
        self, app: SystemApplication, write: Callable[..., None], reopening: tuple[str, ...]
    ) -> None:
        """`write` takes a run and a path."""
        super().__init__(app)
        self._write: Callable[[Path], None] = lambda path: write(app.use, path)
        self._app, self._reopening = app, reopening
        self._saved = app.use.own_faults

    def is_worth_saving(self) -> bool:
        """Whether the run has unsaved faults."""
        return self._app.use.own_faults not in ((), self._saved)

    def save(self, name: str) -> str:
        """Save the run's faults."""
        player = self.app.player
        return player.notice if player.report_errors(partial(self._save, name)) else ""

    def _save(self, text: str) -> None:
        name = save_as(text.strip() or "use.run", self._write)
        self._saved = self._app.use.own_faults
        command = shell_command("learnetcd", "tui", name, *self._reopening)
        self.app.player.notice = f"Saved. To open it: {command}"

    def save_recovery_file(self) -> None:
        """Save the run's faults, if the user has added one."""
        if self.is_worth_saving():
            self.keep_run(self._write, ".run")
