"""The commands that the menu runs: any scene line, and the short forms in `SHORT_FORMS`.

A short form that names no member, such as `skew 900`, acts on the selected one.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.member_changes import check_promote
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.errors import LEARNER_NOT_READY
from learnetcd.stepping.session import demonstrations, opening
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import ChangeSettings, Cut, Heal, Note
from learnetcd.stepping.simulator.defaults import MAX_TIMEOUT_MS, default_setup, with_timeouts
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.language.free_text import without_comment
from learnetcd.stepping.simulator.language.time_commands import settle_remark
from learnetcd.stepping.simulator.world import World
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


def is_command(text: str) -> bool:
    """Whether text has the form of a whole command, which may still be impossible."""
    try:
        if is_scene_command(text):
            return scene_commands.try_parse(text) is not None
        action, rest = parse_extra_action(text)
    except UserError:
        return False
    return re.fullmatch(SHORT_FORMS[action], without_comment(rest)) is not None


def more(controller: Controller, text: str) -> None:
    """Run a command."""
    if is_scene_command(text):
        controller.session.full().act(text)
        controller.notice = settle_remark(text, controller.session.full().history.timeline.world)
        return
    action, rest = parse_extra_action(text)
    match action:
        case "hold" | "open":
            _set_gate(controller, action, rest)
        case "add" | "learner" | "promote" | "remove":
            _change_membership(controller, action, rest)
        case "isolate" | "disconnect" | "connect":
            _change_links(controller, action, rest)
        case "reboot":
            power.reboot(controller.session.full(), _parse_member(controller, rest))
        case "power":
            power.switch_power(controller.session.full(), rest)
            if rest == "off":
                controller.notice = "All members have crashed. To restart them, type /power on."
        case "prevote":
            pre_vote(controller, rest)
        case "quota":
            _set_quota(controller, rest)
        case "timeouts":
            _start_with_timeouts(controller, rest)
        case "take" | "send":
            _show_snapshot(controller, f"{action} {rest}")
        case _:
            _act_on_selected_member(controller, action, rest)


def pre_vote(controller: Controller, text: str) -> None:
    """Turn PreVote `on` or `off`."""
    _require_simulation(controller)
    controller.session.full().execute(demonstrations.plan_pre_vote(text))


def time_out_together(controller: Controller, text: str) -> None:
    """Make some members, such as `1 3`, start elections at the same instant."""
    members = [_parse_member(controller, name) for name in text.split()]
    session = controller.session.full()
    session.execute(demonstrations.plan_timeouts(session.history.timeline.world, members))


def _set_quota(controller: Controller, text: str) -> None:
    _require_simulation(controller)
    quota = parse_number(text, "The quota in bytes")
    if not 0 < quota <= MAX_QUOTA_BYTES:
        raise UserError(f"Expected a quota of 1 to {MAX_QUOTA_BYTES:,} bytes, found {quota:,}.")
    note = Note(f"Each member's database now has a quota of {quota:,} bytes.")
    controller.session.full().execute([ChangeSettings(f"quota_bytes={quota}"), note])


def _start_with_timeouts(controller: Controller, text: str) -> None:
    """Start a new cluster, because running members keep the timeouts that they have drawn."""
    _require_simulation(controller)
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


def _change_membership(controller: Controller, action: str, rest: str) -> None:
    session = controller.session.full()
    world = session.history.timeline.world
    rest = world_queries.expand_short_names(world, rest)
    if action == "remove":
        session.remove_member(parse_number(rest, "The member to remove"))
    elif action in ("add", "learner"):
        member = parse_number(rest, "The member to add")
        was_down = not world.alive(member)
        add = session.add_learner if action == "learner" else session.add_member
        add(member)
        if was_down and world.setup.fidelity and session.history.timeline.world.alive(member):
            controller.notice = f"Here, S{member} starts by itself. In etcd, you must start it."
    else:
        member = parse_number(rest, "The learner to promote")
        leader = world_queries.leader_of_latest_term(world)
        require_learner(world, member)
        notice = f"To promote S{member}, Raft adds it again, this time as a voter."
        if leader and check_promote(world.member(leader), member) == LEARNER_NOT_READY:
            notice = f"S{member} has not caught up. Raft promotes it anyway, but etcd would refuse."
        session.add_member(member)
        controller.notice = notice


def require_learner(world: World, member: int) -> None:
    """Raise `UserError` if there is a leader, and it does not know a member as a learner."""
    leader = world_queries.leader_of_latest_term(world)
    if leader and not world_queries.raft_of(world, leader).configuration.is_learner(member):
        raise UserError(f"S{member} is not a learner. Add one, and step until that commits.")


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


def _show_snapshot(controller: Controller, text: str) -> None:
    _require_simulation(controller)
    session = controller.session.full()
    world = session.history.timeline.world
    match text.split():
        case ["take", "snapshot"]:
            session.execute(demonstrations.plan_log_compaction(world))
        case ["send", "snapshot", name]:
            member = _parse_member(controller, name)
            session.execute(demonstrations.plan_snapshot_transfer(world, member))
            controller.notice = (
                f"{member_name(member)} was cut off while the leader compacted its log. "
                "Step back to see that."
            )
        case _:
            raise UserError(f"Expected 'take snapshot' or 'send snapshot S3', found {text!r}.")


def _require_simulation(controller: Controller) -> None:
    if controller.session.is_live:
        raise UserError("Real members keep their settings. Press v to try it in a simulation.")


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
