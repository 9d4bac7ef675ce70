"""The words and the code of the steps that concern a roster, a backup or a restore."""

from collections.abc import Iterable
from typing import NamedTuple

from learnetcd.tiny.raft import CHANGE
from learnetcd.tiny_stepper.drawing.frames.drawing import UPDATE, command_text
from learnetcd.tiny_stepper.narration.captions.clients import describe_request, describe_response
from learnetcd.tiny_stepper.narration.captions.steps import with_earlier_arrival, with_lost_sends
from learnetcd.tiny_stepper.narration.captions.words import (
    Statement,
    Words,
    arrival_template,
    command_noun,
    listed,
    members,
    name_message,
    writes_among,
    writes_text,
)
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.state import newest_roster
from learnetcd.view_model.code import Call
from learnetcd.view_model.code.landmarks import Landmark
from learnetcd.view_model.facts.meters import majority
from learnetcd.view_model.model.sentence import Sentence, Suggestion, Value, compose

MEMBERS = "cluster/members.py"
BACKUP = "cluster/backup.py"
TRANSPORT = "cluster/transport.py"

CHANGE_RULE = (
    "The old roster commits a change, and each member switches when it applies that. "
    "Meanwhile, two rosters are in use. They differ by one member, so their majorities overlap."
)
ONE_CHANGE_RULE = (
    "A leader appends a change only once the previous one is committed. Rosters that differ by "
    "two members could elect two leaders. Nobody tells the client, whose request times out."
)
PING_RULE = "A member first checks who is up, because a change that loses the quorum is final."
REMOVED_RULE = (
    "A removed member may have missed its removal, so its peers answer any message with the news. "
    "It stops only on their word, which shows that they no longer need its vote."
)
BACKUP_RULE = (
    "A member waits up to a second to catch up, and then copies its store. Without a quorum, "
    "the copy may lack the latest writes."
)
RESTORE_RULE = (
    "A backup has no log and no votes, and whatever was written after it is gone. The new "
    "cluster has a new ID, so that no old member can take part."
)
OPERATIONS = {
    "member list": (
        "handle",
        "A member lists its own roster. In v3, it may first catch up.",
    ),
    "member add": ("add", "A member first catches up with the log, and checks that all are up."),
    "member remove": ("remove", "A majority of the remaining members must be up."),
    "member update": ("update", "A member keeps its ID and its disk, so the quorum is the same."),
    "endpoint status": ("", "etcdctl asks each endpoint for its own view, which may be behind."),
    "lease list": ("", "A member lists the leases in its own store, which may be behind."),
    "snapshot save": ("take", BACKUP_RULE),
    "cluster-health": ("handle", "etcdctl asks each member in turn for a quorum read."),
    "backup": ("take", BACKUP_RULE),
}
"""The function that begins each operation, and its rule."""


class Explanation(NamedTuple):
    """What a step's beat says, and the line that it shows."""

    words: Words
    file: str = ""
    landmark: Landmark | None = None

    def find(self, calls: Iterable[Call]) -> tuple[Call, int] | None:
        """The last call that has run the landmark, and its line."""
        for call in reversed(list(calls)):
            is_in_file = file_name(call.path) == self.file
            if is_in_file and self.landmark and (line := self.landmark.line_in(call)):
                return call, line
        return None


def explain(step: Step) -> Explanation | None:
    """Explain a step, unless the core's words are enough."""
    if step.failures or not step.name:
        return None
    if step.cause == "backup":
        return _restore(step)
    if step.request and step.request.operation and step.cause in ("request", "response"):
        return _operation(step, step.request)
    if step.old.is_new and step.new.is_up:
        return _first_start(step)
    if step.cause == "restart" and step.new.cluster and step.new.roster and not step.new.term:
        return _start_from_backup(step)
    if step.cause == "crash" and (earlier := _earlier_roster(step)):
        return earlier
    if step.old.is_up and step.new.has_left:
        caption = compose("{who} has been removed, and its process ends.", who=members(step.name))
        words = Words(caption, REMOVED_RULE, f"{step.name} leaves", "membership")
        return Explanation(words, "etcd.py", Landmark("run", calls="cancel"))
    is_whole = any(state.roster for state in step.after.values())  # a new member has none yet
    if not (is_whole and step.old.is_up and step.new.is_up) or step.is_queued:
        return None
    if step.old.roster != step.new.roster:
        return _adoption(step)
    return _refused_change(step) or _outside_raft(step)


def _operation(step: Step, request: Request) -> Explanation:
    function, rule = OPERATIONS.get(request.operation, ("", "The member responds by itself."))
    if step.cause == "request":
        words = describe_request(step, request)._replace(rule=rule, facts=())
        file = BACKUP if function == "take" else MEMBERS
        return Explanation(words, file, Landmark(function) if function else None)
    words = describe_response(request)
    if request.response.state != "unknown":
        words = words._replace(rule=rule if request.operation in OPERATIONS else "")
    unstarted = [name for name in step.new.roster if step.after[name].is_new]
    if request.operation == "member add" and request.response.state == "ok" and unstarted:
        suggestion = Suggestion(f" Now start {unstarted[-1]}.")
        words = words._replace(caption=Sentence(words.caption, suggestion))
    return Explanation(words)


def _first_start(step: Step) -> Explanation:
    caption = compose("{who} starts with an empty log.", who=members(step.name))
    rule = "A new member asks the others for its ID. The roster comes with the leader's log."
    return Explanation(Words(caption, rule, f"{step.name} starts", "restart"))


def _restore(step: Step) -> Explanation:
    restored = [name for name, new in step.after.items() if new.cluster == step.new.cluster]
    template = "{who} {who:get} the backup as a snapshot, on a new disk and in a new cluster."
    words = Words(compose(template, who=members(*restored)), RESTORE_RULE, "restore", "backup")
    return Explanation(words, "cluster/bootstrap.py", Landmark("found"))


def _start_from_backup(step: Step) -> Explanation:
    caption = compose("{who} starts from the backup.", who=members(step.name))
    return Explanation(Words(caption, RESTORE_RULE, f"{step.name} starts", "restart"))


def _earlier_roster(step: Step) -> Explanation | None:
    """A member has crashed, and no running one has applied its latest change."""
    roster = newest_roster(step.after)
    is_anyone_up = any(state.is_up and state.roster for state in step.after.values())
    if roster == newest_roster(step.before) or step.risk or not is_anyone_up:
        return None
    template = "{who} crashes. No running member has applied its change, so the quorum is {quorum}."
    quorum = f"{majority(len(roster))} of {len(roster)}"
    caption = compose(template, who=members(step.name), quorum=quorum)
    return Explanation(Words(caption, CHANGE_RULE, f"{step.name} crashes"))


def _adoption(step: Step) -> Explanation:
    """A member has begun to count by another roster."""
    old, new = step.old.roster, step.new.roster
    added = [name for name in new if name not in old]
    removed = [name for name in old if name not in new]
    changes = [f"adds {listed(added)}"] if added else []
    changes += [f"removes {listed(removed)}"] if removed else []
    template = f"{{who}} {{who:adopt}} the roster that {' and '.join(changes)}."
    if not old:
        template = f"{{who}} {{who:learn}} the roster from the snapshot: {listed(new)}."
    elif step.name in removed:
        template += " It steps down." if step.old.role == "leader" != step.new.role else ""
    elif step.name in new:
        template += f" The quorum is now {step.new.quorum or majority(len(new))} of {len(new)}."
    statement = Statement("membership", template, {})
    words = Words(statement.about(step.name), CHANGE_RULE, "new roster", "membership", statement)
    if step.restores_store:
        words = words.given("The roster has arrived in a snapshot." if old else "")
    elif step.cause == "fsync":
        words = words.given(
            f"{step.name} has first synced its commit index, so no crash can undo this."
        )
    if writes := writes_among(step.applied):
        words = words.given(f"{step.name} also applies {writes_text(writes)}.")
    return Explanation(words, "raft.py", Landmark("set_voters", assigns="quorum"))


def _refused_change(step: Step) -> Explanation | None:
    """A leader has not appended a change, or a member has applied one that its roster refuses."""
    who = members(step.name)
    applied = [entry for entry in step.applied if entry.command.startswith(CHANGE)]
    if len(applied) == 1 and command_text(applied[0].command) == UPDATE:
        return None  # it changes a URL, which no state shows
    if len(applied) == 1 and not writes_among(step.applied):  # two might cancel out
        template = "{who} {who:apply} {entry}, but the roster refuses it, and stays as it is."
        statement = Statement("membership", template, {}, entries=applied)
        rule = "A change is checked when it is applied, so all members reach the same verdict."
        words = Words(statement.about(step.name), rule, "", "membership", statement)
        return Explanation(words, "cluster/roster.py", Landmark(calls="RefusedError"))
    command = step.gate.command if step.gate else ""
    if step.packet and step.received and step.packet.message.term == step.old.term:
        command = vars(step.packet.message.body).get("command", "")
    uncommitted = (entry for entry in step.old.log.entries if entry.index > step.old.commit_index)
    pending = [entry.index for entry in uncommitted if entry.command.startswith(CHANGE)]
    if command.startswith(CHANGE) and step.new.role == "leader" and pending and not step.appended:
        template = "{who} drops {change}, because the change in entry {index} is not committed yet."
        caption = compose(template, who=who, change=command_noun(command), index=pending[0])
        words = Words(caption, ONE_CHANGE_RULE, topic="membership")
        landmark = Landmark("propose", calls="changes_after")
        return Explanation(with_earlier_arrival(words, step), "raft.py", landmark)
    return None


def _outside_raft(step: Step) -> Explanation | None:
    """A member has taken a message that its Raft never sees."""
    packet = step.packet
    if packet is None or step.cause != "message" or step.effect:
        return None
    sender, kind = packet.message.sender, type(packet.message.body).__name__
    replies = [type(one.message.body).__name__ for one in step.shown]
    file, landmark = TRANSPORT, Landmark("admits", calls="send")
    if step.after[sender].cluster != step.new.cluster and not replies:
        template = "{who} refuses {message}, which is from another cluster."
        rule = "After a restore, two logs can have the same indexes and terms, but other entries."
        landmark = Landmark("admits", calls="trace")
    elif replies == ["Removed"]:
        template = "{who} ignores {message}, and replies that {sender} has been removed."
        rule = REMOVED_RULE
    elif kind == "Removed":
        template = "{sender} tells {who} that {who} has been removed."
        rule, landmark = REMOVED_RULE, Landmark("admits", calls="set")
    elif replies == ["Pong"]:
        template, rule = arrival_template(step) + ", and {who} replies that it is up.", PING_RULE
        file, landmark = "etcd.py", Landmark("receive", calls="Pong")
    elif kind == "Pong":
        template, rule = arrival_template(step) + ", which shows that {sender} is up.", PING_RULE
        file, landmark = "cluster/peers.py", Landmark("receive")
    else:
        return None
    values: dict[str, Value] = {"message": name_message(packet), "sender": members(sender)}
    words = Words(compose(template, who=members(step.name), **values), rule)
    return Explanation(with_lost_sends(with_earlier_arrival(words, step), step), file, landmark)
