"""The words and the code of the steps that concern a roster, a backup or a restore."""

from collections.abc import Iterable
from typing import NamedTuple

from learnetcd.tiny_stepper.beats.step import Step
from learnetcd.tiny_stepper.captions.clients import describe_request, describe_response
from learnetcd.tiny_stepper.captions.words import (
    Statement,
    Words,
    listed,
    members,
    writes_among,
    writes_text,
)
from learnetcd.tiny_stepper.loading.imports import file_name
from learnetcd.tiny_stepper.simulation.client import Request
from learnetcd.tiny_stepper.simulation.rosters import REMOVED
from learnetcd.view_model.code import Call
from learnetcd.view_model.code.landmarks import Landmark
from learnetcd.view_model.facts.meters import majority
from learnetcd.view_model.model.sentence import Sentence, Suggestion, compose

MEMBERSHIP = "layers/membership.py"
GOSSIP = "layers/gossip.py"
MEMBERS = "layers/members.py"
BACKUP = "layers/backup.py"

CHANGE_RULE = (
    "The old roster commits a change, and each member switches when it learns of that. "
    "Meanwhile, two rosters are in use. They differ by one member, so their majorities overlap."
)
GOSSIP_RULE = (
    "Members show each other their rosters, and both keep the later one. That reaches a member "
    "that the log cannot. Before a change, the replies also show who is up."
)
LEAVING_RULE = (
    "A removed member stays until a second change is committed. That proves to the others, even "
    "after a crash, that they no longer need its vote."
)
OPERATIONS = {
    "member list": ("handle_client", "A member lists its own roster, which may be behind."),
    "member add": ("add", "A member first catches up with the log, and checks that all are up."),
    "member remove": ("remove", "A majority of the remaining members must be up."),
    "cluster-health": ("handle_client", "etcdctl asks each member in turn for a quorum read."),
    "backup": ("backup", "A member first catches up with the log, and then copies its store."),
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
    if step.old.is_up and step.new.has_left:
        caption = compose("{who} has been removed, and its process ends.", who=members(step.name))
        words = Words(caption, LEAVING_RULE, f"{step.name} leaves", "membership")
        return Explanation(words, MEMBERS, Landmark("serve", calls="cancel"))
    if not (step.old.roster and step.old.is_up and step.new.is_up) or step.is_queued:
        return None
    if step.old.roster_changes != step.new.roster_changes:
        return _adoption(step)
    return None


def _operation(step: Step, request: Request) -> Explanation:
    function, rule = OPERATIONS[request.operation]
    if step.cause == "request":
        words = describe_request(step, request)._replace(rule=rule, facts=())
        file = BACKUP if request.operation == "backup" else MEMBERS
        return Explanation(words, file, Landmark(function))
    words = describe_response(request)
    if request.response.state != "unknown":
        words = words._replace(rule="")
    unstarted = [name for name in step.new.roster if step.after[name].is_new]
    if request.operation == "member add" and request.response.state == "ok" and unstarted:
        suggestion = Suggestion(f" Now start {unstarted[-1]}.")
        words = words._replace(caption=Sentence(words.caption, suggestion))
    return Explanation(words)


def _first_start(step: Step) -> Explanation:
    caption = compose("{who} starts with an empty log.", who=members(step.name))
    rule = "A new member gets its name and the roster from the others, and its log from the leader."
    return Explanation(Words(caption, rule, f"{step.name} starts", "restart"))


def _restore(step: Step) -> Explanation:
    restored = [name for name, new in step.after.items() if new.cluster == step.new.cluster]
    template = "{who} {who:get} the backup as a snapshot, on a new disk and in a new cluster."
    rule = (
        "A backup has only the store: no log, no votes and no roster. Whatever was written after "
        "it is gone. The new cluster has a new ID, so that no old member can take part."
    )
    words = Words(compose(template, who=members(*restored)), rule, "restore", "backup")
    return Explanation(words, BACKUP, Landmark("restore"))


def _adoption(step: Step) -> Explanation:
    """A member has begun to count by another roster."""
    old, new = step.old.roster, step.new.roster
    added = [name for name in new if name not in old]
    removed = [name for name in old if name not in new]
    changes = [f"adds {listed(added)}"] if added else []
    changes += [f"removes {listed(removed)}"] if removed else []
    verb = "commit" if step.committed and step.old.role == "leader" else "adopt"
    template = f"{{who}} {{who:{verb}}} the roster that {' and '.join(changes)}."
    rule = CHANGE_RULE
    if not changes:
        template = "{who} {who:learn} that the removal is complete."
        if verb == "commit":
            template = "{who} commits a second change, which completes the removal."
        rule = LEAVING_RULE
    elif step.name in removed:
        ending = "steps down" if step.old.role == "leader" else "no longer votes"
        template += f" It {ending}." if step.new.role == REMOVED else ""
    else:
        template += f" The quorum is now {step.new.quorum or majority(len(new))} of {len(new)}."
    statement = Statement("membership", template, {})
    words = Words(statement.about(step.name), rule, "new roster", "membership", statement)
    if step.installs_snapshot:
        words = words.given("The roster has arrived in a snapshot.")
    if writes := writes_among(step.applied):
        words = words.given(f"{step.name} also applies {writes_text(writes)}.")
    return Explanation(words, MEMBERSHIP, Landmark("adopt", assigns="quorum"))
