"""What came of a command that did not help, judged by the states before and after it."""

from collections.abc import Sequence

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest
from learnetcd.stepping.simulator.decisions import MeasureDatabase, Submit
from learnetcd.stepping.simulator.language.stage_lines import Goal
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.stage.incidents.goals import holds, why_open
from learnetcd.stepping.stage.incidents.review import ReviewedCommand

EARLY_DISARM = Goal(
    "A database file was still full, so the next writes raised the alarm again.",
    "max(voters.alarms) > 0 and max(voters.database_bytes) >= 0.8 * min(voters.quota_bytes)",
)
EARLY_DEFRAGMENTATION = Goal(
    "The old versions had not been compacted yet, so the database file stayed full.",
    "min(voters.used_bytes) >= 0.8 * max(voters.quota_bytes)",
)


def why_too_early(timeline: Timeline, command: ReviewedCommand) -> str:
    """What happened because a maintenance command ran before the one that it needs, or ""."""
    for decision in timeline.decisions_between(command.step, command.last_step):
        match decision:
            case Submit(request=V3Request(AlarmRequest(action=AlarmAction.DEACTIVATE))):
                outcome = EARLY_DISARM
            case MeasureDatabase():
                outcome = EARLY_DEFRAGMENTATION
            case _:
                continue
        if holds(outcome, timeline.world_at(command.last_step)):
            return outcome.text
    return ""


def describe_setback(timeline: Timeline, command: ReviewedCommand, goals: Sequence[Goal]) -> str:
    """Describe the first goal that held before a command but not after it, or return ""."""
    before = timeline.world_at(command.step)
    after = timeline.world_at(command.last_step)
    for goal in goals:
        if holds(goal, before) and not holds(goal, after):
            problem = why_open(goal, after)
            return f'It broke the goal "{goal.text}". {problem.cause or problem.symptom}'.strip()
    return ""


def describe_obstacle(timeline: Timeline, command: ReviewedCommand, goals: Sequence[Goal]) -> str:
    """Describe what was still wrong after a command, or return ""."""
    after = timeline.world_at(command.last_step)
    for goal in goals:
        if not holds(goal, after):
            problem = why_open(goal, after)
            if sentence := problem.cause or problem.symptom:
                return f"After it: {sentence}"
    return ""
