"""Which keys the footer offers for a film or the tiny edition."""

from typing import TYPE_CHECKING

from learnetcd.view_model.pictures import DATA, TITLES
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd_tui.painters import keys
from learnetcd_tui.painters.state import KeyHint, StageState

if TYPE_CHECKING:
    from learnetcd_tui.app.run_application import RunApplication

END = KeyHint("end", "End", "the end")
NEXT_CALL = KeyHint("e", "e", "next call")
CODE = NEXT_CALL._replace(text="code")


def run_footer_keys(app: RunApplication, state: StageState) -> tuple[KeyHint, ...]:
    """The keys that would not be refused."""
    hints = _run_keys(app, state)
    return tuple(hint for hint in hints if not app.controller.obstacle(KEYS_BY_NAME[hint.name]))


def _run_keys(app: RunApplication, state: StageState) -> tuple[KeyHint, ...]:
    controller = app.controller
    moves = [keys.NEXT, keys.BACK]
    pane = keys.pane_keys(app.pane.tab, app.pane.next_explanation, has_focus=app.pane.has_focus)
    if controller.is_film:
        return *moves, *pane, END, keys.PAUSE if state.is_playing else keys.PLAY, keys.QUIT
    if state.selected:
        return selection_footer(state, keys.move_keys(state, *moves), pane)
    is_data = state.view.picture == DATA
    if not is_data or app.pane.tab == "code":
        moves.append(NEXT_CALL)
    elif app.pane.next_explanation != "code":  # otherwise `?` has that label
        moves.append(CODE)
    moves = keys.move_keys(state, *moves)
    if state.pictures and state.is_away:
        following = state.pictures.neighbor(state.view.picture, +1)
        moves.append(KeyHint("tab", "tab", TITLES[following]))
    cluster = keys.cluster_keys(state, controller.target_of, has_prompt=is_data)
    if app.pane.tab or state.shows_map:
        return *moves, *pane, *cluster, *keys.KEPT_KEYS
    if state.selected_member:
        cluster.insert(3, keys.DESELECT)
    if cluster[0] == keys.ONE_MESSAGE:  # beside `e`, it would crowd out the faults
        cluster.insert(2, cluster.pop(0))
    first = 1 if is_data else 2  # Data is about requests, so `?` matters more there than a fault
    return *moves, *cluster[:first], *pane, *cluster[first:], *keys.KEPT_KEYS


def selection_footer(
    state: StageState, moves: list[KeyHint], pane: list[KeyHint]
) -> tuple[KeyHint, ...]:
    """The keys while a row or a message is selected."""
    pane = [key for key in pane if key != keys.CLOSE]
    actions = keys.selection_keys(state)
    return *actions[:3], *pane[:1], keys.DESELECT, *moves, *actions[3:], keys.MENU
