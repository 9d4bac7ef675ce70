"""Requests that name no API, such as `put S1 x=1`. The setup line `api` decides what they mean.

    command                     api v3                        api v2
    put S1 msg=hello world      Put                           PUT /v2/keys/msg
    get S1 x                    a serializable Range          a local read
    get S1 x index              a linearizable Range          a read with ReadIndex
    put S1 x=1 lease:7          Put, with a lease             an error
    put S1 x=1 ttl:5            an error                      PUT, with a TTL

A command is parsed before its cluster is known, so an option of the other API is reported only
when the command is planned.
"""

import re
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.language import v3_commands
from learnetcd.stepping.simulator.language.client_commands import (
    V2_FORMS,
    plan_v3_request,
    split_options,
)
from learnetcd.stepping.simulator.language.form import CommandForm, Plan, matched_member
from learnetcd.stepping.simulator.language.free_text import parse_value
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.simulator.world import World

V3_EQUIVALENTS = {
    "post": "a key with a unique name",
    "ttl": "a lease: 'v3 lease S1 grant 5 id:7', then 'put S1 x=1 lease:7'",
    "refresh": "a lease: 'v3 lease S1 keep-alive 7'",
    "prev_value": "a transaction: 'v3 txn S1 if value(x)=0 then put x=1'",
    "prev_index": "a transaction: 'v3 txn S1 if mod(x)=5 then put x=1'",
    "prev_exist": "a transaction that compares version(x), which is 0 only if x is missing",
    "is_dir": "keys with a common prefix, such as jobs/1 and jobs/2",
    "recursive": "'prefix', with a key that ends in a slash",
    "since": "'revision:', with the first revision to report",
}
"""What to use in v3 instead of a word that only v2 has."""

SUMMARIES = {
    "put": ("put S1 x=1", "send S1 a write"),
    "get": ("get S1 x", "read from S1's own store (or through the leader: get S1 x linearizable)"),
    "delete": ("delete S1 x", "delete a key"),
    "watch": ("watch S1 x", "watch a key"),
    "post": ("post S1 jobs=mow", "create a key in a directory (only in v2)"),
}
"""The example and the help text of each verb."""

V3_SYNTAX = {
    form.verb: (form.pattern, form.parse) for form in v3_commands.FORMS if form.verb in SUMMARIES
}


def _translate(match: re.Match[str]) -> Plan:
    """Plan the v3 equivalent of a command in the syntax that both APIs share."""
    verb = match[0].split()[0]
    key = match["key"].encode()
    for word in (verb, *split_options(match["options"])):
        if equivalent := V3_EQUIVALENTS.get(word.partition(":")[0]):
            raise UserError(
                f"{word!r} belongs to the v2 API, but this cluster uses v3. Use {equivalent}. "
                f"To use the separate v2 store, write 'v2 {match[0]}'."
            )
    message: PutRequest | RangeRequest | DeleteRangeRequest | WatchCreateRequest
    if verb == "put":
        message = PutRequest(key, parse_value(match["value"] or "").encode())
    elif verb == "get":
        message = RangeRequest(key, serializable=match["read"] in (None, "local"))
    elif verb == "delete":
        message = DeleteRangeRequest(key)
    else:
        message = WatchCreateRequest(key)
    return plan_v3_request(matched_member(match), message)


def _make_shared_form(v2_form: CommandForm) -> CommandForm:
    """Derive the form of `put ...`, which uses the cluster's API, from that of `v2 put ...`."""

    def read(match: re.Match[str]) -> Plan:
        v2_plan = v2_form.plan(match)

        def plan(world: World) -> list[Decision]:
            selected = _translate(match) if world.setup.api == V3 else v2_plan
            return selected(world)

        return plan

    _api, verb, *_ = v2_form.example.split()
    example, meaning = SUMMARIES[verb]
    return CommandForm(example, meaning, v2_form.pattern.removeprefix("v2 "), read)


FORMS = tuple(map(_make_shared_form, V2_FORMS))


def parse_v3_only(text: str) -> Plan | None:
    """Parse a request with an option that only v3 has, such as `get S1 a prefix`."""
    verb, _, _ = text.partition(" ")
    if verb not in V3_SYNTAX:
        return None
    pattern, read = V3_SYNTAX[verb]
    match = re.fullmatch(pattern, text)
    if match is None:
        return None
    message = read(match)
    if isinstance(message, RangeRequest):
        # A plain `get` is serializable by default, whereas `v3 get` is linearizable.
        options = text.split()[3:]  # after the verb, the member and the key
        message = replace(message, serializable="linearizable" not in options)
    v3_plan = plan_v3_request(matched_member(match), message, match["caller"] or "")

    def plan(world: World) -> list[Decision]:
        if world.setup.api != V3:
            raise UserError(
                f"{text!r} has an option of the v3 API, but this cluster uses v2. "
                f"Did you mean 'v3 {text}'?"
            )
        return v3_plan(world)

    return plan
