"""Film a run in which a student's store differs from etcd's, on the grid of keys by revisions.

Each step is one beat, with the lines of the student's method that ran. The last beat shows etcd's
store after the same steps. The store is called directly, so this also runs in a browser.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import replace
from types import CodeType

from learnetcd.checks.raft_lab.film import MISTAKE
from learnetcd.tiny.raft import Log
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.comparison import Difference
from learnetcd.tiny_judge.contents import Contents, StepPair, find_origin, step_pairs
from learnetcd.tiny_judge.recording import POLL, SLOW_WATCHER
from learnetcd.tiny_judge.replay import Replay, Step
from learnetcd.tiny_judge.symptoms import symptom_of, version_name
from learnetcd.tiny_judge.wording import describe, describe_both, describe_outcome
from learnetcd.tiny_stepper.drawing.frames.drawing import Animation
from learnetcd.tiny_stepper.drawing.frames.v3_board import draw_store
from learnetcd.tiny_stepper.drawing.frames.v3_clients import Cursor, Exchange
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace, Lease, version_of
from learnetcd.view_model.code import Call, CodeView, record, view_of
from learnetcd.view_model.code.view import NO_CODE
from learnetcd.view_model.focus.boards import with_boards
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import Board
from learnetcd_lessons.grading.methods.store_marks import versions_in, with_marks, with_summary

TITLE = "Your store differs from etcd's"
DETAILS = re.compile(r" \(created \d+, version \d+\)")
"""The numbers of a key that a report omits, unless they are the only difference."""
NOT_CALLED = replace(NO_CODE, summary="The code under test does not run in this step.")


def film(
    difference: Difference, explanation: str, is_own: Callable[[str], bool], blamed: str = ""
) -> list[Beat]:
    """Play a failing run. Its steps show calls of the student's own methods, by their names."""
    yours, etcds = _Picture("Your"), _Picture("etcd's")
    # A beat needs a frame even below a board, but a bare store has no members.
    animation = Animation(["etcd"])
    frame = animation.frame([animation.member("etcd", "leader", 1, "", Log(), 0)])
    beats: list[Beat] = []

    def add(caption: str, board: Board, code: CodeView, label: str = "") -> None:
        why = explanation if label else ""
        animation.add("response", caption, frame, why=why, label=label, focus="")
        beat = replace(animation.beats[-1], code=code)
        beats.append(with_boards(beat, beats[-1].board or board if beats else board, board))

    def is_shown(code: CodeType) -> bool:
        is_given = code.co_filename.endswith("api.py") or code.co_qualname.startswith("Stream.")
        return is_own(code.co_name) and not is_given

    add("The store is empty, at revision 1.", yours.draw(), NOT_CALLED)
    pairs = list(step_pairs(difference))
    mistake = _first_mistake(pairs)
    outcomes = difference.expected.outcome, difference.found.outcome
    symptom = symptom_of(*outcomes)
    expected, found = map(versions_in, outcomes)
    replay = Replay("", difference.code)
    for pair in pairs:
        with record(difference.code.texts, only=is_shown) as calls:
            replay.take(pair.found.record)
        call = _choose(calls, pair.found, blamed if pair is mistake else "")
        code = view_of(call, "").without_decisive_line() if call else NOT_CALLED
        if call and pair is mistake and (text := _wrong_assignment(pair, call)):
            code = view_of(call, "", text)
        yours.take(pair.found, pair.theirs)
        etcds.take(pair.expected, pair.ours)
        caption = _last_caption(difference) if pair is pairs[-1] else _caption(pair, mistake)
        board = yours.draw()
        if pair is pairs[-1]:
            board = with_summary(with_marks(board, found, expected, "bad"), symptom.found, "bad")
        elif pair is mistake and pair.theirs:
            board = with_marks(board, pair.theirs.history, pair.ours.history, "bad")
        add(caption, board, code, MISTAKE if pair is mistake else "")
    board = with_summary(
        with_marks(etcds.draw(), expected, found, "good"), symptom.expected, "good"
    )
    add("For comparison, this is etcd's store after the same steps.", board, NOT_CALLED)
    return beats


def _first_mistake(pairs: list[StepPair]) -> StepPair:
    """The first step that leaves the store or its watcher in another state than etcd's."""
    origin = find_origin(pairs)
    moved = (p for p in pairs[:origin] if p.theirs and p.ours.positions != p.theirs.positions)
    return next(moved, pairs[origin])


def _choose(calls: list[Call], step: Step, blamed: str) -> Call | None:
    """The last call of the method that has raised, or is blamed, or has the request's name."""
    raised = re.findall(r", in (\w+): ", step.outcome.crash)
    for name in *raised, blamed, type(step.record.message).__name__.lower():
        if named := [call for call in calls if call.function == name]:
            return named[-1]
    return calls[0] if calls else None


def _wrong_assignment(pair: StepPair, call: Call) -> str:
    """The text of the line that has left a wrong number in the store or its watcher, if any."""
    if not pair.theirs:
        return ""
    is_wrong = {
        "compact_revision": pair.theirs.compact_revision != pair.ours.compact_revision,
        "revision": pair.theirs.revision != pair.ours.revision,
        "next_revision": pair.theirs.positions != pair.ours.positions,
    }
    names = (name for name in is_wrong if is_wrong[name])
    texts = (f"self.{name} {operator} " for name in names for operator in ("=", "+="))
    return next(filter(call.has_run, texts), "")


def _last_caption(difference: Difference) -> str:
    request = f"“{describe(difference.found.record.message)}”"
    etcds, yours = describe_both(difference)
    if difference.found.outcome.crash:
        return f"{request} gets no response from your store: {yours}."
    if _brief(yours) != _brief(etcds):
        yours, etcds = _brief(yours), _brief(etcds)
    return f"{request}: your store responds “{yours}”, but etcd responds “{etcds}”."


def _caption(pair: StepPair, mistake: StepPair) -> str:
    message = pair.found.record.message
    if pair is mistake and pair.theirs:
        leftover = next(_leftovers(pair.ours, pair.theirs))
        return f"“{describe(message)}” gets the right response, but {leftover}."
    response = _brief(describe_outcome(message, pair.found.outcome))
    return f"“{describe(message)}”: your store responds “{response}”, as etcd does."


def _brief(response: str) -> str:
    return DETAILS.sub("", response).replace("  ", ", ")


def _leftovers(ours: Contents, theirs: Contents) -> Iterator[str]:
    """Describe how a step has left the two stores different."""
    right, kept = (describe([version_name(kv) for kv in one.history]) for one in (ours, theirs))
    if kept != right:
        yield f"your history is now {kept}, and etcd's is {right}"
    for wanted, found in zip(ours.history, theirs.history, strict=False):
        if wanted != found:
            yield f"you store {describe(found)}, and etcd stores {describe(wanted)}"
    for name in "revision", "compact_revision":
        if getattr(theirs, name) != getattr(ours, name):
            yield f"your {name} is now {getattr(theirs, name)}, and etcd's is {getattr(ours, name)}"
    if ours.leases != theirs.leases:
        yield f"your leases are now {sorted(theirs.leases)}, and etcd's are {sorted(ours.leases)}"
    position, right_position = (one.positions.get(SLOW_WATCHER) for one in (theirs, ours))
    yield f"your next_revision is now {position}, and etcd's is {right_position}"


class _Picture:
    """One store, with its client's latest request and its watcher."""

    def __init__(self, owner: str) -> None:
        self.owner = owner
        self.store = Keyspace(1, 0, (), {})
        self.uncompacted: Keyspace | None = None
        self.exchanges: list[Exchange] = []
        self.cursors: list[Cursor] = []

    def take(self, step: Step, contents: Contents | None) -> None:
        """Note a step, and the store after it. If that cannot be read, the last one stays."""
        message, outcome = step.record.message, step.outcome
        problem = outcome.crash or outcome.error
        if isinstance(message, api.Compact):
            self.uncompacted = self.store
        if isinstance(message, api.Watch):
            start = message.start_revision or self.store.revision + 1
            self.cursors = [
                Cursor("watcher", message.keys, start - 1, start=message.start_revision)
            ]
        if contents:
            history = tuple(map(version_of, contents.history))
            leases = {id_: Lease(ttl_s) for id_, ttl_s in contents.leases.items()}
            self.store = Keyspace(contents.revision, contents.compact_revision, history, leases)
        self.exchanges = []
        if isinstance(message, api.Request):
            self.exchanges = [Exchange("client", message, outcome.response, problem)]
        elif self.cursors and (message == POLL or isinstance(message, api.Watch)):
            sent = tuple(version_of(event.kv) for event in outcome.events.get(SLOW_WATCHER, ()))
            latest = sent[-1] if sent else None
            problem = problem.removeprefix("mvcc: required ")
            cursor = self.cursors[0]._replace(latest=latest, with_latest=sent[:-1], problem=problem)
            if contents and SLOW_WATCHER in contents.positions:
                cursor = cursor._replace(revision=contents.positions[SLOW_WATCHER] - 1)
            self.cursors = [cursor]

    def draw(self) -> Board:
        """The grid."""
        return draw_store(
            self.store, self.exchanges, self.cursors, uncompacted=self.uncompacted, owner=self.owner
        )
