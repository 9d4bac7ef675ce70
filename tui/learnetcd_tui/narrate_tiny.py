r"""The tiny edition's TUI as text: reads lines of keys, and prints what the screen would show.

    $ printf 'right\n' | learnetcd tui --narrate
    ...
    S2 times out, votes for itself and requests votes for term 1.
    S2: candidate in term 1.

It drives the player of the same application, which is never displayed. So it has the same seed,
rounds and captions. After each key, it describes only the members or the rows that have changed.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.view_model.model import Beat, Member
from learnetcd.view_model.pictures import TITLES
from learnetcd.view_model.run import Action
from learnetcd.views.controller.full_edition import feature_of
from learnetcd.views.controller.glossary import GLOSSARY
from learnetcd.views.controller.keys import KEYS, Key, key_of_label
from learnetcd.views.controller.menu.common import ALL
from learnetcd.views.controller.menu.item import Place
from learnetcd.views.controller.run_controller import VERBS, VIEW_ACTIONS
from learnetcd.views.controller.run_menu import RunMenu
from learnetcd.views.pages import catalog
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.app.tiny_application import TinyApplication
from learnetcd_tui.tabs.layout import as_plain_text

if TYPE_CHECKING:
    from learnetcd_tui.app.etcdctl_prompt import Report

HINT = "Press Enter to step. Type left to go back, ? to ask why, or F1 to list all keys."
MAX_ENTRIES = 6
SENTENCE_END = re.compile(r"(?<=\.) ")

NEXT = ("", "right", "→", "->", "enter")
BACK = ("left", "←", "<-")
CODE = "??"
OWN_KEYS = {
    "right, or an empty line": "play the next step",
    "left": "go back",
    CODE: "show the code behind this step",
}
ARGUMENT_ACTIONS = ("menu", "glossary")
"""Their keys take the rest of the line, like those that have a prompt."""
SPOKEN_ACTIONS = ("why", "menu", "help", "quit")
"""Of the keys that concern only the view, these have a meaning without a screen."""


class Narrator:
    """Executes lines, and describes their results."""

    def __init__(self, application: RunApplication, emit: Callable[[str], None]) -> None:
        self._application = application
        self._player = application.player
        self._emit = emit
        self._lines: Iterator[str] = iter(())
        self._said = 0
        self._told_step = -1
        """How many lines it has printed. Silence would leave a listener unsure."""
        self._described: list[str] = []

    def run(self, lines: Iterable[str]) -> None:
        """Describe the opening, and then execute each line, up to `q`."""
        self._lines = (line.strip() for line in lines)
        self._say(f"{self._player.controller.view().title}.")
        self._tell_step()
        self._say(self._application.screen_state().notice, HINT)
        for line in self._lines:
            if line in ("q", "quit"):
                return
            try:
                self._execute_line(line)
            except UserError as error:
                self._say(str(error))

    # --- keys -----------------------------------------------------------------------------------

    def _execute_line(self, line: str) -> None:
        """A line holds a key with its argument, or several keys, as in `2 K`."""
        label, _, rest = line.partition(" ")
        rest = rest.strip()
        spoken = {key.label: act for key, act in self._application.spoken_keys().items()}
        if label.lower() in NEXT:
            self._change(self._player.controller.next)
        elif label.lower() in BACK:
            self._change(self._player.controller.back)
        elif label == CODE:
            self._tell_page("code")
        elif own := spoken.get(label):
            self._player.notice = ""
            self._change(partial(own, rest))
            self._say(self._player.notice)
            return
        elif (key := key_of_label(label)) is None:
            raise UserError(f"Unknown key {label!r}. F1 lists all keys.")
        elif key.prompt or key.action in ARGUMENT_ACTIONS:
            self._press(key, rest)
            return
        else:
            self._press(key, "")
        if rest:
            self._execute_line(rest)

    @property
    def _tiny(self) -> TinyApplication:
        """For the keys that a recording of kubectl lacks."""
        assert isinstance(self._application, TinyApplication)
        return self._application

    def _has_key(self, key: Key) -> bool:
        is_for_screen = key.action in VIEW_ACTIONS and key.action not in SPOKEN_ACTIONS
        return self._player.controller.has_key(key) and not is_for_screen

    def _press(self, key: Key, argument: str) -> None:
        controller = self._player.controller
        if feature := feature_of(key):
            raise UserError(f"Only the full edition has {feature.subject}. Add --full.")
        if not self._has_key(key):
            raise UserError(f"The key {key.label} is not available with --narrate.")
        if key.action == "help":
            self._list_keys()
        elif key.action == "why":
            self._tell_page("why")
        elif key.action == "menu":
            self._search(argument)
        elif key.action == "glossary":
            self._define(argument)
        elif key.action == "save":
            self._tiny.saver.save(argument)
            self._say(self._player.notice)
        elif key.action == "etcdctl":
            self._send_command(argument)
        elif key.argument == "safety":
            self._say(self._tiny.player.controller.describe_safety())
        elif key.argument in ("clients", "messages"):
            self._say(*self._tiny.player.controller.describe_bytes(key.argument))
        elif key.action in VERBS:
            self._perform(controller.action_of(key), argument)
        else:
            self._change(partial(self._press_in_controller, key))

    def _press_in_controller(self, key: Key) -> None:
        controller = self._player.controller
        picture = controller.view().picture
        if isinstance(tab := controller.press(key), str):
            self._tell_page(tab)
        elif key.action == "choose_member":
            self._say(f"{controller.frame.name(controller.selected_member)} is selected.")
        elif key.action == "effect" and controller.outline:
            self._say(controller.outline.selected.sentence)
        elif controller.view().picture != picture:
            self._say(f"The picture is {TITLES[controller.view().picture]}.")

    def _perform(self, action: Action, answer: str) -> None:
        self._change(partial(self._player.controller.perform, action, answer))

    def _send_command(self, command: str) -> None:
        """`txn` takes its three parts from the following lines, as in `etcdctl txn -i`."""
        from learnetcd.tiny_stepper.runs.prompt.transactions import PARTS  # lazy: etcdctl
        from learnetcd_tui.app.etcdctl_prompt import parse_at, send_input

        if not command:
            raise UserError("Expected an etcdctl command after $, as in: $ put x 1")
        player = self._tiny.player
        name = player.controller.frame.name(player.controller.target_member)
        parse = partial(parse_at, player.controller.run.moment, name)
        typed = parse(command)
        for part in PARTS if typed.open_txn is not None else ():
            self._say(f"Type the {part}, one on each line, and then an empty line.")
            command = "\n".join([command, *iter(lambda: next(self._lines, ""), ""), ""])
        typed = parse(command)
        self._tiny.prepare_for(typed)
        perform = partial(self._perform, answer="")
        self._tell_report(send_input(player.controller, name, typed, perform))

    def _tell_report(self, report: Report) -> None:
        """A command has gone on after its first step, so tell where it has ended."""
        beat = self._player.controller.view().beat
        if beat.last != self._told_step:
            self._tell_step()
        self._say(report.note if report.output == beat.aside else str(report))

    def _search(self, words: str) -> None:
        """List what is possible, or do what the menu would offer first for some words."""
        menu = RunMenu(self._player.controller)
        if not words:
            self._say(*(item.text for item in menu.find(ALL) if item in menu.actions))
            self._say("To choose one, type / and its words.")
            return
        item = menu.find(words)[0]
        if isinstance(item, Place):
            self._define(item.name)
        elif item.obstacle:
            raise UserError(item.obstacle)
        elif item.key:
            self._press(item.key, "")
        elif (action := menu.actions[item]).is_command:
            self._say(f"To {item.text}, type: $ {action.default}")
        elif action.verb == "cancel":
            from learnetcd_tui.app.etcdctl_prompt import interrupt  # lazy: etcdctl

            perform = partial(self._perform, answer="")
            self._tell_report(interrupt(self._tiny.player.controller, action, perform))
        else:
            self._perform(action, "")

    def _define(self, term: str) -> None:
        names = [name for name in sorted(GLOSSARY) if term.lower() in name.lower()]
        if not names:
            raise UserError(f"The glossary has no {term!r}. Type g for all of its terms.")
        self._say(*(f"{name}: {GLOSSARY[name]}" for name in names))

    def _list_keys(self) -> None:
        self._say(*(f"{label}: {text}" for label, text in OWN_KEYS.items()))
        for key in (*self._application.spoken_keys(), *filter(self._has_key, KEYS)):
            if key.label not in ("enter", "I"):
                self._say(f"{key.label}: {key.help}")
        self._say("An argument follows its key, as in: P x=1, G x, C 1|23, $ lease grant 5")

    # --- telling --------------------------------------------------------------------------------

    def _change(self, change: Callable[[], object]) -> None:
        """Tell where a change leads, with any steps that it has skipped on the way."""
        controller = self._player.controller
        run = controller.run
        old, said = run.view(), self._said
        change()
        new = run.view()
        if (new.number, new.beat) == (old.number, old.beat):
            self._tell_picture()
            if self._said == said:
                self._say("Nothing changes.")
        elif new.number < old.number:
            self._say("Back at an earlier step.")
            self._tell_step()
        else:
            shown = controller.view().beat
            passed = run.beats(old.number + 1, new.number)[:-1]
            self._say(*(beat.caption for beat in passed if beat.last < shown.first))
            self._tell_step()

    def _tell_step(self) -> None:
        state = self._application.screen_state()
        beat = state.view.beat
        self._say(beat.caption, state.aside or beat.aside)
        self._told_step = beat.last
        self._tell_picture()

    def _tell_picture(self) -> None:
        lines = _describe_picture(self._player.controller.view().beat)
        self._say(*(line for line in lines if line not in self._described))
        self._described = lines

    def _tell_page(self, name: str) -> None:
        subject = self._application.pane_subject(self._application.screen_state())
        self._say(*as_plain_text(catalog.build(name, subject)))

    def _say(self, *texts: str) -> None:
        for text in texts:
            for line in filter(None, text.split("\n")):
                self._emit(line)
                self._said += 1


def _describe_picture(beat: Beat) -> list[str]:
    if beat.board:
        return SENTENCE_END.split(beat.board.description)
    return [*map(_describe_member, beat.after.members), beat.after.violation]


def _describe_member(member: Member) -> str:
    role = member.role if member.up else "down"
    sentences = [f"{member.name}: {role} in term {member.term}."]
    if member.snapshot_index:
        sentences.append(f"Snapshot up to {member.snapshot_index}.")
    if entries := [f"{tile.index} {tile.text}" for tile in member.log[-MAX_ENTRIES:]]:
        sentences.append(f"Log: {', '.join(entries)}.")
    if member.commit_index:
        sentences.append(f"Committed up to {member.commit_index}.")
    return " ".join(sentences)
