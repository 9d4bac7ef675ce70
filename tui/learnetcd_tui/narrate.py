r"""The controller without the TUI: reads lines of keys, and prints sentences and state lines.

    $ printf 'n\nP x=1\nn\n' | learnetcd tui --narrate --full
    S1 F t0 v. c0 []
    S2 F t0 v. c0 []
    S3 F t0 v. c0 []
    > n
    S2 starts an election for term 1: its timer expired. [Raft §5.2]
    ...

This mode is for screen readers, pipes and tests. It uses no boxes or color, prints one sentence per
event, and finishes each response before reading the next line.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from string import ascii_uppercase

from learnetcd.errors import UserError
from learnetcd.stepping.session.real.read_only import ReadOnlySession
from learnetcd.stepping.session.views import ClusterView
from learnetcd.view_model.model.tasks import PredictionCard
from learnetcd.view_model.target import Target
from learnetcd.views.controller import display
from learnetcd.views.controller.controller import ACTIONS, Controller
from learnetcd.views.controller.keys import GROUPS, KEYS, Key, key_of_label
from learnetcd.views.controller.lists import LISTS
from learnetcd.views.figures.canvas.symbols import proxy_text, with_citation

HINT = "Type a key and press Enter: n runs to the next change, . takes one step, F1 lists all keys."
ATTACHED_HINT = "Type a key and press Enter: v shows what has happened so far, F1 lists all keys."
QUIT_COMMANDS = ("q", "quit")
RUN_MS = 1000
"""How long `space` runs, in milliseconds of cluster time."""


def narrate(controller: Controller, lines: Iterable[str], emit: Callable[[str], None]) -> None:
    """Print the initial state, and then execute each line."""
    view = controller.session.view()
    title = view.scene or "A cluster"
    if not isinstance(controller.session, ReadOnlySession):
        emit(f"{title}, profile {view.profile}, seed {view.seed}, paused at tick 0.")
    _print_lines(controller.notice, emit)
    print_state(controller, emit)
    emit(ATTACHED_HINT if isinstance(controller.session, ReadOnlySession) else HINT)
    for line in lines:
        text = line.strip()
        if text in QUIT_COMMANDS:
            return
        if text:
            remark = _remark(controller)
            execute_line(controller, text, emit)
            if _remark(controller) not in ("", remark):
                emit(_remark(controller))


def _print_lines(text: str, emit: Callable[[str], None]) -> None:
    """Print each line by itself, because `emit` escapes a line break like any control character."""
    if text:
        for line in text.split("\n"):
            emit(line)


def _remark(controller: Controller) -> str:
    """What the screen would say about the present state of attached servers."""
    session = controller.session
    return session.hint if isinstance(session, ReadOnlySession) else ""


def execute_line(controller: Controller, line: str, emit: Callable[[str], None]) -> None:
    """Execute a line, which holds a key with its argument, or several keys without arguments."""
    try:
        for key, args in parse_keys(line):
            execute_key(controller, key, args, emit)
    except UserError as error:
        _print_lines(str(error), emit)


def is_command(line: str) -> bool:
    """Whether `narrate` would understand a line."""
    try:
        list(parse_keys(line.strip()))
    except UserError:
        return line.strip() in QUIT_COMMANDS
    return True


def parse_keys(line: str) -> Iterator[tuple[Key, str]]:
    """Yield a line's keys with their arguments: `P x=1` is one key, and `2 K` is two."""
    while line:
        label, _, rest = line.partition(" ")
        key = key_of_label(label)
        rest = rest.strip()
        if key is None:
            raise UserError(f"Unknown key {label!r}. F1 lists all keys.")
        is_answer = key.action == "predict" and len(rest) == 1
        if key.prompt or key.action in LISTS or is_answer:
            yield key, rest
            return
        yield key, ""
        line = rest


def execute_key(controller: Controller, key: Key, args: str, emit: Callable[[str], None]) -> None:
    """Perform a key's action and print the result."""
    before = controller.session.view()
    if key.action == "help":
        print_keys(emit)
    elif key.action in LISTS:
        selection_list = LISTS[key.action]
        if not args:
            for row in selection_list.rows(controller):
                emit(str(row))
            return
        controller.do(selection_list.action, args)
    elif key.action == "show":
        print_page(controller, key.argument, emit)
    elif key.action == "run":
        controller.session.advance(RUN_MS)
    elif key.action in ACTIONS:
        controller.do(key.action, key.argument or args)
    else:
        emit(f"{key.label} ({key.help}) is not available with --narrate.")
        return
    print_changes(controller, before, emit)
    if key.action in ("why", "compare_reads"):
        _print_explanation(controller, emit)


def _print_explanation(controller: Controller, emit: Callable[[str], None]) -> None:
    if controller.explanation is not None:
        emit(controller.explanation.title)
        for symbol, sentence, citation in controller.explanation.lines:
            source = f" [{citation}]" if citation else ""
            emit(f"{symbol} {sentence}{source}")


def print_changes(controller: Controller, before: ClusterView, emit: Callable[[str], None]) -> None:
    """Print the sentences for the new steps, the state lines, and the controller's notice."""
    view = controller.session.view()
    if view.step > before.step and view.branch == before.branch:
        for narration in display.narrate(controller, before.step + 1, view.step):
            emit(with_citation(narration))
        print_state(controller, emit)
    elif (view.step, view.branch) != (before.step, before.branch):
        emit(f"At step {view.step} of branch {view.branch}.")
        print_state(controller, emit)
    _print_lines(controller.notice, emit)
    if controller.card is not None:
        print_question_card(controller.card, emit)


def print_question_card(card: PredictionCard, emit: Callable[[str], None]) -> None:
    """Print a question with its options, or the verdict on the answer."""
    if card.verdict:
        emit(f"{card.verdict} {card.score}.")
        return
    emit(card.question)
    for letter, option in zip(ascii_uppercase, card.options, strict=False):
        emit(f"  {letter} {option}")
    emit("To answer, type A and a letter, as in: A b.")


def print_state(controller: Controller, emit: Callable[[str], None]) -> None:
    """Print a line for each member, the proxy and any violations."""
    view = controller.session.view()
    for line in controller.session.state_lines():
        emit(line)
    if view.proxy is not None:
        emit(proxy_text(view.proxy))
    for violation in view.violated_titles:
        emit(f"VIOLATED: {violation}")


def print_keys(emit: Callable[[str], None]) -> None:
    """Print the key help."""
    for group, title in GROUPS.items():
        emit(f"{title}:")
        for key in KEYS:
            if key.group == group:
                prompt = f" ({key.prompt})" if key.prompt else ""
                emit(f"  {key.label}: {key.help}{prompt}")


def print_page(controller: Controller, name: str, emit: Callable[[str], None]) -> None:
    """Print a page of the TUI's tabs, without its alignment and rules."""
    from learnetcd.views.pages import Subject, catalog  # a slow import that is rarely needed
    from learnetcd_tui.tabs.layout import as_plain_text

    selected = controller.selected or Target("member", controller.member)
    page = catalog.build(name, replace(Subject.of(controller), selected=selected, has_keys=True))
    for text in as_plain_text(page):
        emit(text)
