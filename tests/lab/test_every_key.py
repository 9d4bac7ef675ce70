"""Each key does what the manual's table says, or says that it is unavailable.

This holds in both editions and in both views, and `z` undoes whatever a key has done to the run.
"""

from collections.abc import Callable
from typing import NamedTuple

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.keys import KEYS
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.keyboard_users import Seen, play_in_browser, play_in_terminal
from tests.lab.stage_page import StagePage

NAMES = {
    "arrows": "ArrowRight",
    "Ctrl-P": "Control+p",
    "Esc": "Escape",
    **{label: label.title() for label in ("space", "enter", "home", "end", "tab", "shift+tab")},
}

NOT_IN_TINY = set("SsmurLDVWlfM<>Z$cRQYAEg!J0OFBwxovbh*")
NOT_IN_BROWSER = set("jtq")
BROWSER_SHORTCUTS = {"tab", "shift+tab", "Ctrl-P", "F1"}


class Case(NamedTuple):
    holds: Callable[[Seen, Seen], object]
    """It gets what is seen before the key, and after it."""
    before: tuple[str, ...] = ()
    answer: tuple[str, ...] = ()


def says(words):
    return Case(lambda old, new: new.text.lower().count(words) > old.text.lower().count(words))


def asks(words):
    return Case(lambda old, new: new.asks and words in new.text.lower())


def opens(*tabs):
    return Case(lambda old, new: new.tab in tabs)


def selects(member):
    return Case(lambda old, new: new.selected_member == member)


def requests(words):
    return Case(lambda old, new: words in new.frame.clients[-1].request, answer=("Enter",))


def roles(seen):
    return {member.role for member in seen.frame.members}


def commit_index(seen):
    return max(member.commit_index for member in seen.frame.members)


def timer_gap(seen):
    timers = [member.timer_ms for member in seen.frame.members if member.up]
    return max(timers) - min(timers)


def is_at_mark(seen):
    return seen.view.stops[seen.view.number].label


FORWARD = Case(lambda old, new: new.step > old.step)
SWITCHES_PICTURE = Case(lambda old, new: new.view.picture != old.view.picture)

CASES = {
    **dict.fromkeys((".", "e", "m", "n", "arrows", "enter"), FORWARD),
    "N": Case(lambda old, new: commit_index(new) > commit_index(old)),
    ",": Case(lambda old, new: new.step < old.step),
    "home": Case(lambda old, new: new.step == 0),
    "end": Case(lambda old, new: new.view.at_end and not old.view.at_end, before=("Home",)),
    "[": Case(lambda old, new: new.step < old.step and is_at_mark(new)),
    "]": Case(lambda old, new: new.step > old.step and is_at_mark(new), before=("Home",)),
    "z": Case(lambda old, new: len(new.view.stops) > len(old.view.stops), before=("Home", "K")),
    "y": Case(lambda old, new: "down" in roles(new) - roles(old), before=("K", "z")),
    # `z` takes back the beats of Play together with the action before them.
    "space": Case(FORWARD.holds, before=("X",), answer=("Space",)),
    "+": says("speed: 2x"),
    "-": says("speed: 1x"),
    **{str(member): selects(member) for member in (1, 2, 3)},
    **{str(member): says(f"no member {member}") for member in (4, 5, 6, 7)},
    "Esc": Case(lambda old, new: old.selected_member > new.selected_member, before=("3",)),
    "P": requests("put"),
    "G": requests("get"),
    "K": Case(lambda old, new: roles(new) == {"down", "follower"}),
    "U": Case(lambda old, new: roles(new) == {"follower"}, before=("K",)),
    "T": Case(lambda old, new: "candidate" in roles(new)),
    "C": Case(lambda old, new: (3,) in new.frame.groups, answer=(*"3|12", "Enter")),
    "H": Case(lambda old, new: old.frame.groups and not new.frame.groups, before=("C", "Enter")),
    "X": Case(lambda old, new: len(new.frame.messages) < len(old.frame.messages)),
    "D": Case(lambda old, new: len(new.frame.messages) > len(old.frame.messages)),
    "L": Case(lambda old, new: any(message.held for message in new.frame.messages)),
    "/": Case(lambda old, new: roles(new) == {"down", "follower"}, answer=(*"kill", "Enter")),
    "V": Case(lambda old, new: timer_gap(new) < timer_gap(old), before=("K", "W")),
    "W": Case(lambda old, new: timer_gap(new) > timer_gap(old), before=("K", "V")),
    "<": says("×0.9"),
    ">": says("×1.1"),
    "?": opens("why"),
    "Q": opens("why"),
    "I": opens("more", "tasks"),
    "k": opens("store"),
    "*": opens("code"),
    "d": opens("disk"),
    "b": opens("messages"),
    "h": opens("clients"),
    "i": opens("tasks"),
    "!": opens("safety"),
    "p": opens("diagram"),
    "j": says("leave pane"),
    "t": Case(lambda old, new: new.is_light != old.is_light, before=("3",)),
    "Ctrl-P": asks("actions"),
    "F1": asks("undo"),
    "S": asks("scene"),
    "s": asks("first-leader"),
    "u": asks("until"),
    "l": asks("drop"),
    "f": asks("disk"),
    "M": asks("learner"),
    "Z": asks("pause"),
    "c": asks("v3 request"),
    "R": asks("read from"),
    "E": asks("watch"),
    "g": asks("glossary"),
    "J": asks("log"),
    "0": asks("members"),
    "O": asks("rule"),
    "F": asks("profile"),
    "B": asks("branch"),
    "w": asks("save"),
    "x": asks("export"),
    "o": asks("open"),
    "$": asks("$"),
    "r": says("script"),
    "v": says("already simulated"),
    "Y": Case(lambda old, new: new.view.stops != old.view.stops),
    # These come last, because neither Esc nor `z` reverts them.
    "tab": SWITCHES_PICTURE,
    "shift+tab": SWITCHES_PICTURE,
    "A": says("?"),
    "q": Case(lambda old, new: new.has_quit or "save this run" in new.text.lower()),
}


OFFERS_SWITCH = Case(
    lambda old, new: (
        new._replace(text="") == old._replace(text="")
        and any(words in new.text for words in ("Only the full edition has", "press Shift-"))
    )
)
IN_TINY_TERMINAL = {
    "V": Case(lambda old, new: roles(new) == {"leader", "candidate"}),
    "b": asks("post /raft"),
    "h": asks("put /v2/keys/x"),
    "!": says("no invariant is violated"),
    "0": says("this is the start again"),
    "$": asks("etcdctl at s1"),
    "g": CASES["g"],
    "w": CASES["w"],
    "F": Case(lambda old, new: "F goes to the first" in new.text),
    "Y": Case(lambda old, new: "Y shows a run that an edit breaks" in new.text),
}


def unavailable(label):
    def holds(old, new):
        is_unchanged = new._replace(text="") == old._replace(text="")
        return is_unchanged and f"The key {label} " in new.text and "not available" in new.text

    return Case(holds)


def cases_for(edition, view):
    cases = dict(CASES)
    if edition == "tiny":
        cases |= {label: unavailable(label) for label in NOT_IN_TINY}
        cases["e"] = Case(lambda old, new: new.tab == "code" and new.text != old.text)
        cases["tab"] = Case(lambda old, new: "[Cluster]" in old.text and "[Inside]" in new.text)
        cases["shift+tab"] = Case(
            lambda old, new: "[Inside]" in old.text and "[Cluster]" in new.text
        )
    if view == "terminal":
        if edition == "tiny":
            cases |= dict.fromkeys(NOT_IN_TINY, OFFERS_SWITCH) | IN_TINY_TERMINAL
            del cases["*"]  # it needs a terminal to lend: see `tui/test_terminal.py`
        # There, the diagram is the main picture, and `c` stands for its capital.
        cases["p"] = Case(lambda old, new: new.view.picture == "raft" and not new.asks)
        if edition == "full":
            cases["p"] = cases["p"]._replace(before=("Shift+Tab",))
        return cases | {"c": cases["C"]}
    cases |= {label: unavailable(label) for label in NOT_IN_BROWSER}
    return {label: case for label, case in cases.items() if label not in BROWSER_SHORTCUTS}


def press_every_key(cases, failures):
    """Try each key while a write is on its way to the followers."""
    seen = yield ["Escape"]
    while not commit_index(seen) or seen.frame.messages:
        seen = yield ["ArrowRight"]
    seen = yield ["P", "Enter"]
    while not seen.frame.messages:
        seen = yield ["ArrowRight"]
    start = seen
    for label, case in cases.items():
        if seen.asks or seen.tab or seen.selected_member:
            seen = yield ["Escape", "Escape"]
        for _ in range(3):
            if seen.step != start.step:
                seen = yield ["z"]
        assert (seen.step, roles(seen)) == (start.step, roles(start)), f"before {label}"
        old = (yield case.before) if case.before else seen
        seen = yield [NAMES.get(label, label), *case.answer]
        if not case.holds(old, seen):
            failures[label] = seen.text


@pytest.mark.parametrize("view", ["terminal", "browser"])
@pytest.mark.parametrize("edition", ["full", "tiny"])
def test_every_key_does_what_the_manual_says_or_is_unavailable(edition, view, page):
    assert CASES.keys() == {key.label for key in KEYS}
    failures = {}
    script = press_every_key(cases_for(edition, view), failures)
    if view == "terminal":
        play_in_terminal(script, edition)
    else:
        play_in_browser(script, edition, page)
    assert not failures, "\n".join(f"{label}: {text!r}" for label, text in failures.items())
    assert PAGE_ERRORS == []


@pytest.mark.parametrize(
    ("modifiers", "step"),
    [
        ({"altKey": True}, 0),
        ({"altKey": True, "ctrlKey": True, "modifierAltGraph": True}, 0),
        ({"ctrlKey": True}, 1),
        ({"metaKey": True}, 1),
    ],
)
def test_a_symbol_may_be_typed_with_option_or_altgr(modifiers, step, page):
    user = StagePage(page, Session(new_cluster()))
    user.press("Next")
    user.stage.dispatch_event("keydown", {"key": "[", **modifiers})
    user.wait()
    assert user.bridge.stage.view().number == step
