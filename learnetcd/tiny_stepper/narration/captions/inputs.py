"""The words for an input of a member's loop: a tick, a message or a command."""

from learnetcd.tiny_stepper.narration.captions.arrivals import (
    COMMIT_RULE,
    MAJORITY_RULE,
    VOTE_RULE,
    describe_arrival,
    with_arrival,
)
from learnetcd.tiny_stepper.narration.captions.changes import clauses, joined, other_changes
from learnetcd.tiny_stepper.narration.captions.statements import (
    COMMITTED_AND_APPLIED,
    recognize,
    unacknowledged,
)
from learnetcd.tiny_stepper.narration.captions.words import (
    Statement,
    Words,
    command_noun,
    first_that_fits,
    is_added,
    is_read,
    kind_of,
    members,
    message_text,
    name_message,
    receivers_of,
    writes_among,
)
from learnetcd.tiny_stepper.narration.step import Effect, Step
from learnetcd.view_model import wording
from learnetcd.view_model.model.sentence import Sentence, compose

REASONS: dict[Effect, str] = {
    "elected": MAJORITY_RULE,
    "timeout": "A member that hears from no leader for an election timeout starts a new term.",
    "deposed": "A leader must step down when it sees a later term.",
    "snapshot": "A snapshot is a copy of the store, which replaces the entries that produced it.",
    "stored": "A copy of an entry counts only once it is on disk, where it survives a crash.",
    "commit": COMMIT_RULE,
    "vote": VOTE_RULE,
    "follow": "Every message carries its sender's term, which is how members learn of new terms.",
    "": "A store may change only by applying committed entries, or the members would disagree.",
}

AWAITS_FSYNC = "{name} writes to its WAL, and then waits for the fsync."
UNSAVED = "It is not on disk until the loop has taken its next input."

READ_REASON = (
    "Only a current leader can commit an entry, so such a read cannot be stale. "
    "The v3 API avoids the entry and its fsync with ReadIndex."
)


def describe_input(step: Step) -> Words:
    """Say what the member has taken from its inbox, and what that has changed."""
    words = _describe_input(step)
    if step.effect == "timeout" and step.name not in step.roster:
        words = words.given(f"{step.name} is not in its own roster, so its vote does not count.")
    is_counted = step.packet is not None and kind_of(step.packet) in ("ballot", "ack")
    if step.new.quorum and (is_counted or step.effect in ("timeout", "elected")):
        quorum = f"Your code's quorum is {step.new.quorum} of {len(step.roster)}."
        assumes_majority = words.rule.startswith((MAJORITY_RULE, COMMIT_RULE))
        rule = "" if assumes_majority else words.rule
        return words._replace(rule=rule, facts=(quorum, *words.facts))
    return words


def _describe_input(step: Step) -> Words:
    name = step.name
    packet = step.packet
    if packet and step.is_queued:
        work = "an fsync" if step.is_syncing else "another input"
        template = wording.ARRIVES + ", but {who} is busy with {work}, and queues it."
        return Words(
            compose(template, message=name_message(packet), who=members(name), work=work),
            "The loop finishes with one input, including its fsync, before it takes the next.",
            topic="waiting",
        )
    if step.cause == "tick" and (words := _simultaneous_timeouts(step)):
        return words
    if not (step.effect or step.applied or step.changed_keys):
        return describe_arrival(step, packet) if packet else _without_effect(step)
    is_rejected = packet and (kind_of(packet) == "vote-request" or receivers_of(step, "reject"))
    if packet and step.effect == "follow" and is_rejected and not step.stays_leader:
        return describe_arrival(step, packet)
    if _appends_read(step):
        return Words(
            f"A v2 quorum read goes through the log, so {name} appends it as "
            f"entry {step.appended[0].index}.",
            READ_REASON,
            topic="quorum-read",
        ).given(_durability(step))
    words = _describe_change(step)
    rule, fact = _reason(step)
    is_unasked = step.cause == "proposal" and not any(step.taken[name])
    return words._replace(rule=rule).given(
        "No client is waiting for this command." if is_unasked else "",
        fact,
        _durability(step),
        message_text(step, packet) if packet and is_added(packet) else "",
    )


def _describe_change(step: Step) -> Words:
    """The words without a reason."""
    label = f"{step.name} leads" if step.effect == "elected" else ""
    statement = recognize(step)
    if statement and (caption := _stated(step, statement)):
        has_more = other_changes(step, told=(*statement.tells, "apply"))
        if statement.template == wording.COMMITTED and _applies_at_once(step):
            statement = statement._replace(template=COMMITTED_AND_APPLIED)
        return Words(caption, "", label, statement.topic, None if has_more else statement)
    return Words(_caption(step, clauses(step) or ["sends nothing"]), label=label)


def _stated(step: Step, statement: Statement) -> str:
    """A statement with its cause and with the member's other changes; "" if that is too long."""
    told = statement.tells if writes_among(step.applied) else (*statement.tells, "apply")
    rest = f" It {joined(others)}." if (others := other_changes(step, told)) else ""
    caption: str = Sentence(statement.about(step.name), rest)
    kind = kind_of(step.packet) if step.packet else ""
    deciding = {
        (wording.ELECTED, "ballot"): wording.DECIDING_VOTE,
        (wording.COMMITTED, "ack"): wording.DECIDING_COPY,
    }.get((statement.template, kind))
    if step.packet and deciding:
        values = {**statement.values, "trigger": name_message(step.packet)}
        counted = statement._replace(template=deciding, values=values)
        caption = first_that_fits(Sentence(counted.about(step.name), rest), caption)
    elif statement.topic != "step-down":  # that names its message
        caption = with_arrival(step, caption)
    return first_that_fits(caption, "")


def _applies_at_once(step: Step) -> bool:
    """Whether the writes that a step commits also reach the store in it."""
    return step.applied == step.committed and bool(writes_among(step.applied))


def _appends_read(step: Step) -> bool:
    """Whether a leader has appended a read, and changed nothing else."""
    if step.effect != "stored" or step.new.role != "leader" or len(step.appended) != 1:
        return False
    return len(clauses(step)) == 1 and is_read(step.appended[0])


def _simultaneous_timeouts(step: Step) -> Words | None:
    states = [own.new for own in step.by_member() if own.effect == "timeout"]
    if len(states) < 2:
        return None
    who = members(*(state.name for state in states))
    term = states[0].term
    if all((one.role, one.term, one.voted_for) == ("candidate", term, one.name) for one in states):
        why = f"{REASONS['timeout']} They may split the vote."
        return Words(compose(wording.TIMEOUTS, who=who, term=term), why)
    why = "Their election timers have run out on the same tick."
    return Words(compose("{who} time out together.", who=who), why)


def _caption(step: Step, changes: list[str]) -> str:
    """The cause and the changes. The picture shows a message too, so it goes if room runs out."""
    who = members(step.name)
    brief = compose("{who} {changes}.", who=who, changes=joined(changes))
    if len(step.taken[step.name]) > 1:
        cause = f"takes {len(step.taken[step.name])} inputs at once"
    elif step.packet:
        return with_arrival(step, brief)
    elif step.gate:
        cause = _proposal(step, step.gate.command)
    elif step.effect == "timeout":
        cause = "times out"
    elif step.effect == "snapshot":
        return brief
    else:
        template = "{who:'s} timer fires, and it {changes}."
        return first_that_fits(compose(template, who=who, changes=joined(changes)), brief)
    return first_that_fits(Sentence(who.name, f" {joined([cause, *changes])}."), brief)


def _proposal(step: Step, command: str) -> str:
    """A copy may put commands into the inbox that are not meant for the log."""
    is_forwarded = any(
        getattr(packet.message.body, "command", "") == command for packet in step.shown
    )
    if step.appended or is_forwarded:
        return f"proposes {command_noun(command)}"
    return f"takes {command_noun(command)} from its inbox"


def _without_effect(step: Step) -> Words:
    """A tick or a command has left the member's role, vote, log and store as they were."""
    is_leader = step.new.role == "leader"
    if step.gate:
        why = "Only a leader may append a command, so a follower forwards it if it knows one."
        if is_leader or any(map(is_added, step.shown)):
            why = "This command has not entered the log."
        return Words(_caption(step, clauses(step) or ["does not append it"]), why)
    why = "A leader sends on every tick, to prevent elections and to replace lost messages."
    if not is_leader or all(map(is_added, step.shown)):
        why = "One of its tasks was waiting for the clock."
    elif (statement := unacknowledged(step)) and (
        caption := first_that_fits(statement.about(step.name), "")
    ):
        return Words(caption, why)
    return Words(_caption(step, clauses(step) or ["writes to its disk"]), why)


def _reason(step: Step) -> tuple[str, str]:
    """The rule behind a change, if its condition holds, and a fact. A copy may have other rules."""
    name = step.name
    has_new_term = step.new.term != step.old.term
    match step.effect:
        case "timeout" if step.packet:
            return "", "A message has made it start an election."
        case "timeout" if not has_new_term:
            return "", f"Its election timer has run out, but {name} stays in term {step.new.term}."
        case "follow" if step.new.leader and not has_new_term:
            return "A member learns who leads its term from the leader's messages.", ""
        case "deposed" | "follow" if not has_new_term:
            return "", f"{name} has seen no later term, so its code has another reason."
        case "stored" if step.discarded:
            rule = "A follower may discard entries only from the first conflict with its leader."
            is_deposed = has_new_term and (step.old.role, step.new.role) == ("leader", "follower")
            return f"{REASONS['deposed']} {rule}" if is_deposed else rule, ""
        case "commit" if step.new.role != "leader":
            rule = "A follower applies an entry once it learns that the leader has committed it."
            return rule, ""
        case "commit" if step.committed[-1].term != step.new.term:
            entry = step.committed[-1]
            return COMMIT_RULE, f"But entry {entry.index} is of the earlier term {entry.term}."
        case "commit" if len(step.committed) > 1:
            return f"{COMMIT_RULE} That also commits all entries before it.", ""
    return REASONS[step.effect], ""


def _durability(step: Step) -> str:
    """How the step's effect relates to the disk."""
    if step.sends_before_saving:
        return f"{step.name} has sent a promise that a power failure could still break."
    if step.is_syncing and step.has_change_to_apply and not step.appended:
        return f"{step.name} syncs its commit index before it applies a change of members."
    if step.is_syncing:  # an overwrite is not about the disk
        return "" if step.discarded else AWAITS_FSYNC.format(name=step.name)
    if step.effect == "snapshot" and step.new.durable.snapshot != step.new.log.snapshot:
        return UNSAVED
    if step.effect == "commit":
        entry = step.committed[-1]
        disks = sum(state.durable.holds(entry) for state in step.after.values())
        size = len(step.roster)
        # A follower may learn of an entry that a smaller roster has committed.
        is_counted_elsewhere = step.new.roster_changes and step.old.role != "leader"
        if 2 * disks <= size and not is_counted_elsewhere:
            return f"But entry {entry.index} is durable on only {disks} of {size} disks."
    if step.is_unsynced and step.effect:
        return f"{step.name}'s WAL has data that no fsync has made durable."
    return ""
