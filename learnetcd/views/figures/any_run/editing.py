"""Editing: what an author does for a scene, done for any run.

    beats    timeout  vote  elected  request  append  stored  commit  response  heartbeat  crash
    steps    TIMEOUT | vote  ELECTED | REQUEST | append  stored  COMMIT  response  heartbeat | CRASH

Only a *cause* or an *outcome* keeps its caption, and its number. The beats between them join the
outcome that they lead to, or else the step before them.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import zip_longest

from learnetcd.stepping.labels.entries import is_no_op
from learnetcd.stepping.stage import Beat
from learnetcd.stepping.stage.diagram.causes import is_routine
from learnetcd.stepping.stage.diagram.rows import MIN_WAIT_MS
from learnetcd.stepping.stage.occurrences import Change, Occurrence, Transit
from learnetcd.views.figures.whole_scene.sheet import Step
from learnetcd.views.figures.whole_scene.thinning import changes_in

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


def edit(steps: Sequence[Step]) -> list[Step]:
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
            if _is_yet_another_election(step, groups):
                groups[-1] = _Group(step, [*groups[-1].steps, step])
            else:
                groups.append(_Group(step, [step]))
        elif _confirms_commit(step.beat, groups):
            _attach([*waiting, step], groups)
            waiting = []
        elif any(map(_is_outcome, step.beat.occurrences)) or _stalls(step.beat, following):
            if step.beat.waited_ms >= MIN_WAIT_MS:  # what came before has not led to it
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
    return not entries or not all(map(is_no_op, entries))  # many entries are not listed


def _without_old_commits(steps: Sequence[Step]) -> Iterator[Step]:
    """A new leader commits some entries again, which is no news."""
    members = steps[0].beat.before.members
    committed_at_start = max((member.commit_index for member in members), default=0)
    known: set[tuple[int, str]] = set()

    def news_in(item: Occurrence) -> Occurrence:
        if not (isinstance(item, Change) and item.kind == "committed" and item.entries):
            return item
        entries = list(zip(item.indexes, item.entries, strict=False))
        is_old = [index <= committed_at_start or (index, text) in known for index, text in entries]
        known.update(entries)
        first_new = is_old.index(False) if False in is_old else -1
        return item._replace(indexes=item.indexes[first_new:], entries=item.entries[first_new:])

    for step in steps:
        if any(change.kind == "committed" for change in changes_in(step.beat)):
            occurrences = tuple(map(news_in, step.beat.occurrences))
            yield step._replace(beat=replace(step.beat, occurrences=occurrences))
        else:
            yield step


def _caption_of(step: Step) -> str:
    """A restart's own caption counts entries, whose numbers include the hidden no-ops."""
    match changes_in(step.beat):
        case [Change(kind="started", party=int(member)), *_] if step.beat.kind == "restart":
            has_log = any(one.id == member and one.last_index for one in step.beat.after.members)
            if has_log and not _stands_alone(step):
                return f"{step.beat.after.name(member)} restarts with its saved log."
    return step.beat.caption


def _stands_alone(step: Step) -> bool:
    """An author has already joined a written step's beats, and a board has joined its own."""
    changes_board = step.beat.board is not None and not all(map(is_routine, step.beat.occurrences))
    return step.is_current or step.is_written or changes_board


def _is_cause(beat: Beat) -> bool:
    if beat.kind in ("partition", "heal"):
        return beat.before.links != beat.after.links
    return beat.kind in CAUSES


def _attach(steps: list[Step], groups: list[_Group]) -> None:
    """Add beats that have led to no outcome to the step before them, if it can take them."""
    if groups and not groups[-1].headline.is_current:
        groups[-1].steps += steps
    elif steps:
        groups.append(_Group(steps[0], steps))


def _is_yet_another_election(step: Step, groups: Sequence[_Group]) -> bool:
    """Of a series of timeouts, only the first and the last keep their captions."""
    series = [*(group.headline for group in groups[-2:]), step]
    return sum(one.beat.kind == "timeout" and not _stands_alone(one) for one in series) == 3


def _confirms_commit(beat: Beat, groups: Sequence[_Group]) -> bool:
    """Whether a beat only reports the success of a write that has just been committed."""
    follows_commit = bool(groups) and groups[-1].headline.beat.kind == "commit"
    if not follows_commit or beat.kind != "response" or beat.topic == "read":
        return False
    return all(client.state in ("ok", "waiting") for client in beat.after.clients)


def _is_outcome(item: Occurrence) -> bool:
    match item:
        case Change():
            return item.kind in OUTCOMES or (item.kind in FATES and has_request(item))
        case Transit(phase="lost"):
            return item.content.purpose == "forward"  # nobody sends it again
        case _:
            return isinstance(item, Transit) and item.kind == "response"


def _stalls(beat: Beat, following: Step | None) -> bool:
    """A count that falls short is an outcome too, if nothing more comes of it."""
    is_last = following is None or following.beat.kind in {*CAUSES, "heartbeat", "response"}
    if not is_last or beat.kind not in ("ack", "lost"):
        return False
    return any(meter.kind == "commit" and not meter.reached for meter in beat.after.tally)
