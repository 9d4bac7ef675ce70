"""Groups the steps of attached servers into beats: a headline, and the minor events after it.

m2 appends entry 9 ...     m1 accepts it, m3 accepts it, all save it, m2 gets an acknowledgment
m2 commits entry 9 ...     m1 and m3 learn that, all apply it
"""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache

from learnetcd.stepping.session.real.remote_events import MAX_STEPS, RemoteStep
from learnetcd.stepping.stage.assembly.attached.occurrences import entry_text, key_change_text
from learnetcd.view_model.labels import fit_label

HEADLINES = {
    "Unreachable",
    "Reachable",
    "MembersChanged",
    "Skipped",
    "ElectionStarted",
    "CampaignSeen",
    "BecameLeader",
    "LeaderSteppedDown",
    "LeaderForgot",
    "RequestReceived",
    "RequestForgotten",
    "ProposalHeld",
    "ProposalDropped",
    "LeaderAppended",
}
"""Besides the events that their servers call landmarks."""

ALARM_CHANGES = ("AlarmRaised", "AlarmCleared")
COMMITTED_CHANGES = ("KeyChanged", "Skipped", "MembersChanged", *ALARM_CHANGES)
"""These tell what a committed entry has done."""

MAX_PAUSE_MS = 1_500
"""After a longer pause, any event is a headline."""
MAX_LABEL_WIDTH = 16


@dataclass(slots=True)
class Group:
    """The steps of a beat."""

    headline: RemoteStep
    first: int
    last: int


def group_steps(steps: Sequence[RemoteStep]) -> list[Group]:
    """Group some consecutive steps."""
    previous = steps[0]
    groups = [Group(previous, previous.number, previous.number)]
    told: dict[str, int] = {}
    for step in steps[1:]:
        group = groups[-1]
        number = step.number
        if step.kind == "ClusterChanged":  # its terms and revisions may be lower
            told.clear()
        topic, level = _progress(step)
        is_late = step.narration.at_ms - previous.narration.at_ms > MAX_PAUSE_MS
        is_first_report = level > told.get(topic, 0)
        if is_first_report:
            told[topic] = level
        if is_first_report and not is_late and _replaces(step, group.headline):
            group.headline = step
            group.last = number
        elif is_late or (is_first_report and not _follows_from(step, group.headline)):
            groups.append(Group(step, number, number))
        else:
            group.last = number
        previous = step
    return groups


def _progress(step: RemoteStep) -> tuple[str, int]:
    """A topic and a level. Only the first member to report a higher level makes a headline."""
    kind = step.kind
    if kind == "KeyChanged":
        return step.fields["counter"], step.fields["position"]
    if kind in ("BecameLeader", "LeaderLearned"):
        member = step.member(step.narration.member)
        return "term", member.term if member else 0
    is_major = kind in HEADLINES or step.narration.landmark
    return "step", step.number if is_major else 0


def _replaces(step: RemoteStep, headline: RemoteStep) -> bool:
    """Whether a step reports the same event better."""
    if headline.kind == "BecameCandidate":
        return step.kind == "ElectionStarted"
    return headline.kind == "EntryCommitted" and step.kind in COMMITTED_CHANGES


def _follows_from(step: RemoteStep, headline: RemoteStep) -> bool:
    """Whether a step would only push a more important caption off the screen."""
    if headline.kind == "BecameLeader":  # its no-op
        return step.kind in ("LeaderAppended", "EntryCommitted")
    if headline.kind in ("Reachable", "MembersChanged"):  # a member publishes its address
        return step.kind == "EntryCommitted"
    if headline.kind == "ClusterChanged":  # its other members start
        return step.kind in (headline.kind, "Reachable", "MembersChanged", "EntryCommitted")
    if headline.kind in ALARM_CHANGES:  # every member reports it
        return step.kind in (headline.kind, "EntryCommitted")
    if headline.kind == "Skipped":
        is_other = step.narration.member != headline.narration.member
        return step.kind == "KeyChanged" or (step.kind == "Skipped" and is_other)
    return False


@lru_cache(maxsize=MAX_STEPS // 3)
def timeline_label(step: RemoteStep) -> str:
    """A few words for a headline that is worth going back to; otherwise empty."""
    member = step.member(step.narration.member)
    if member is None:
        return ""
    match step.kind:
        case "Unreachable":
            return f"{member.name} {member.absence}"
        case "Reachable":
            return f"{member.name} responds"
        case "ClusterChanged":
            return "new cluster"
        case "BecameLeader":
            return f"{member.name} leads"
        case "MembersChanged":
            return f"{step.fields['name']} {step.fields['change']}"
        case "AlarmRaised":
            return str(step.fields["alarm"])
        case "AlarmCleared":
            return "disarmed"
        case "KeyChanged":
            return fit_label(key_change_text(step), MAX_LABEL_WIDTH)
        case "EntryCommitted":
            return fit_label(entry_text(step, member.commit_index), MAX_LABEL_WIDTH)
        case _:
            return ""
