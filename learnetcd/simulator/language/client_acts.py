"""Commands for clients: `put S1 x=1`, `get S2 x quorum`, `change S1 +S4`, `v3 put S1 x=1`."""

from __future__ import annotations

import re
from typing import Any

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import KeyRequest, MembershipRequest, Method, ReadKind, Request
from learnetcd.core.mvcc.access import known_as
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange, Transition
from learnetcd.errors import UserError
from learnetcd.simulator.decisions import Cancel, Decision, Submit
from learnetcd.simulator.language import account_acts, limits, v3_acts
from learnetcd.simulator.language.form import MEMBER, NUMBER, Form, Plan, Reader, member_in
from learnetcd.simulator.language.free_text import OPTION, read_value
from learnetcd.simulator.request_words import parse_option, parse_watch
from learnetcd.simulator.world import World

KEY = r"(?P<key>[^ =]+)"
VALUE = r"(?: ?=(?P<value>.*?))?"
OPTIONS = rf"(?P<options>(?: (?:{OPTION}))*)"


def _submit(found: re.Match[str], request: Request) -> Plan:
    member = member_in(found)
    return lambda world: [Submit(member, world.clients.last_id + 1, request)]


def _write(method: Method) -> Reader:
    return lambda found: _submit(
        found, KeyRequest(method, _path(found), read_value(found["value"] or ""), **_options(found))
    )


def _delete(found: re.Match[str]) -> Plan:
    return _submit(found, KeyRequest(Method.DELETE, _path(found), **_options(found)))


def _get(found: re.Match[str]) -> Plan:
    read = ReadKind(found["read"] or "local")
    return _submit(found, KeyRequest(Method.GET, _path(found), "", read, **_options(found)))


def _options(found: re.Match[str]) -> dict[str, Any]:
    """The options of a request: `ttl:5 prev_value:1`."""
    return dict(map(parse_option, _checked(found["options"])))


def _checked(options: str) -> list[str]:
    """Split options into words; each occurs once, and its number is in range."""
    seen = set[str]()
    for word in options.split():
        name, _, value = word.partition(":")
        if name in seen:
            raise UserError(f"The option {name} is given twice. Remove one of them.")
        seen.add(name)
        if name in ("ttl", "prev_index", "since"):
            (limits.TTL if name == "ttl" else limits.NUMBER).read(value)
    return options.split()


def _watch(found: re.Match[str]) -> Plan:
    return _submit(found, parse_watch([_path(found), *_checked(found["options"])]))


def _v3(read: v3_acts.Read) -> Reader:
    def reader(found: re.Match[str]) -> Plan:
        member, message, name = member_in(found), read(found), found["caller"] or ""

        def plan(world: World) -> list[Decision]:
            accounts = world.member(member).v3.store.accounts
            request = V3Request(message, known_as(accounts, name))
            return [Submit(member, world.clients.last_id + 1, request)]

        return plan

    return reader


def _cancel(found: re.Match[str]) -> Plan:
    client = limits.NUMBER.read(found["number"])

    def plan(world: World) -> list[Decision]:
        record = world.clients.get(client)
        if record is None:
            raise UserError(f"There is no request c{client}.")
        return [Cancel(record.member, client)]

    return plan


def _path(found: re.Match[str]) -> str:
    return "/" + found["key"].lstrip("/")


def _change(found: re.Match[str]) -> Plan:
    return _submit(found, MembershipRequest(read_change(found["changes"])))


def read_change(words: str) -> ConfigChange:
    """Parse a membership change: `+S4 learner -S1 joint`, or `leave` to exit joint consensus."""
    if words == "leave":
        return ConfigChange(())
    transition = Transition.JOINT_EXPLICIT if words.endswith(" joint") else Transition.AUTO
    changes = []
    for sign, member, learner in re.findall(r"([+-])S(\d)( learner)?", words):
        kind = ChangeKind.ADD_LEARNER if learner else ChangeKind.ADD_VOTER
        changes.append(Change(kind if sign == "+" else ChangeKind.REMOVE, int(member)))
    return ConfigChange(tuple(changes), transition)


V3_FORMS = tuple(
    Form(example, meaning, rf"v3 {verb} {MEMBER} (?:{words})(?: as:(?P<caller>[^ ]+))?", _v3(read))
    for example, meaning, verb, words, read in (*v3_acts.FORMS, *account_acts.FORMS)
)

V2_FORMS: tuple[Form, ...] = (
    Form("put S1 x=1", "send S1 a write (with options: put S1 x=1 ttl:5 prev_value:0)",
         rf"put {MEMBER} {KEY}{VALUE}{OPTIONS}", _write(Method.PUT)),
    Form("post S1 jobs=mow", "create a key in a directory, named after its etcd index",
         rf"post {MEMBER} {KEY}{VALUE}{OPTIONS}", _write(Method.POST)),
    Form("get S1 x quorum", "read from S1: local (the default), quorum or index (ReadIndex)",
         rf"get {MEMBER} {KEY}(?: (?P<read>local|quorum|index))?{OPTIONS}", _get),
    Form("delete S1 x", "delete a key", rf"delete {MEMBER} {KEY}{OPTIONS}", _delete),
    Form("watch S1 x", "watch a key (with options: watch S1 x recursive stream since:7)",
         rf"watch {MEMBER} {KEY}(?P<options>(?: recursive| stream| since:\d+)*)", _watch),
    Form("cancel c3", "disconnect the client of a request or watch", rf"cancel c{NUMBER}", _cancel),
    Form("change S1 +S4 learner -S2", "request a membership change: add (+) or remove (-) members",
         rf"change {MEMBER} (?P<changes>leave|[+-]S[1-7]( learner)?( [+-]S[1-7]( learner)?)*"
         r"( joint)?)", _change),
)  # fmt: skip
