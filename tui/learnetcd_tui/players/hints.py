"""Hints: the line below the caption that says what the user can do next."""

from collections import Counter

from learnetcd.stepping.code_view.rerun import Rerun
from learnetcd.stepping.session import table_runs
from learnetcd.stepping.session.real.read_only import ReadableSession, ReadOnlySession
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import decisions
from learnetcd.stepping.stage.assembly.passage import FAULTS
from learnetcd.stepping.stage.reasons.faults import STRANDED_LEADER
from learnetcd.view_model.inside import DUE_NOW, NO_SNAPSHOT
from learnetcd.view_model.model import Beat, StageView
from learnetcd.view_model.model.board import Board
from learnetcd.views.controller.box_walk import REPLAY_OVER
from learnetcd_tui.canvas import code_lines
from learnetcd_tui.painters.state import StageState
from learnetcd_tui.players import tour

END_OF_SCENE = "End of the scene. Press Home to replay it, → to continue, or s for another."
AT_TABLE = "Press ? for the answers, ← for the history, or J to edit the table."
LEFT_SCENE = "This run has left the scene's story. Press {}."
REJECTED = "Nothing happened. {} Press ? again to explain the step above."
STAGES_WITH_PANE = "Press → for the next box."
STAGES_WITH_RERUN = "Press → for the next box, or Enter to step into a running trio handler."
TAKE_SNAPSHOT = "To save the store in a snapshot, type /take snapshot. Or ← goes back a box."
STAGES_IN_WHY = "Press ↓ to select a part, and Enter to see its code."
NEEDS_REQUEST = "That picture needs a request. Press Shift-P to write a key."
ETCD_RULES = "For a new run with etcd's rules, press Shift-F and choose etcd-3.5."
MORE_TIME = "To make etcdctl wait longer, add --command-timeout=1h."
PLAY_FIRST = "Press space and retry, or give etcdctl --command-timeout=1h."

COMMAND_WIDTH = 78
"""What fits into the caption of a terminal with 80 columns."""

TOUR_ACTIONS = Counter({decisions.Submit: 2, decisions.Crash: 2, decisions.Restart: 1})
"""The most that the tour asks for, including its last hint."""
FEW_DECISIONS = 100
"""Enough for the first election and its no-op."""
ROUTINE = (
    *(decisions.Deliver, decisions.Dispatch, decisions.FireTimer, decisions.PassTime),
    *(decisions.Sync, decisions.ApplyCommitted, decisions.FinishBackendCommit),
    *(decisions.Drop, decisions.Report, decisions.Expire),
)
"""What also happens without an action of the user."""


class Hints:
    """What the user has been through, as far as the next hint depends on it."""

    def __init__(self, first_tour: tour.Tour) -> None:
        self._tour = first_tour
        self._has_stepped_to_end = False
        self._left_scene_at: int | None = None
        """The beat at which the user was told that the run has left the scene."""

    def begin_beat(self, view: StageView, old: StageView | None) -> None:
        """Notice a step onto the last recorded beat."""
        self._has_stepped_to_end = False
        if old and view.beat.first == old.beat.last + 1:
            self._has_stepped_to_end = view.at_end and not old.at_end and view.stops == old.stops

    def hint(
        self, session: ReadableSession, state: StageState, *, is_guided: bool, offer: str = ""
    ) -> str:
        """What the user could do next; "" if that needs no hint. `offer` is the box walk's."""
        view = state.view
        if not view.has_left_scene:
            self._left_scene_at = None
        elif self._left_scene_at is None:
            self._left_scene_at = view.number
        if self._left_scene_at is not None and view.number <= self._left_scene_at + 1:
            return _left_scene_hint(session)
        if is_guided:
            return offer
        if self._tour.is_on and not session.view().scene and view.title != table_runs.HEADING:
            if STRANDED_LEADER.rule in view.beat.why and not state.is_playing:
                return ETCD_RULES
            is_urgent = offer not in ("", REPLAY_OVER)
            return self._tour.hint(state, offer, ending=tour.FINISHED, is_urgent=is_urgent)
        if offer:
            return offer
        board = view.beat.board
        if board and board.request and not (state.selected or session.view().scene):
            return "" if state.is_playing else _request_hint(view, board)
        if _offers_recovery(state):
            return tour.WATCH_RECOVERY
        if STRANDED_LEADER.rule in view.beat.why:
            return ETCD_RULES
        if state.selected or state.is_racing:
            return ""
        if self._has_stepped_to_end and session.view().scene:
            return END_OF_SCENE
        return _next_action_hint(session, view, is_playing=state.is_playing)


def has_only_tour(session: Session) -> bool:
    """Whether a run has no more actions than the tour asks for."""
    return _count_actions(session) <= TOUR_ACTIONS and len(session.branches()) == 1


def _count_actions(session: Session) -> Counter[type]:
    kinds = map(type, session.history.timeline.decisions())
    return Counter(kind for kind in kinds if kind not in ROUTINE)


def has_only_few_steps(session: Session) -> bool:
    """Whether a few presses of Next would bring a run back."""
    kinds = [type(decision) for decision in session.history.timeline.decisions()]
    is_routine = all(kind in ROUTINE and kind is not decisions.Drop for kind in kinds)
    return is_routine and len(kinds) <= FEW_DECISIONS and len(session.branches()) == 1


def _offers_recovery(state: StageState) -> bool:
    cycle = state.pictures
    if cycle is None or not cycle.offered or state.is_playing:
        return False
    return state.view.picture == cycle.main and state.view.beat.kind in ("restart", "snapshot")


def _request_hint(view: StageView, board: Board) -> str:
    if view.beat.kind == "crash":
        return tour.AFTER_CRASH
    verbs = board.verbs
    if "respond" not in verbs:
        return tour.NEXT_BOX if has_waiting_client(view.beat) or not view.at_end else ""
    if view.beat.kind in FAULTS:
        return ""
    *_, snapshot = (row.holds for row in board.rows if row.holds)
    if DUE_NOW in (snapshot.if_empty, snapshot.remark):
        return tour.NEXT_BOX
    # That command takes the leader's snapshot, which a follower's picture would not show.
    is_leaders_write = "apply" in verbs and "forward" not in verbs
    needs_snapshot = snapshot.if_empty is NO_SNAPSHOT
    return TAKE_SNAPSHOT if is_leaders_write and needs_snapshot and view.at_end else ""


def _left_scene_hint(session: ReadableSession) -> str:
    """How to get back to the scene that a run has left."""
    if session.script():
        return LEFT_SCENE.format("r to restart the scene")
    if len(session.branches()) > 1:
        return LEFT_SCENE.format("B to return to its branch")
    return ""


def _next_action_hint(session: ReadableSession, view: StageView, *, is_playing: bool) -> str:
    if view.beat.caption.startswith(table_runs.QUESTION):
        return AT_TABLE
    if view.title == table_runs.HEADING:
        return ""
    if isinstance(session, ReadOnlySession):
        text, _, command = session.hint.partition("\n")
        return _with_command(text, command) if command else text
    if isinstance(session, Session) and session.is_live:
        return _live_hint(session, view.beat, is_playing=is_playing)
    if view.number == 0:
        if view.at_end and session.script():
            return "Press r to load this scene's script, or → to let the cluster run."
        return "Press → to start, / to search all actions, or s for scenes and lessons."
    return ""


def _live_hint(session: Session, beat: Beat, *, is_playing: bool) -> str:
    frame = beat.after
    if has_waiting_client(beat):
        waiting = session.countdown or "A client is waiting."
        return waiting if is_playing else f"{waiting} Press → to step its request."
    if session.background:
        if not any(member.role == "leader" and member.up for member in frame.members):
            return "Without a leader, all requests wait. Press → to continue."
        if frame.clients:
            return "Press ← to step back through this write, with no time limit."
    elif session.abandoned_request:
        advice = MORE_TIME if is_playing else PLAY_FIRST
        return f"{session.abandoned_request}\n{advice}"
    if session.example_commands and not frame.clients:
        text = f"{session.scene_note}\nIn another terminal:".lstrip()
        return _with_command(text, session.example_commands[0])
    return ""


def _with_command(text: str, command: str) -> str:
    """The command gets lines of its own, so that it can be copied whole."""
    first, *others = code_lines(f"$ {command}", COMMAND_WIDTH)
    return "\n".join([text, first.removeprefix("$ "), *others])


def has_waiting_client(beat: Beat) -> bool:
    """Whether a request has no response at the end of a beat."""
    return any(client.state == "waiting" for client in beat.after.clients)


def describe_rerun(rerun: Rerun) -> str:
    """Offer to step into the tiny edition."""
    part = "HTTP handler" if rerun.function == "handle_key" else "fsync"
    if rerun.is_substitute:
        return "The tiny edition cannot repeat this request, so Enter steps in with a put."
    return f"Press Enter to step through the tiny edition's {part} with your {rerun.verb}."
