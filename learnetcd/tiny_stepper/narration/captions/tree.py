"""The words for what only the tree does. They follow from the states around a step."""

from collections.abc import Collection

from learnetcd.tiny_stepper.drawing.frames.drawing import command_text, is_sync
from learnetcd.tiny_stepper.drawing.frames.tree_labels import CATCH_UP, path_label
from learnetcd.tiny_stepper.narration.captions.words import (
    Words,
    entries_noun,
    first_that_fits,
    members,
    short,
    writes_among,
)
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.world import World
from learnetcd.util.text import count
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.sentence import compose

SYNC_RULE = (
    "No member deletes a key by its own clock. The leader puts its time into the log, as a sync, "
    "and each member that applies it deletes the keys that are overdue by then."
)
TTL_RULE = "The entry holds a deadline, not a duration, so it survives an election or a restart."
DIRECTORY_RULE = "A directory is a node without a value. A write creates the directories above it."
REMOVAL_RULE = "A directory goes with all that it holds, in a single change."
IN_ORDER_RULE = (
    "An in-order key is named after the store's index when its entry is applied, so all members "
    "choose the same name, and later keys sort after earlier ones."
)
CATCH_UP_RULE = (
    "A quorum read and a change of members begin with `catch_up_with_log`. It puts a read of "
    "/ into the log: a member that has applied that has every earlier write."
)
ERROR_RULES = {
    100: "A read, an update, a comparison or a delete needs a key that exists.",
    101: "A write with a condition takes effect only if the key still has that value or index.",
    102: "This path is a directory, which has no value to write or compare. `rmdir` deletes it.",
    104: "A key holds a value, so no path can continue below it. Only a directory holds keys.",
    105: "`mk` and `mkdir` (prevExist=false) only create, so they fail if the path exists.",
    107: "The root directory always exists. No request can write or delete it.",
    108: "Only an empty directory can be deleted, unless the request is recursive (`rm -r`).",
    401: "The store keeps only its latest events. Read the key, and watch from the index after it.",
}
"""The rule that a request has broken, by etcd's error code."""
NOT_A_FILE = 102
SETDIR_RULE = "`setdir` can replace a key, but not a directory. `updatedir` changes one's TTL."


def with_tree(words: Words, step: Step, world: World) -> Words:
    """Replace the words for a step that concerns a directory, an in-order key or a TTL."""
    if step.failures:
        return words
    if step.cause in ("idle", "wait"):
        return _of_wait(words, world)
    if step.cause == "response" and step.request and step.request.response.error_code:
        return _of_error(words, step.request)
    if not step.name or step.new.directories is None:
        return words
    if words.topic == "quorum-read" and _appends_catch_up(step):
        template = "{who} appends a catch-up read, so that the request sees all earlier writes."
        return words._replace(caption=compose(template, who=members(step.name)), rule=CATCH_UP_RULE)
    if step.proposes_sync == step.name and not step.effect:
        template = "By {who:'s} clock, {key} is overdue, so it proposes a sync with the time."
        caption = compose(
            template, key=_name(_first(step.new.deadlines_ms)), who=members(step.name)
        )
        return Words(caption, SYNC_RULE, "key is overdue", "lease")
    request = step.request if step.cause == "response" else None
    if request and request.response.state == "waiting" and not request.v3:
        return _of_further_event(request)
    if step.effect == "commit" and step.new.role == step.old.role == "leader":
        return _of_commit(words, step, world.now_ms)
    return words


def _of_error(words: Words, request: Request) -> Words:
    code = request.response.error_code
    rule = ERROR_RULES.get(code, words.rule)
    if code == NOT_A_FILE and request.typed_verb == "setdir":
        rule = SETDIR_RULE
    elif code in ERROR_RULES and request.is_local:  # its own rule says that it may be stale
        rule = f"{rule} {words.rule}".strip()
    return words._replace(rule=rule)


def _appends_catch_up(step: Step) -> bool:
    return [command_text(entry.command) for entry in step.appended] == [CATCH_UP]


def _of_wait(words: Words, world: World) -> Words:
    for state in world.states.values():
        if state.role == "leader" and state.deadlines_ms:
            key = _first(state.deadlines_ms)
            if (left_ms := state.deadlines_ms[key] - world.now_ms) > 0:
                caption = f"Time passes, and {_name(key)} has {left_ms / 1000:.1f} s left."
                return words._replace(caption=caption)
    return words


def _of_further_event(watch: Request) -> Words:
    template = "{who} notifies the watcher: {event}. It goes on watching."
    caption = compose(template, event=short(watch.response.text), who=members(watch.name))
    rule = (
        "A v2 watch ends with one event, so etcdctl asks again, from the next index. "
        "It prints nothing for a directory."
    )
    return Words(caption, rule, topic="notify")


def _of_commit(words: Words, step: Step, now_ms: int) -> Words:
    writes = writes_among(step.applied)
    if len(writes) != 1:
        return words
    outcome, rule = _outcome(step, writes[0].command, now_ms)
    if not outcome:
        return words
    entry, who = entries_noun(writes, [step.name]), members(step.name)
    caption = compose(
        "{who} commits {entry}, which {outcome}.", entry=entry, outcome=outcome, who=who
    )
    return Words(first_that_fits(caption, words.caption), f"{words.rule} {rule}", topic=words.topic)


def _outcome(step: Step, command: str, now_ms: int) -> tuple[str, str]:
    """What an entry has done to the tree, and the rule. Both are empty for a plain write."""
    old, new = step.old, step.new
    before, after = old.directories or frozenset(), new.directories or frozenset()
    gone = (old.store.keys() | before) - new.store.keys() - after
    if is_sync(command):
        return f"expires {_names(gone)}" if gone else "expires nothing", SYNC_RULE
    if gone & before:
        contents = f", with {count(len(gone) - 1, 'path')} in it" if len(gone) > 1 else ""
        return f"removes a directory{contents}", REMOVAL_RULE
    added = new.store.keys() - old.store.keys()
    if added and Label(command_text(command)).verb == "post":
        return f"becomes number {min(added).rpartition('/')[2].lstrip('0')}", IN_ORDER_RULE
    if timed := {key for key, _ in new.deadlines_ms.items() - old.deadlines_ms.items()}:
        left_ms = max(0, new.deadlines_ms[min(timed)] - now_ms)
        return f"has {left_ms / 1000:.1f} s left", TTL_RULE
    if created := after - before:
        noun = "the directory" if len(created) == 1 else "the directories down to"
        return f"creates {noun} {_name(max(created))}", DIRECTORY_RULE
    return "", ""


def _first(deadlines_ms: dict[str, int]) -> str:
    return min(deadlines_ms, key=deadlines_ms.__getitem__)


def _names(paths: Collection[str]) -> str:
    """`a`, or `a and 2 more paths`. A directory comes before its contents."""
    first = _name(min(paths))
    return f"{first} and {count(len(paths) - 1, 'more path')}" if len(paths) > 1 else first


def _name(path: str) -> str:
    return short(path_label(path))
