"""Commands for clients: `v3 put S1 x=1`, `v2 get S2 x quorum`, `change S1 +S4`.

Left out: requests that name no API, which `plain_commands` translates into these.
"""

import re
from typing import Any

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest, V3Request
from learnetcd.etcd.member.request import KeyRequest, MembershipRequest, Method, ReadKind, Request
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange, Transition
from learnetcd.etcd.store_v3.access import make_caller
from learnetcd.etcd.store_v3.account_rules import ANONYMOUS
from learnetcd.stepping.simulator.decisions import Cancel, Decision, SetLoad, Submit
from learnetcd.stepping.simulator.language import account_commands, limits, v3_commands
from learnetcd.stepping.simulator.language.form import (
    MEMBER,
    NUMBER,
    CommandForm,
    Plan,
    Reader,
    matched_member,
)
from learnetcd.stepping.simulator.language.free_text import OPTION, parse_value
from learnetcd.stepping.simulator.request_syntax import parse_option, parse_watch
from learnetcd.stepping.simulator.server import reconfiguration
from learnetcd.stepping.simulator.world import World

KEY = r"(?P<key>[^ =]+)"
VALUE = r"(?: ?=(?P<value>.*?))?"
OPTIONS = rf"(?P<options>(?: (?:{OPTION}))*)"


def _plan_submit(match: re.Match[str], request: Request) -> Plan:
    member = matched_member(match)
    return lambda world: [Submit(member, world.clients.last_id + 1, request)]


def _make_write_parser(method: Method) -> Reader:
    def parse_write(match: re.Match[str]) -> Plan:
        value = parse_value(match["value"] or "")
        request = KeyRequest(method, _path(match), value, **_parse_options(match))
        return _plan_submit(match, request)

    return parse_write


def _parse_delete(match: re.Match[str]) -> Plan:
    return _plan_submit(match, KeyRequest(Method.DELETE, _path(match), **_parse_options(match)))


def _parse_get(match: re.Match[str]) -> Plan:
    read = ReadKind(match["read"] or "local")
    request = KeyRequest(Method.GET, _path(match), read=read, **_parse_options(match))
    return _plan_submit(match, request)


def _parse_options(match: re.Match[str]) -> dict[str, Any]:
    """The options of a request: `ttl:5 prev_value:1`."""
    return dict(map(parse_option, split_options(match["options"])))


def split_options(options: str) -> list[str]:
    """Split options into words. Raise `UserError` if one is repeated or out of range."""
    seen = set[str]()
    for word in options.split():
        name, _, value = word.partition(":")
        if name in seen:
            raise UserError(f"The option {name} is given twice. Remove one of them.")
        seen.add(name)
        if name == "ttl":
            limits.TTL.parse(value)
        elif name in ("prev_index", "since"):
            limits.NUMBER.parse(value)
    return options.split()


def _parse_watch(match: re.Match[str]) -> Plan:
    return _plan_submit(match, parse_watch([_path(match), *split_options(match["options"])]))


def plan_v3_request(member: int, message: LoggedRequest | UnloggedRequest, user: str = "") -> Plan:
    """Plan to send a v3 request to a member."""

    def plan(world: World) -> list[Decision]:
        caller = make_caller(world.member(member).v3.store.accounts, user) if user else ANONYMOUS
        return [Submit(member, world.clients.last_id + 1, V3Request(message, caller))]

    return plan


def _make_v3_form(form: v3_commands.RequestForm) -> CommandForm:
    def read(match: re.Match[str]) -> Plan:
        return plan_v3_request(matched_member(match), form.parse(match), match["caller"] or "")

    return CommandForm(form.example, form.meaning, f"v3 {form.pattern}", read)


def _parse_cancel(match: re.Match[str]) -> Plan:
    request_id = limits.NUMBER.parse(match["number"])

    def plan(world: World) -> list[Decision]:
        record = world.clients.get(request_id)
        if record is None:
            raise UserError(f"There is no request c{request_id}.")
        return [Cancel(record.member, request_id)]

    return plan


def _parse_load(match: re.Match[str]) -> Plan:
    decision = SetLoad(limits.LOAD.parse(match["number"]), match["key"] or "load")
    return lambda world: [decision]


def _path(match: re.Match[str]) -> str:
    return "/" + match["key"].lstrip("/")


def _parse_change_command(match: re.Match[str]) -> Plan:
    change = parse_change(match["changes"])
    submit = _plan_submit(match, MembershipRequest(change))

    def plan(world: World) -> list[Decision]:
        check_change(world, matched_member(match), change)
        return submit(world)

    return plan


def check_change(world: World, member: int, change: ConfigChange) -> None:
    """Raise `UnsafeChangeError` if a member would reject a scene's membership change."""
    reconfiguration.require_allowed(world, member, change)


def parse_change(text: str) -> ConfigChange:
    """Parse a membership change: `+S4 learner -S1 joint`, or `leave` to exit joint consensus."""
    if text == "leave":
        return ConfigChange(())
    transition = Transition.JOINT_EXPLICIT if text.endswith(" joint") else Transition.AUTO
    changes = []
    for symbol, member, learner in re.findall(r"([+-])S(\d)( learner)?", text):
        if symbol == "-":
            kind = ChangeKind.REMOVE
        elif learner:
            kind = ChangeKind.ADD_LEARNER
        else:
            kind = ChangeKind.ADD_VOTER
        changes.append(Change(kind, int(member)))
    return ConfigChange(tuple(changes), transition)


V3_FORMS = tuple(_make_v3_form(form) for form in (*v3_commands.FORMS, *account_commands.FORMS))

V2_FORMS = (
    CommandForm("v2 put S1 x=1", "write a key (with options: v2 put S1 x=1 ttl:5 prev_value:0)",
         rf"v2 put {MEMBER} {KEY}{VALUE}{OPTIONS}", _make_write_parser(Method.PUT)),
    CommandForm("v2 post S1 jobs=mow", "create a key in a directory, named after its etcd index",
         rf"v2 post {MEMBER} {KEY}{VALUE}{OPTIONS}", _make_write_parser(Method.POST)),
    CommandForm("v2 get S1 x quorum", "read a key: local (the default), quorum or index",
         rf"v2 get {MEMBER} {KEY}(?: (?P<read>local|quorum|index))?{OPTIONS}", _parse_get),
    CommandForm("v2 delete S1 x", "delete a key", rf"v2 delete {MEMBER} {KEY}{OPTIONS}",
         _parse_delete),
    CommandForm("v2 watch S1 x", "watch a key (also: v2 watch S1 x recursive stream since:7)",
         rf"v2 watch {MEMBER} {KEY}(?P<options>(?: recursive| stream| since:\d+)*)", _parse_watch),
)  # fmt: skip

OTHER_FORMS = (
    CommandForm("cancel c3", "disconnect the client of a request or watch", rf"cancel c{NUMBER}",
         _parse_cancel),
    CommandForm("load 4 orders/",
         "keep sending 4 v3 writes a second: to one key, or to new keys under a prefix with a /",
         rf"load {NUMBER}(?: {KEY})?", _parse_load),
    CommandForm("change S1 +S4 learner -S2",
         "request a membership change: add (+) or remove (-) members",
         rf"change {MEMBER} (?P<changes>leave|[+-]S[1-7]( learner)?( [+-]S[1-7]( learner)?)*"
         r"( joint)?)", _parse_change_command),
)  # fmt: skip
