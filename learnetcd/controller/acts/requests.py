"""Actions that send client requests to the cluster or ask for explanations."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from learnetcd.controller.arguments import (
    V2_READS,
    V3_VERBS,
    as_transaction,
    parse_key_and_read_mode,
    parse_key_value,
)
from learnetcd.controller.glossary import ENTRIES, GLOSSARY
from learnetcd.controller.target import Target
from learnetcd.core.member.request import ReadKind
from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError, unknown_name_error
from learnetcd.search import search
from learnetcd.session.stores import READ_MODES
from learnetcd.simulator.setup import V3

if TYPE_CHECKING:
    from learnetcd.controller.controller import Controller

FIRST_ENTRY = "A new leader must commit an entry before it serves reads, so it appends a no-op."


def choose_member(controller: Controller, text: str) -> None:
    """Select a member by ID or name.

    Real members have long IDs, so for them a digit selects by display position.
    """
    members = controller.session.view().members
    ids = [member.id for member in members if text in (str(member.id), member.name)]
    if not ids and members[0].name != member_name(members[0].id):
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
    else:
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
        request_id = session.view().clients[-1].id
    controller.select(Target("client", index=request_id))  # so that `?` explains its outcome


def ask_v3(controller: Controller, text: str) -> None:
    """Send a v3 request to the selected member: `put x=1`, `txn if version(x)=0 then put x=1`."""
    session = controller.session.full()
    verb, _, rest = text.strip().removeprefix("v3 ").partition(" ")
    if verb not in V3_VERBS:
        raise unknown_name_error("v3 request", verb, V3_VERBS)
    if not re.match(r"[Ss]\d+ ", rest):  # otherwise it is already a scene line
        rest = f"{member_name(controller.member)} {rest}"
    session.act(f"v3 {verb} {rest}")
    controller.select(Target("client", index=session.view().clients[-1].id))


def etcdctl(controller: Controller, text: str) -> None:
    """Type a line at the prompt, and show its output as the notice."""
    lines = controller.prompt.run(text)
    controller.notice = "\n".join(line.text for line in lines if line.kind != "command")


def get(controller: Controller, text: str) -> None:
    """Get or watch a key on the selected member."""
    session = controller.session.full()
    member = controller.member
    key, read = parse_key_and_read_mode(text, controller.last_key)
    controller.last_key = key
    api = session.api_for(key, session.user_api) if read in V2_READS else session.user_api
    if read in ("watch", "stream"):
        request_id = session.watch(member, key, stream=read == "stream", api=api)
    else:
        if not read:
            read = "linearizable" if api == V3 else "local"
        is_linearizable = api == V3 and READ_MODES[read] is not ReadKind.LOCAL
        can_read = any(other.id == member and other.alive for other in session.view().members)
        if is_linearizable and can_read and session.append_first_entry():
            controller.notice = FIRST_ENTRY
        request_id = session.get(member, key, read, api=api)
    controller.notice = session.other_store_note(request_id) or controller.notice
    controller.select(Target("client", index=request_id))


def compare_reads(controller: Controller, text: str) -> None:
    """Read a key in each mode, and report the cost of each."""
    controller.last_key = text.strip() or controller.last_key
    session = controller.session.full()
    controller.explanation = session.compare_reads(
        controller.member, controller.last_key, api=session.user_api
    )
    controller.explained_target = None


def why(controller: Controller, text: str) -> None:
    """Explain the selected target."""
    controller.explain(controller.selected or Target("member", member=controller.member))


def watch(controller: Controller, text: str) -> None:
    """Start showing an expression's value, or stop if `text` is empty."""
    if text.strip():
        controller.session.full().evaluate(text)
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
