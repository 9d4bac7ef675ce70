"""Joining: which beats keep their captions. In a scene, its author decides that.

    beats    timeout  vote  elected  request  append  stored  commit  response  heartbeat  crash
    steps    TIMEOUT | vote  ELECTED | REQUEST | append  stored  COMMIT  response  heartbeat | CRASH

Only a *cause* or an *outcome* keeps its caption. The beats between them join the outcome that they
lead to, or else the step before them.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import takewhile, zip_longest

from learnetcd.stepping.stage.frames.clients import OK
from learnetcd.view_model.labels import Label
from learnetcd.view_model.labels.entries import is_no_op
from learnetcd.view_model.layout.diagram.causes import is_routine
from learnetcd.view_model.layout.diagram.rows import ELECTION_MESSAGES, MIN_WAIT_MS
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.occurrences import Change, Occurrence, Transit
from learnetcd.view_model.model.sentence import ElapsedTime, Sentence, without_suggestion
from learnetcd.views.figures.any_run.passes.repetition import is_dropped
from learnetcd.views.figures.sequence.remarks import new_conditions
from learnetcd.views.figures.sequence.steps import Step, changes_in, sent_in

CAUSES = {"timeout", "request", "crash", "restart", "partition", "heal", "drop", "action"}
"""Kinds of beat."""
OUTCOMES = {
    "elected",
    "stepped-down",
    "violated",
    "installed-snapshot",
    "no-response",
    "refused",
    "dropped-request",
    "stopped",
    "expired",
    "unreachable",
    "reachable",
}
"""Kinds of change."""
FATES = {"committed", "reported-commit", "discarded"}
"""These are outcomes unless they concern only no-ops."""


@dataclass
class _Group:
    """Consecutive beats, and the one whose caption they get."""

    headline: Step
    steps: list[Step]

    def joined(self) -> Step:
        beats = [step.beat for step in self.steps]
        beat = replace(
            self.headline.beat,
            caption=_caption_of(self.headline),
            first=beats[0].first,
            last=beats[-1].last,
            before=beats[0].before,
            after=beats[-1].after,
            occurrences=tuple(item for beat in beats for item in beat.occurrences),
        )
        return self.headline._replace(beat=beat)


def join_beats(steps: Sequence[Step]) -> list[Step]:
    """Join steps of one beat each into fewer ones."""
    steps = list(_without_old_commits(steps))
    groups: list[_Group] = []
    waiting: list[Step] = []
    for step, following in zip_longest(steps, steps[1:]):
        if not step.beat.caption and not step.is_current:
            waiting.append(step)
        elif _stands_alone(step) or _is_cause(step.beat):
            _attach(waiting, groups)
            waiting = []
            groups.append(_Group(step, [step]))
        elif _confirms_commit(step.beat, groups) or _delivers_rejection(step.beat, groups):
            _attach([*waiting, step], groups)
            waiting = []
        elif _has_outcome(step.beat, groups) or _stalls(step.beat, following):
            elapsed_ms = step.beat.after.now_ms - step.beat.before.now_ms
            if elapsed_ms >= MIN_WAIT_MS:  # what came before has not led to it
                _attach(waiting, groups)
                waiting = []
            groups.append(_Group(step, [*waiting, step]))
            waiting = []
        else:
            waiting.append(step)
    _attach(waiting, groups)
    return [group.joined() for group in groups]


def has_request(item: Change | Transit) -> bool:
    """Whether a change of a log, or a message with entries, concerns more than no-ops."""
    entries = item.entries if isinstance(item, Change) else item.content.entries
    return not entries or not all(map(is_housekeeping, entries))  # many entries are not listed


def is_housekeeping(label: str) -> bool:
    """Whether an entry is a no-op, or only publishes something about a member."""
    return is_no_op(label) or Label(label).verb == "publish"


def _without_old_commits(steps: Sequence[Step]) -> Iterator[Step]:
    """A new leader commits some entries again, which the figure need not show twice."""
    members = steps[0].beat.before.members
    committed_at_start = max((member.commit_index for member in members), default=0)
    known: set[tuple[int, str]] = set()

    def newly_committed(item: Occurrence) -> Occurrence:
        if not (isinstance(item, Change) and item.kind == "committed" and item.entries):
            return item
        entries = list(zip(item.indexes, item.entries, strict=False))
        is_old = [index <= committed_at_start or (index, text) in known for index, text in entries]
        known.update(entries)
        first_new = is_old.index(False) if False in is_old else -1
        return item._replace(indexes=item.indexes[first_new:], entries=item.entries[first_new:])

    for step in steps:
        if any(change.kind == "committed" for change in changes_in(step.beat)):
            occurrences = tuple(map(newly_committed, step.beat.occurrences))
            yield step._replace(beat=replace(step.beat, occurrences=occurrences))
        else:
            yield step


def _caption_of(step: Step) -> str:
    """A step's caption, without waits, suggestions, or a count that includes hidden no-ops."""
    match changes_in(step.beat):
        case [Change(kind="started", party=int(member)), *_] if step.beat.kind == "restart":
            own = next(other for other in step.beat.after.members if other.id == member)
            if own.last_index and not _stands_alone(step):
                saved = "snapshot and log" if own.snapshot_index else "log"
                return f"{own.name} restarts with its saved {saved}."
    # A wait has a row of its own.
    parts = without_suggestion(step.beat.caption).parts
    return Sentence(*(part for part in parts if not isinstance(part, ElapsedTime)))


def _stands_alone(step: Step) -> bool:
    """Whether a player shows a step, or an author, a board or a fold has already joined it."""
    changes_board = step.beat.board is not None and not all(map(is_routine, step.beat.occurrences))
    return step.is_current or step.is_written or changes_board or bool(step.fold)


def _is_cause(beat: Beat) -> bool:
    if new_conditions(beat.after, beat.before):  # they are written at the top of their step
        return True
    if beat.kind in ("partition", "heal"):
        return beat.before.links != beat.after.links
    if beat.kind == "request":
        appends = [change for change in changes_in(beat) if change.kind == "appended"]
        has_client = any(isinstance(sent.sender, str) for sent in sent_in(beat))
        return has_client or any(map(has_request, appends))
    return beat.kind in CAUSES


def _attach(steps: list[Step], groups: list[_Group]) -> None:
    """Add beats that have led to no outcome to the step before them, if it can take them."""
    if groups and not groups[-1].headline.is_current:
        groups[-1].steps += steps
    elif steps:
        groups.append(_Group(steps[0], steps))


def _confirms_commit(beat: Beat, groups: Sequence[_Group]) -> bool:
    """Whether a beat only reports the success of a write that has just been committed."""
    follows_commit = bool(groups) and groups[-1].headline.beat.kind == "commit"
    if not follows_commit or beat.kind != "response" or beat.topic == "read":
        return False
    # The tiny edition responds with an HTTP status.
    puts = (client for client in beat.after.clients if Label(client.request).verb == "put")
    written = {f"response-{client.id}" for client in puts if client.state == "ok"}
    responses = (sent for sent in sent_in(beat) if sent.kind == "response")
    return all(sent.content.result is OK or sent.id in written for sent in responses)


def _delivers_rejection(beat: Beat, groups: Sequence[_Group]) -> bool:
    return beat.kind == "retry" and bool(groups) and groups[-1].headline.beat.kind == "mismatch"


def _has_outcome(beat: Beat, groups: Sequence[_Group]) -> bool:
    if any(map(_is_outcome, beat.occurrences)):
        return True
    latest = groups[-1].headline.beat if groups else None
    match beat.kind:
        case "mismatch" | "snapshot-sent":  # further attempts need no caption
            headlines = (group.headline.beat for group in reversed(groups))
            recent = takewhile(lambda headline: not _is_cause(headline), headlines)
            return all((other.kind, other.focus) != (beat.kind, beat.focus) for other in recent)
        case "lost" if any(map(is_dropped, beat.occurrences)):
            return latest is None or latest.kind != "lost"
        case "expire":  # only this caption names the keys, but the followers' would repeat it
            return latest is not None and latest.kind == "commit"
        case _:
            return False


def _is_outcome(item: Occurrence) -> bool:
    match item:
        case Change():
            return item.kind in OUTCOMES or (item.kind in FATES and has_request(item))
        case Transit(phase="lost"):
            return item.content.purpose == "forward"  # nobody sends it again
        case _:
            return isinstance(item, Transit) and item.kind == "response"


def _stalls(beat: Beat, following: Step | None) -> bool:
    """Whether a beat leaves a commit short of a majority, and nothing more comes of it."""
    is_last = following is None or following.beat.kind in {*CAUSES, "heartbeat", "response"}
    if not is_last or beat.kind not in ("ack", "lost"):
        return False
    messages = (item for item in beat.occurrences if isinstance(item, Transit))
    if any(message.kind in ELECTION_MESSAGES for message in messages):  # they hold up no commit
        return False
    meters = (meter for meter in beat.after.meters if meter.kind == "commit")
    return any(not meter.reached for meter in meters)
