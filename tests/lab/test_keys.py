"""The same keys, pressed in the TUI and in a real browser, give the same run."""

from concurrent.futures import ThreadPoolExecutor

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.views.widgets.controls.keyboard import BROWSER_KEYS
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.stage_page import StagePage
from tests.tui.screen_helpers import LARGE, new_app
from tests.tui.terminal_user import use

SCRIPT = """
→ PageDown . e m n N Enter → → P| . L L D X , ← PageUp → → → z y G|x → K → U T →
C| → H 3 K → K U U 1 < > Escape 2 4 5 6 7 Escape V W [ ] Home End u|leader :|quiet E|leader
k d b h ! i i I I ? ? ? R|x Escape Q Escape l| f| Z| M| /|crash_S1 O| w|run.recording A a A v
0|5 → F|etcd-3.5 → J|1_2/1/1 Y → #|1/1 S|cut-leader r → s|one-write → o|run.recording
"""
"""The text after a bar is typed into the key's prompt or list, with `_` for a space."""

NOT_COMPARED = {"c", "p", "g", "x", "B"}
"""The TUI may read the first two as capitals, and has dialogs of its own for the others."""

IN_BROWSER = {"→": "ArrowRight", "←": "ArrowLeft"}
IN_TERMINAL = {"→": "right", "←": "left"}


def keys_of(word):
    key, bar, text = word.partition("|")
    return [key, *text.replace("_", " "), "Enter"] if bar else [key]


def state_of(controller, tab):
    return controller.session.view().step, controller.session.digest(), tab


async def states_in_terminal(user):
    states = []
    for word in SCRIPT.split():
        names = [key.lower() if len(key) > 1 else key for key in keys_of(word)]
        await user.type(*(IN_TERMINAL.get(name, name) for name in names))
        states.append(state_of(user.app.controller, user.app.pane.tab))
    return states


def test_the_same_keys_give_the_same_run_and_open_the_same_tab(page, tmp_path, monkeypatch):
    words = SCRIPT.split()
    assert BROWSER_KEYS.keys() - {keys_of(word)[0] for word in words} == NOT_COMPARED
    monkeypatch.chdir(tmp_path)
    with ThreadPoolExecutor() as thread:  # Playwright has this thread's event loop
        expected = thread.submit(use, new_app(), states_in_terminal, LARGE).result()
    (tmp_path / "run.recording").unlink()
    assert len(set(expected)) > len(words) / 2

    page.emulate_media(reduced_motion="reduce")
    view = StagePage(page, Session(new_cluster()))
    view.stage.focus()
    for number, word in enumerate(words):
        view.type(*(IN_BROWSER.get(key, key) for key in keys_of(word)))
        tab = "".join(view.stage.get_by_role("tab", selected=True).all_text_contents())
        found = state_of(view.bridge.controller, tab.lower())
        assert found == expected[number], " ".join(words[: number + 1])
    assert PAGE_ERRORS == []
