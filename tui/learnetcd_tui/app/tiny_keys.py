"""The keys of the tiny edition's TUI. To add one, write its handler, and a row in `TINY_KEYS`.

    def count_steps(app: TinyApplication) -> None:
        app.player.notice = f"This run has {len(app.player.controller.run.moments)} steps."

    TinyKey(Key("a", "a", "count_steps", "ask", "count the steps of this run"), count_steps),

The menu and the help then list it. A handler refuses by raising `UserError`, and changes the run
within `app.player.move`, so that `z` undoes it. `tests/tui/test_tiny_keys.py` says if a key is
taken. Left out: the keys of every run, such as `→` and `K`, which `RunController` handles.
"""

import os
import shlex
from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING, NamedTuple

from learnetcd.errors import UserError
from learnetcd.stepping.code_view.rerun import RERUN_VARIABLE
from learnetcd.tiny_stepper.narration.captions.output import transcript
from learnetcd.view_model.pictures import RAFT
from learnetcd.views.controller.full_edition import SWITCH, feature_of
from learnetcd.views.controller.glossary import ENTRIES
from learnetcd.views.controller.keys import HIDDEN, KEYS_BY_NAME, Key
from learnetcd_tui.app import handover
from learnetcd_tui.canvas import Line, prose

if TYPE_CHECKING:
    from learnetcd_tui.app.run_application import RunApplication
    from learnetcd_tui.app.tiny_application import TinyApplication

BACK = "You are back in the tiny edition, where you left it."
SAVE_PROMPT = "save the run as: tiny.run, or tiny.run! to overwrite it"
DIALOG_WIDTH = 80
SCENARIOS = Key(
    "scenarios", "scenarios", "scenarios", HIDDEN, "open a scenario: a lock, a queue, kubectl ..."
)
OUTPUT = Key("ctrl+o", "Ctrl+O", "output", HIDDEN, "show what etcdctl has printed")


class TinyKey(NamedTuple):
    """A key with its handler. If its group is `HIDDEN`, only the menu lists it."""

    key: Key
    handler: Callable[[TinyApplication], None]
    needs_folder: bool = False
    """Whether it exists only if the application has a `folder` and a `search`."""
    needs_terminal: bool = False
    """Whether it leaves the run, or saves it, which a guest in another application cannot."""


def _start_again(app: TinyApplication) -> None:
    assert app.folder
    app.folder.start_again()


def _show_difference(app: TinyApplication) -> None:
    assert app.search
    app.search.show_difference()


def _switch_run(app: TinyApplication) -> None:
    assert app.search
    app.search.switch_run()


def _open_full_edition(app: TinyApplication) -> None:
    """This run waits behind it. If the full edition is the one that waits, return to it."""
    if RERUN_VARIABLE in os.environ:
        app.exit(0)
        return
    app.player.pause()
    missed = app.missed_key
    feature = feature_of(missed) if missed else None
    key = missed.name if missed and feature and feature.starts_anew else ""
    command = f"{handover.FULL_EDITION} --members {len(app.controller.frame.members)}"
    if not app.player.animates:
        command += " --no-animation"
    has_run = handover.run_command(app, command, {handover.KEY_VARIABLE: key})
    app.player.notice = BACK if has_run else f"Run `{handover.FULL_EDITION}` in a terminal."


def _choose_scenario(app: TinyApplication) -> None:
    folder = app.folder.own_watcher.folder if app.folder else None
    choose_scenario(app, [folder.resolve().as_posix()] if folder else [])


def choose_scenario(app: RunApplication, copy: Sequence[str]) -> None:
    """List the scenarios, and open one. `copy` has the argument of `--tiny`, if there is one."""
    # lazy, like the glossary
    from learnetcd.tiny_stepper.frontends.scenarios.listing import scenario_groups
    from learnetcd.views.controller.menu.item import ListRow
    from learnetcd_tui.dialogs.list_dialog import ListDialog

    rows = [
        ListRow(name, "", summary, title)
        for title, summaries in scenario_groups().items()
        for name, summary in summaries.items()
    ]
    app.player.pause()
    # Textual would evaluate the annotations of a `partial`'s function.
    app.push_screen(ListDialog("Scenarios", rows), lambda name: _open_scenario(app, copy, name))


def _open_scenario(app: RunApplication, copy: Sequence[str], name: str | None) -> None:
    """It takes this run's place, so quitting it quits this one too, after any offer to save."""
    if name is None:
        return
    command = f"{handover.TINY_EDITION} {shlex.join([*copy, '--scenario', name])}"
    if not app.player.animates:
        command += " --no-animation"
    if handover.run_command(app, command, {}):
        app.quit()
    else:
        app.player.notice = f"Run `{command}` in a terminal."
    app.redraw()


def _start_tour(app: TinyApplication) -> None:
    """Undo brings the earlier run back."""
    controller = app.player.controller

    def restart() -> None:
        controller.run.seek(0)
        controller.run.forget_future()

    controller.show(RAFT)
    app.pane.close()
    app.player.move(restart)
    app.player.tour.is_on = True


def _ask_for_command(app: TinyApplication) -> None:
    app.ask_for_command(app.controller.target_member)


def _show_output(app: TinyApplication) -> None:
    jobs = app.player.controller.run.moment.jobs
    if not jobs:
        raise UserError("No etcdctl command has run yet. Press $ to type one.")
    app.show_output(transcript(jobs))


def _ask_for_file(app: TinyApplication) -> None:
    app.ask(SAVE_PROMPT, app.saver.save)


def _show_safety(app: TinyApplication) -> None:
    app.player.notice = app.player.controller.describe_safety()


def _show_glossary(app: TinyApplication) -> None:
    from learnetcd_tui.dialogs.help import key_lines  # lazy: the first frame has no dialog
    from learnetcd_tui.dialogs.text_dialog import TextDialog

    entries = sorted(ENTRIES, key=lambda entry: entry.name.lower())
    terms = [(entry.name, entry.meaning) for entry in entries]
    app.push_screen(TextDialog("Glossary", partial(key_lines, terms)))


def _show_bytes(app: TinyApplication, tab: str) -> None:
    from learnetcd_tui.dialogs.text_dialog import TextDialog  # lazy, like the glossary

    title, text = app.player.controller.describe_bytes(tab)

    def draw(width: int) -> list[Line]:
        return [row for line in text.split("\n") for row in prose(line, width) or [Line()]]

    app.push_screen(TextDialog(title, draw, max_width=DIALOG_WIDTH))


# fmt: off
TINY_KEYS = (
    TinyKey(Key("0", "0", "start_again", "go", "start again, without your own actions"),
            _start_again, needs_folder=True),
    TinyKey(Key("F", "F", "difference", "ask", "go to the first step that your edit changes"),
            _show_difference, needs_folder=True),
    TinyKey(Key("Y", "Y", "failing_run", "ask", "show the run that your edit breaks, or your own"),
            _switch_run, needs_folder=True),
    TinyKey(SWITCH, _open_full_edition, needs_terminal=True),
    TinyKey(Key("tour", "tour", "tour", HIDDEN, "take the tour, from the first step"), _start_tour,
            needs_terminal=True),
    TinyKey(SCENARIOS, _choose_scenario, needs_terminal=True),
    TinyKey(OUTPUT, _show_output),
    # These mean the same as in the full edition, whose table has their words.
    TinyKey(KEYS_BY_NAME["dollar_sign"], _ask_for_command),
    TinyKey(KEYS_BY_NAME["w"], _ask_for_file, needs_terminal=True),
    TinyKey(KEYS_BY_NAME["exclamation_mark"], _show_safety),
    TinyKey(KEYS_BY_NAME["g"], _show_glossary),
    TinyKey(KEYS_BY_NAME["h"], partial(_show_bytes, tab="clients")),
    TinyKey(KEYS_BY_NAME["b"], partial(_show_bytes, tab="messages")),
)
# fmt: on
