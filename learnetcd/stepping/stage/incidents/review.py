"""The review of an incident: what happened during each command that the reader typed.

It looks only at states. A `harms:` condition counts if it became true, even for a moment that
clients could notice. A `helps:` condition counts if it was true at the command's end for the first
time. Either may be the late effect of an earlier command, which `debrief` finds out.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Literal
from weakref import WeakKeyDictionary

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, TxnRequest
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest
from learnetcd.stepping.session.build_views.request_outcomes import is_read
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.simulator import load
from learnetcd.stepping.simulator.decisions import (
    Cancel,
    Configure,
    Crash,
    CreateData,
    Decision,
    MeasureDatabase,
    Note,
    ReportLayer,
    Restart,
    Submit,
    TypeLine,
)
from learnetcd.stepping.simulator.decisions.files import FILE_KINDS
from learnetcd.stepping.simulator.incidents import data_loss
from learnetcd.stepping.simulator.incidents.node import EDITS
from learnetcd.stepping.simulator.language.scene_header import Incident
from learnetcd.stepping.simulator.language.stage_lines import Goal
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.incidents.goals import holds
from learnetcd.stepping.stage.steps.step import ACTIONS

SAMPLE_MS = 400
"""A harm counts if it is found in two samples in a row. A handover of leadership is shorter."""
BY_KUBELET = (Crash, Configure, CreateData, Restart)
COMPACTOR = "Compactor"
"""The client of automatic compactions, which are the late effect of a flag."""


@dataclass(frozen=True, slots=True)
class ReviewedCommand:
    """A command that the reader typed, and what came of it."""

    step: int
    last_step: int
    """The step at which its effect is complete."""
    at_ms: int
    duration_ms: int
    typed: str
    """Its lines, including any input and the empty lines after it."""
    is_change: bool
    """Whether it did more than look or wait."""
    is_operation: bool
    """Whether it acted on the cluster itself, unlike a backup or a trial write."""
    harms: tuple[Goal, ...]
    helps: tuple[Goal, ...]
    deletes_data: bool = False
    """Whether it deleted a data directory, of which there may be other copies."""
    warning: str = ""
    """What the reader is told if it destroyed the only copy of the data."""

    @property
    def line(self) -> str:
        """The command as it is shown."""
        return self.typed.strip()

    @property
    def findings(self) -> tuple[Goal, ...]:
        """The harms, and then the helps."""
        return self.harms + self.helps

    @property
    def effect(self) -> Literal["helped", "harmed", "none"]:
        """The command's overall effect. Any harm outweighs its help."""
        if self.harms:
            return "harmed"
        if self.helps:
            return "helped"
        return "none"

    @property
    def sentence(self) -> str:
        """The text of its first finding; empty if the effect is `none`."""
        return self.findings[0].text if self.findings else ""


_observed: WeakKeyDictionary[History, dict[tuple[str, int, int], ReviewedCommand]]
_observed = WeakKeyDictionary()
"""A cache of `_observe`, which replays steps. Keys: (branch, a line's step, the next line's)."""


def review_commands(history: History, incident: Incident) -> list[ReviewedCommand]:
    """The commands that have been typed up to the current step."""
    review: list[ReviewedCommand] = []
    credited = set[Goal]()
    for line in _observe_lines(history, incident):
        helps = tuple(finding for finding in line.helps if finding not in credited)
        credited.update(helps)
        command = replace(line, helps=helps)
        if review and (not command.line or _is_unfinished(history, review[-1])):
            review[-1] = _join(review[-1], command)
        elif command.line:
            review.append(command)
    return review


def find_lasting(
    world: World, decisions: Sequence[Decision], conditions: Sequence[Goal]
) -> tuple[Goal, ...]:
    """Advance a world, and return the conditions that held for a while, or hold at the end."""
    lasting = set[Goal]()
    previous = set[Goal]()
    sampled_ms = world.now
    for decision in decisions:
        world.decide(decision)
        if world.now >= sampled_ms + SAMPLE_MS:
            sample = {goal for goal in conditions if holds(goal, world)}
            lasting |= previous & sample
            previous = sample
            sampled_ms = world.now
    return tuple(goal for goal in conditions if goal in lasting or holds(goal, world))


def _observe_lines(history: History, incident: Incident) -> Iterator[ReviewedCommand]:
    timeline = history.timeline
    known = _observed.setdefault(history, {})
    decisions = timeline.decisions_between(history.setup_steps, timeline.step)
    lines = {
        step: decision.line
        for step, decision in enumerate(decisions, history.setup_steps + 1)
        if isinstance(decision, TypeLine)
    }
    for step, next_step in pairwise([*lines, timeline.step + 1]):
        key = (timeline.branch, step, next_step)
        if key not in known:
            known[key] = _observe(history, incident, lines[step], step, next_step - 1)
        yield known[key]


def _observe(
    history: History, incident: Incident, line: str, step: int, last_step: int
) -> ReviewedCommand:
    """Replay the steps of one typed line, and note the conditions that became true."""
    timeline = history.timeline
    world = timeline.world_at(step)
    at_ms = world.now
    possible_harms = [goal for goal in incident.harms if not holds(goal, world)]
    possible_helps = [goal for goal in incident.helps if not holds(goal, world)]
    decisions = timeline.decisions_between(step, last_step)
    deletes_data = data_loss.deletes_data_directory(world, decisions)
    warning = ""
    if data_loss.may_destroy_data(decisions):
        alert = timeline.world_at(history.setup_steps)
        warning = data_loss.find_data_loss(timeline.world_at(step), decisions, baseline=alert)
    harms = find_lasting(world, decisions, possible_harms)  # this advances `world` to `last_step`
    changes = [decision for decision in decisions if _is_change(decision)]
    if world.node:  # what the kubelet does is the late effect of an edit
        changes = [change for change in changes if not isinstance(change, BY_KUBELET)]
    return ReviewedCommand(
        step=step,
        last_step=last_step,
        at_ms=at_ms,
        duration_ms=world.now - at_ms,
        typed=line,
        is_change=bool(changes),
        is_operation=any(_is_operation(change) for change in changes),
        harms=harms,
        helps=tuple(goal for goal in possible_helps if holds(goal, world)),
        deletes_data=deletes_data,
        warning=warning,
    )


def _is_unfinished(history: History, command: ReviewedCommand) -> bool:
    """Whether the shell waits for the rest of a command, or for its input."""
    from learnetcd.stepping.prompt.follower import shell_through  # lazy: it needs `ctl`
    from learnetcd.stepping.prompt.shell.shell import PS1

    return shell_through(history, command.last_step).ps1_at(command.last_step) != PS1


def _join(first: ReviewedCommand, rest: ReviewedCommand) -> ReviewedCommand:
    return replace(
        first,
        last_step=rest.last_step,
        duration_ms=first.duration_ms + rest.duration_ms,
        typed=f"{first.typed}\n{rest.typed}",
        is_change=first.is_change or rest.is_change,
        is_operation=first.is_operation or rest.is_operation,
        harms=first.harms + rest.harms,
        helps=first.helps + rest.helps,
        deletes_data=first.deletes_data or rest.deletes_data,
        warning=first.warning or rest.warning,
    )


def _is_change(decision: Decision) -> bool:
    """Whether a decision is a change by the reader, rather than a read or background work."""
    match decision:
        case Submit(request=request) if is_read(request):
            return False
        case Submit(request=V3Request(AlarmRequest(action=action))):
            return action != AlarmAction.GET
        case Submit(client=client) if client == COMPACTOR:
            return False
        case Cancel() | Note():
            return False
        case ReportLayer(layer):
            return layer == EDITS
    is_action = type(decision) in (*ACTIONS, *FILE_KINDS, MeasureDatabase)
    return is_action and not load.is_write(decision)


def _is_operation(change: Decision) -> bool:
    match change:
        case Submit(request=V3Request(PutRequest() | TxnRequest())) | ReportLayer():
            return False
    return type(change) not in FILE_KINDS
