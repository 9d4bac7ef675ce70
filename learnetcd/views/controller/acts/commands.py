"""The commands that the menu runs: any scene line, and the short forms in `SHORT_FORMS`.

A short form that names no member, such as `skew 900`, acts on the selected one.
"""

import re
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.member_changes import check_promote
from learnetcd.etcd.raft.configuration import ChangeKind
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.errors import LEARNER_NOT_READY
from learnetcd.stepping.session import demonstrations, opening
from learnetcd.stepping.session.capabilities import Capability
from learnetcd.stepping.session.real.read_only import ReadOnlySession
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import ChangeSettings, Cut, Decision, Heal, Note
from learnetcd.stepping.simulator.defaults import MAX_TIMEOUT_MS, default_setup, with_timeouts
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.language.free_text import without_comment
from learnetcd.stepping.simulator.language.time_commands import settle_remark
from learnetcd.views.controller.acts import power
from learnetcd.views.controller.arguments import (
    SHORT_FORMS,
    is_scene_command,
    parse_extra_action,
    parse_number,
)

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller

MAX_QUOTA_BYTES = 8 * 2**30
"""The largest quota that etcd recommends."""

QUICK_COMMAND = re.compile(
    r"(crash|restart|start|pause|resume|time|timer|transfer|skew|disk|lose|defrag|rule|v2|v3"
    r"|deliver|drop|hold|open|release|duplicate|delay|backend) .*|run until leader"
)
"""The scene commands that are cheap enough to try on a copy of the world after each letter."""

SLOW_STORE = re.compile(r"(applier|backend commit) \S+ slow \d{3,}")

SIMULATED_VERBS = ("prevote", "quota", "timeouts", "take", "send", "defrag", "applier")
PLANNED_FORMS = ("reboot", "power", "take", "send")
CHANGE_KINDS = {
    "add": ChangeKind.ADD_VOTER,
    "learner": ChangeKind.ADD_LEARNER,
    "promote": ChangeKind.ADD_VOTER,
    "remove": ChangeKind.REMOVE,
}


def is_command(text: str) -> bool:
    """Whether text has the form of a whole command, which may still be impossible."""
    try:
        if is_scene_command(text):
            return scene_commands.try_parse(text) is not None
        action, rest = parse_extra_action(text)
    except UserError:
        return False
    return re.fullmatch(SHORT_FORMS[action], without_comment(rest)) is not None


def require_possible(controller: Controller, text: str) -> None:
    """Raise `UserError` if a command would be refused. `more` explains one that is malformed."""
    session = controller.session
    if text.partition(" ")[0] in SIMULATED_VERBS and Capability.SIMULATE in session.unsupported:
        raise UserError(session.unsupported[Capability.SIMULATE])
    if not is_command(text):
        return
    if is_scene_command(text):
        if QUICK_COMMAND.fullmatch(text):
            session.full().check_command(text)
        return
    action, rest = parse_extra_action(text)
    if action in CHANGE_KINDS:
        member = _parse_changed_member(session.full(), action, rest)
        session.full().check_membership_change(CHANGE_KINDS[action], member)
    elif action in PLANNED_FORMS:
        _plan(controller, action, rest)


def more(controller: Controller, text: str) -> None:
    """Run a command."""
    if is_scene_command(text):
        controller.session.full().act(text)
        controller.notice = settle_remark(text, controller.session.full().history.timeline.world)
        if SLOW_STORE.fullmatch(text) and controller.stage.view().picture != "member":
            controller.notice = "The picture Inside shows what each request waits for."
        return
    action, rest = parse_extra_action(text)
    match action:
        case "hold" | "open":
            _set_gate(controller, action, rest)
        case "add" | "learner" | "promote" | "remove":
            _change_membership(controller, action, rest)
        case "isolate" | "disconnect" | "connect":
            _change_links(controller, action, rest)
        case "reboot" | "power" | "take" | "send":
            controller.session.full().execute(_plan(controller, action, rest))
            controller.notice = _remark(controller, action, rest) or controller.notice
        case "prevote":
            pre_vote(controller, rest)
        case "values":
            _show_values(controller, rest)
        case "quota":
            _set_quota(controller, rest)
        case "timeouts":
            _start_with_timeouts(controller, rest)
        case _:
            _act_on_selected_member(controller, action, rest)


def pre_vote(controller: Controller, text: str) -> None:
    """Turn PreVote `on` or `off`."""
    controller.session.full().execute(demonstrations.plan_pre_vote(text))


def time_out_together(controller: Controller, text: str) -> None:
    """Make some members, such as `1 3`, start elections at the same instant."""
    members = [_parse_member(controller, name) for name in text.split()]
    session = controller.session.full()
    session.execute(demonstrations.plan_timeouts(session.history.timeline.world, members))


def _set_quota(controller: Controller, text: str) -> None:
    quota = parse_number(text, "The quota in bytes")
    if not 0 < quota <= MAX_QUOTA_BYTES:
        raise UserError(f"Expected a quota of 1 to {MAX_QUOTA_BYTES:,} bytes, found {quota:,}.")
    note = Note(f"Each member's database now has a quota of {quota:,} bytes.")
    controller.session.full().execute([ChangeSettings(f"quota_bytes={quota}"), note])


def _start_with_timeouts(controller: Controller, text: str) -> None:
    """Start a new cluster, because running members keep the timeouts that they have drawn."""
    election_text, _, heartbeat_text = text.partition(" ")
    election_ms = parse_number(election_text, "The election timeout in ms")
    heartbeat_ms = parse_number(heartbeat_text, "The heartbeat interval in ms, which follows it,")
    if not 0 < heartbeat_ms < election_ms <= MAX_TIMEOUT_MS // 2:
        raise UserError(
            f"Expected an election timeout of up to {MAX_TIMEOUT_MS // 2:,} ms, and then a shorter "
            f"heartbeat interval of at least 1 ms. Found {text!r}."
        )
    old = controller.session.full().history.timeline.setup
    setup = default_setup(len(old.members), seed=old.seed, profile=old.profile)
    setup = with_timeouts(setup, (election_ms, 2 * election_ms), heartbeat_ms)
    controller.switch_run(Session(opening.new_cluster(setup)))
    controller.notice = (
        f"Election timeouts are now {election_ms:,} to {2 * election_ms:,} ms, "
        f"with a heartbeat every {heartbeat_ms:,} ms."
    )


def _act_on_selected_member(controller: Controller, action: str, rest: str) -> None:
    session = controller.session.full()
    member = controller.member
    match action:
        case "pause":
            session.pause(member)
        case "resume":
            session.resume(member)
        case "skew":
            session.skew(member, parse_number(rest, "The clock rate (1000 is normal)"))
        case "timer":
            session.set_timer(member, parse_number(rest, "The number of ticks"))
        case "transfer":
            session.transfer(member, parse_number(rest, "The new leader"))
        case "delete":
            session.delete(member, rest, api=session.user_api)
        case "ctl":
            controller.notice = session.other_store_note(session.ctl(member, rest))


def _set_gate(controller: Controller, action: str, rest: str) -> None:
    gate, _, name = rest.partition(" ")
    member = _parse_member(controller, name) if name else controller.member
    if action == "hold":
        controller.session.hold_gate(member, gate)
    else:
        controller.session.open_gate(member, gate)


def _show_values(controller: Controller, text: str) -> None:
    """Show or hide the values of an attached etcd, both in the present and in its replay."""
    candidates: list[object] = [controller.session, controller.live_session]
    sessions = [session for session in candidates if isinstance(session, ReadOnlySession)]
    if not sessions:
        raise UserError("Values are always shown here. They are hidden only with --attach.")
    if text not in ("on", "off"):
        raise UserError(f"Expected 'on' or 'off' after 'values', found {text!r}.")
    for session in sessions:
        session.show_values(is_shown=text == "on")
    controller.notice = "Values are now shown." if text == "on" else "Values are now hidden."


def _change_membership(controller: Controller, action: str, rest: str) -> None:
    session = controller.session.full()
    world = session.history.timeline.world
    member = _parse_changed_member(session, action, rest)
    if action == "remove":
        session.remove_member(member)
    elif action in ("add", "learner"):
        was_down = not world.alive(member)
        add = session.add_learner if action == "learner" else session.add_member
        add(member)
        if was_down and world.setup.follows_etcd and session.history.timeline.world.alive(member):
            controller.notice = f"Here, S{member} starts by itself. In etcd, you must start it."
    else:
        leader = world_queries.leader_of_latest_term(world)
        notice = f"To promote S{member}, Raft adds it again, this time as a voter."
        if leader and check_promote(world.member(leader), member) == LEARNER_NOT_READY:
            notice = f"S{member} has not caught up. Raft promotes it anyway, but etcd would refuse."
        session.add_member(member)
        controller.notice = notice


def _parse_changed_member(session: Session, action: str, text: str) -> int:
    """The member that a membership change names. Only a learner can be promoted."""
    world = session.history.timeline.world
    text = world_queries.expand_short_names(world, text)
    if action != "promote":
        return parse_number(text, f"The member to {'remove' if action == 'remove' else 'add'}")
    member = parse_number(text, "The learner to promote")
    leader = world_queries.leader_of_latest_term(world)
    if leader and not world_queries.raft_of(world, leader).configuration.is_learner(member):
        raise UserError(f"S{member} is not a learner. Add one, and step until that commits.")
    return member


def _change_links(controller: Controller, action: str, rest: str) -> None:
    """Cut or heal some links. Unlike a scene's `cut`, this leaves the other links as they are."""
    view = controller.session.view()
    if action == "isolate":
        member = _parse_member(controller, rest)
        links = {(member, peer.id) for peer in view.members if peer.id != member}
    else:
        links = {_parse_link(controller, rest)}
    if ">" not in rest:
        links |= {(receiver, sender) for sender, receiver in links}
    cuts = set(view.cuts) - links if action == "connect" else set(view.cuts) | links
    controller.session.full().choose(Cut(tuple(sorted(cuts))) if cuts else Heal())


def _plan(controller: Controller, action: str, rest: str) -> list[Decision]:
    """The decisions for one of `PLANNED_FORMS`."""
    world = controller.session.full().history.timeline.world
    match action, rest.split():
        case "reboot", _:
            return power.plan_reboot(world, _parse_member(controller, rest))
        case "power", _:
            return power.plan_power(world, rest)
        case "take", ["snapshot"]:
            return demonstrations.plan_log_compaction(world)
        case "send", ["snapshot", name]:
            return demonstrations.plan_snapshot_transfer(world, _parse_member(controller, name))
        case _:
            text = f"{action} {rest}"
            raise UserError(f"Expected 'take snapshot' or 'send snapshot S3', found {text!r}.")


def _remark(controller: Controller, action: str, rest: str) -> str:
    """What the picture does not show after one of `PLANNED_FORMS`."""
    match action, rest.split():
        case "power", ["off"]:
            return "All members have crashed. To restart them, type /power on."
        case "send", [_, name]:
            receiver = member_name(_parse_member(controller, name))
            return (
                f"{receiver} was cut off while the leader compacted its log. Step back to see that."
            )
        case _:
            return ""


def _parse_link(controller: Controller, text: str) -> tuple[int, int]:
    match [_parse_member(controller, name) for name in text.replace(">", " ").split()]:
        case [sender, receiver] if sender != receiver:
            return sender, receiver
    raise UserError(f"Expected two members, such as S1 S2, or S1>S2 for one way. Found {text!r}.")


def _parse_member(controller: Controller, text: str) -> int:
    """The ID of an existing member, given as `S2` or `2`, or by a real member's name."""
    members = controller.session.view().members
    for member in members:
        if text == member.name or "S" + text.lstrip("Ss") == member_name(member.id):
            return member.id
    names = ", ".join(member.name for member in members)
    raise UserError(f"Expected one of the members {names}, found {text!r}.")


ACTIONS = {action.__name__: action for action in (more, pre_vote, time_out_together)}
