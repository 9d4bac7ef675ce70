"""Actions that send client requests to the cluster or ask for explanations."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError, unknown_name
from learnetcd.search import search
from learnetcd.session.controller.glossary import ENTRIES, GLOSSARY
from learnetcd.session.controller.target import Target
from learnetcd.session.controller.view_state import WhyAnswer
from learnetcd.session.controller.words import V3_VERBS, key_and_read, key_and_value

if TYPE_CHECKING:
    from learnetcd.session.controller.controller import Controller


def choose_member(controller: Controller, words: str) -> None:
    """Select a member by ID or name.

    Real members have long IDs, so for them a digit selects by display position.
    """
    members = controller.session.view().members
    found = [member.id for member in members if words in (str(member.id), member.name)]
    if not found and members[0].name != member_name(members[0].id):
        found = [member.id for place, member in enumerate(members, 1) if str(place) == words]
    if not found:
        names = ", ".join(member.name for member in members)
        raise UserError(f"There is no member {words}. The members are {names}.")
    controller.choose(Target("member", member=found[0]))


def put(controller: Controller, words: str) -> None:
    """Send a put request to the selected member."""
    session = controller.session.full()
    controller.last_key, value, options = key_and_value(words)
    if options:
        session.act(f"put {member_name(controller.member)} {words}")
        number = session.view().clients[-1].id
    else:
        number = session.put(controller.member, controller.last_key, value)
    controller.choose(Target("client", index=number))  # so that `?` explains its outcome


def ask_v3(controller: Controller, words: str) -> None:
    """Send a v3 request to the selected member: `put x=1`, `txn if version(x)=0 then put x=1`."""
    session = controller.session.full()
    verb, _, rest = words.strip().removeprefix("v3 ").partition(" ")
    if verb not in V3_VERBS:
        raise unknown_name("v3 request", verb, V3_VERBS)
    if not re.match(r"[Ss]\d+ ", rest):  # otherwise it is already a scene line
        rest = f"{member_name(controller.member)} {rest}"
    session.act(f"v3 {verb} {rest}")
    controller.choose(Target("client", index=session.view().clients[-1].id))


def get(controller: Controller, words: str) -> None:
    """Get or watch a key on the selected member."""
    controller.last_key, read = key_and_read(words, controller.last_key)
    if read in ("watch", "stream"):
        number = controller.session.full().watch(
            controller.member, controller.last_key, stream=read == "stream"
        )
    else:
        number = controller.session.full().get(controller.member, controller.last_key, read)
    controller.choose(Target("client", index=number))


def compare_reads(controller: Controller, words: str) -> None:
    """Read a key in each of the three modes, and report the cost of each."""
    controller.last_key = words.strip() or controller.last_key
    found = controller.session.full().compare_reads(controller.member, controller.last_key)
    controller.answer, controller.asked = WhyAnswer(found.title, tuple(found.lines)), None


def why(controller: Controller, words: str) -> None:
    """Explain the selected target."""
    controller.ask(controller.chosen or Target("member", member=controller.member))


def watch(controller: Controller, words: str) -> None:
    """Start showing an expression's value, or stop if `words` is empty."""
    if words.strip():
        controller.session.full().evaluate(words)
    controller.expression = words.strip()


def glossary(controller: Controller, words: str) -> None:
    """Look up a term in the glossary."""
    found = search(words, ENTRIES, lambda entry: entry.meaning)
    if not found:
        raise unknown_name("glossary term", words, GLOSSARY)
    controller.notice = f"{found[0].name}: {found[0].meaning}"


ACTS = {
    act.__name__: act
    for act in (choose_member, put, get, ask_v3, compare_reads, why, watch, glossary)
}
