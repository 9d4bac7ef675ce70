"""Captions for what a user does to a member's machine: its disk, its clock and its settings."""

from learnetcd.stepping.simulator import decisions
from learnetcd.stepping.simulator.disks import disk_faults
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import Caption, say
from learnetcd.stepping.stage.reasons import disks, elections, faults
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model import common_reasons
from learnetcd.view_model.model.reason import Reason
from learnetcd.view_model.wording import CaptionSubject

DISK_FAULTS = {
    disk_faults.FULL: "{who:'s} disk is full, so its next write will fail.",
    disk_faults.TORN: "{who} will lose power in the middle of its next write.",
    disk_faults.LYING: "{who:'s} disk now reports fsyncs without saving anything.",
    disk_faults.FLIPPED: "A byte in {who:'s} WAL is corrupt.",
}

REASONS: dict[type[decisions.Decision], Reason] = {
    decisions.SlowDisk: disks.SPEED,
    decisions.LoseData: disks.DATA_LOST,
    decisions.SaveBackup: disks.BACKUP,
    decisions.RestoreBackup: disks.BACKUP,
    decisions.ForceNewCluster: disks.FORCED_CLUSTER,
    decisions.CommitBackend: disks.BACKEND_COMMIT,
    decisions.FinishBackendCommit: disks.BACKEND_LOCKS,
    decisions.Skew: faults.SKEW,
    decisions.HoldGate: faults.GATE,
    decisions.OpenGate: faults.GATE,
}
"""For the actions whose sentence in the list of events also serves as their caption."""

NOTE_REASONS = {
    "PreVote is ": elections.PRE_VOTE,
    "A snapshot has replaced ": common_reasons.SNAPSHOT.given(
        "A member checks whether a snapshot is due only after it applies an entry, so this action "
        "lowers the threshold and commits a no-op."
    ),
    "'s applier takes ": disks.APPLY_QUEUE,
    " defragments its database file": disks.FILE_SIZE,
}
"""Some commands appear in a run only as a note, with these words."""


def machine_caption(step: Step, who: CaptionSubject, span: Span) -> Caption | None:
    """The caption of an action on a machine; None for any other."""
    match step.decision:
        case decisions.FailDisk(member=member, fault=disk_faults.SOUND):
            return say("{who:'s} disk works again.", disks.repaired(span.before, member), who=who)
        case decisions.FailDisk(member=member, fault=fault):
            return say(DISK_FAULTS[fault], _fault_reason(span.after, member, fault), who=who)
        case decisions.Note(sentence=sentence):
            for words, reason in NOTE_REASONS.items():
                if words in sentence:
                    return Caption(sentence, reason)
        case decisions.CommitBackend(ms=ms) if ms:
            return Caption(step.sentence, disks.BACKEND_LOCKS)
        case decision if type(decision) in REASONS:
            return Caption(step.sentence, REASONS[type(decision)])
    return None


def _fault_reason(world: World, member: int, fault: str) -> Reason:
    """A failed write is described as safe only while the rules that make it so are on."""
    if world.config(member).rules.broken:
        if fault == disk_faults.TORN:
            return disks.torn_write(world, member)._replace(topic="disk-fault")
        if fault == disk_faults.FULL:
            return disks.failed_write(world, member)._replace(topic="disk-fault")
    return Reason("disk-fault", disk_faults.describe_fault(member, fault))
