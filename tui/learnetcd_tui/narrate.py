r"""The controller without the TUI: reads lines of keys, and prints sentences and state lines.

    $ printf 'n\nP x=1\nn\n' | learnetcd tui --narrate
    S1 F t0 v. c0 []
    S2 F t0 v. c0 []
    S3 F t0 v. c0 []
    > n
    S2 starts an election for term 1: its timer expired. [Raft §5.2]
    ...

This mode is for screen readers, pipes and tests. It uses no boxes or color, prints one sentence per
event, and finishes each response before reading the next line.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import fields
from string import ascii_uppercase

from learnetcd.errors import UserError
from learnetcd.session.controller.controller import ACTS, Controller
from learnetcd.session.controller.keys import GROUPS, KEYS, Key, key_of_label
from learnetcd.session.controller.lists import LISTS
from learnetcd.session.controller.view_state import Card, ViewState
from learnetcd.session.symbols import cited, proxy_words
from learnetcd.session.views import ClusterView

HINT = "Type a key and press Enter: n runs to the next change, . takes one step, F1 lists all keys."
LEAVES = ("q", "quit")
PANE = (100, 60)
"""The size, in columns and lines, at which panes are printed."""
FRAMES = str.maketrans("", "", "─▓╌")
RUN_MS = 1000
"""How long `space` runs, in milliseconds of cluster time."""


def narrate(controller: Controller, lines: Iterable[str], say: Callable[[str], None]) -> None:
    """Print the initial state, and then execute each line."""
    view = controller.session.view()
    say(f"{view.scene or 'A cluster'}, profile {view.profile}, seed {view.seed}, paused at tick 0.")
    if controller.notice:
        say(controller.notice)
    tell_state(controller, say)
    say(HINT)
    for line in lines:
        words = line.strip()
        if words in LEAVES:
            return
        if words:
            carry_out(controller, words, say)


def carry_out(controller: Controller, line: str, say: Callable[[str], None]) -> None:
    """Execute a line, which holds a key with its argument, or several keys without arguments."""
    try:
        for key, words in keys_in(line):
            tell(controller, key, words, say)
    except UserError as error:
        say(str(error))


def keys_in(line: str) -> Iterator[tuple[Key, str]]:
    """Yield a line's keys with their arguments: `P x=1` is one key, and `2 K` is two."""
    while line:
        label, _, rest = line.partition(" ")
        key, rest = key_of_label(label), rest.strip()
        if key is None:
            raise UserError(f"Unknown key {label!r}. F1 lists all keys.")
        is_answer = key.act == "predict" and len(rest) == 1
        if key.asks or key.act in LISTS or is_answer:
            yield key, rest
            return
        yield key, ""
        line = rest


def tell(controller: Controller, key: Key, words: str, say: Callable[[str], None]) -> None:
    """Perform a key's action and print the result."""
    before = controller.session.view()
    if key.act == "help":
        say_keys(say)
    elif key.act in LISTS:
        choosable = LISTS[key.act]
        if not words:
            for row in choosable.rows(controller):
                say(str(row))
            return
        controller.do(choosable.act, words)
    elif key.act == "safety":
        say_invariants(controller, say)
    elif key.act == "show":
        for name in key.words.split():
            say_pane(controller, name, say)
    elif key.act == "run":
        controller.session.advance(RUN_MS)
    elif key.act in ACTS:
        controller.do(key.act, key.words or words)
    else:
        say(f"{key.label} ({key.help}) is not available with --narrate.")
        return
    tell_changes(controller, before, say)
    if key.act in ("why", "compare_reads") and controller.answer is not None:
        say(controller.answer.title)
        for sign, sentence, citation in controller.answer.lines:
            say(f"{sign} {sentence}" + (f" [{citation}]" if citation else ""))


def tell_changes(controller: Controller, before: ClusterView, say: Callable[[str], None]) -> None:
    """Print the sentences for the new steps, the state lines, and the controller's notice."""
    view = controller.session.view()
    is_further = view.step > before.step and view.branch == before.branch
    if is_further:
        for narration in controller.told(before.step + 1, view.step):
            say(cited(narration))
    elif (view.step, view.branch) != (before.step, before.branch):
        say(f"At step {view.step} of branch {view.branch}.")
    if (view.step, view.branch) != (before.step, before.branch):
        tell_state(controller, say)
    if controller.notice:
        say(controller.notice)
    if controller.card is not None:
        tell_card(controller.card, say)


def tell_card(card: Card, say: Callable[[str], None]) -> None:
    """Print a question with its options, or the verdict on the answer."""
    if card.verdict:
        say(f"{card.verdict} {card.score}.")
        return
    say(card.question)
    for letter, option in zip(ascii_uppercase, card.options, strict=False):
        say(f"  {letter} {option}")
    say("To answer, type A and a letter, as in: A b.")


def tell_state(controller: Controller, say: Callable[[str], None]) -> None:
    """Print a line for each member, the proxy and any violations."""
    view = controller.session.view()
    for line in controller.session.state_lines():
        say(line)
    if view.proxy is not None:
        say(proxy_words(view.proxy))
    for violation in view.violated_titles:
        say(f"VIOLATED: {violation}")


def say_keys(say: Callable[[str], None]) -> None:
    """Print the key help."""
    for group, title in GROUPS.items():
        say(f"{title}:")
        for key in KEYS:
            if key.group == group:
                say(f"  {key.label}: {key.help}" + (f" ({key.asks})" if key.asks else ""))


def say_pane(controller: Controller, name: str, say: Callable[[str], None]) -> None:
    """Print a pane's contents line by line, without its borders."""
    from learnetcd_tui.contents import CONTENTS  # a slow import that is rarely needed
    from learnetcd_tui.picture import Picture

    picture = Picture(
        **{one.name: getattr(controller.view_state(), one.name) for one in fields(ViewState)}
    )
    for line in CONTENTS[name].draw(picture, *PANE):
        if words := line.text.translate(FRAMES).strip():
            say(words)


def say_invariants(controller: Controller, say: Callable[[str], None]) -> None:
    """Print whether each invariant holds, with the details of any violation."""
    for one in controller.session.invariants():
        say(f"VIOLATED {one.title}: {one.violation}" if one.violation else f"holds: {one.title}")
