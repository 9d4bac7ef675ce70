"""Actions that send client requests to the cluster or ask for explanations."""

import re
from typing import TYPE_CHECKING

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.member.request import ReadKind
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.stores import READ_MODES
from learnetcd.stepping.simulator.setup import V3
from learnetcd.util.search import search
from learnetcd.view_model.target import Target
from learnetcd.views.controller.arguments import (
    V2_READS,
    V3_VERBS,
    as_transaction,
    parse_key_and_read_mode,
    parse_key_value,
)
from learnetcd.views.controller.glossary import ENTRIES, GLOSSARY

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller

FIRST_ENTRY = "A new leader must commit an entry before it serves reads, so it appends a no-op."


def choose_member(controller: Controller, text: str) -> None:
    """Select a member by ID or name.

    Real members have long IDs, so for them a digit selects by display position.
    """
    members = controller.session.view().members
    ids = [member.id for member in members if text in (str(member.id), member.name)]
    has_configured_names = members[0].name != member_name(members[0].id)
    if not ids and has_configured_names:
        ids = [member.id for position, member in enumerate(members, 1) if str(position) == text]
    if not ids:
        names = ", ".join(member.name for member in members)
        raise UserError(f"There is no member {text}. The members are {names}.")
    controller.select(Target("member", member=ids[0]))


def put(controller: Controller, text: str) -> None:
    """Send a put request to the selected member."""
    session = controller.session.full()
    key, value, options = parse_key_value(text)
    controller.last_key = key
    member = member_name(controller.member)
    if not options:
        request_id = session.put(controller.member, key, value, api=session.user_api)
        _remember_request(controller, request_id)
        return
    # The options are v2's. A v3 transaction can express its conditions, but not a TTL, for example.
    is_v3 = session.api_for(key, session.user_api) == V3
    if is_v3 and (transaction := as_transaction(key, value, options)):
        session.act(f"v3 txn {member} {transaction}")
    else:
        session.act(f"v2 put {member} {text}")
        if session.user_api == V3:
            controller.notice = (
                f"{options[0]} is a v2 option, so {key} goes to the v2 store, which etcdctl "
                "does not read."
            )
    _remember_request(controller, session.view().clients[-1].id)


def ask_v3(controller: Controller, text: str) -> None:
    """Send a v3 request to the selected member: `put x=1`, `txn if version(x)=0 then put x=1`."""
    session = controller.session.full()
    verb, _, rest = text.strip().removeprefix("v3 ").partition(" ")
    if verb not in V3_VERBS:
        raise unknown_name_error("v3 request", verb, V3_VERBS)
    if not re.match(r"[Ss]\d+ ", rest):  # otherwise it is already a scene line
        rest = f"{member_name(controller.member)} {rest}"
    session.act(f"v3 {verb} {rest}")
    _remember_request(controller, session.view().clients[-1].id)


def etcdctl(controller: Controller, text: str) -> None:
    """Type a line at the prompt, and show its output as the notice."""
    lines = controller.prompt.run(text)
    controller.notice = "\n".join(line.text for line in lines if line.kind != "command")


def get(controller: Controller, text: str) -> None:
    """Get or watch a key on the selected member."""
    session = controller.session.full()
    key, mode = parse_key_and_read_mode(text, controller.last_key)
    controller.last_key = key
    api = session.api_for(key, session.user_api) if mode in V2_READS else session.user_api
    if not mode:
        mode = "linearizable" if api == V3 else "local"  # as in etcd
    if mode in ("watch", "stream"):
        request_id = session.watch(controller.member, key, stream=mode == "stream", api=api)
    else:
        if api == V3 and READ_MODES[mode] is not ReadKind.LOCAL:
            _prepare_linearizable_read(controller)
        request_id = session.get(controller.member, key, mode, api=api)
    controller.notice = session.other_store_note(request_id) or controller.notice
    _remember_request(controller, request_id)


def _prepare_linearizable_read(controller: Controller) -> None:
    """Have the leader append a no-op if the read would otherwise wait for its first entry."""
    session = controller.session.full()
    alive = [member.id for member in session.view().members if member.alive]
    if controller.member not in alive:
        return
    has_appended = session.append_first_entry()
    if has_appended:
        controller.notice = FIRST_ENTRY


def _remember_request(controller: Controller, request_id: int) -> None:
    """Let `why` explain a request's outcome. The selection stays, and so do the pages."""
    controller.new_request = Target("client", index=request_id)
    look_inside(controller, controller.member)


def look_inside(controller: Controller, member: int) -> None:
    """Turn Inside to the member that has got a request. Another member would not show it."""
    stage = controller.stage
    if stage.chosen_picture == "member" and stage.chosen_member:
        stage.chosen_member = member


def compare_reads(controller: Controller, text: str) -> None:
    """Read a key in each mode, and report the cost of each."""
    controller.last_key = text.strip() or controller.last_key
    session = controller.session.full()
    controller.explanation = session.compare_reads(
        controller.member, controller.last_key, api=session.user_api
    )
    controller.explained_target = None


def why(controller: Controller, text: str) -> None:
    """Explain the request that was just sent, or else the selection."""
    target = controller.new_request or controller.selected
    controller.explain(target or Target("member", member=controller.member))


def watch(controller: Controller, text: str) -> None:
    """Start showing an expression's value, or stop if `text` is empty."""
    if text.strip():
        controller.session.full().evaluate(text)  # raises if the expression is invalid
    controller.expression = text.strip()


def glossary(controller: Controller, text: str) -> None:
    """Look up a term in the glossary."""
    entries = search(text, ENTRIES, lambda entry: entry.meaning)
    if not entries:
        raise unknown_name_error("glossary term", text, GLOSSARY)
    controller.notice = f"{entries[0].name}: {entries[0].meaning}"


ACTIONS = {
    action.__name__: action
    for action in (choose_member, put, get, ask_v3, etcdctl, compare_reads, why, watch, glossary)
}
