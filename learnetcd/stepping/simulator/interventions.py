"""Interventions: faults and user actions, which do not follow from the run itself.

    crash S2 keep 1      the machine crashes; its oldest unsynced record reached the disk
    pause S1             the process stops but its clock runs, so everything is overdue on resume
    cut S1>S3            an asymmetric partition: S3 can reach S1, but S1 cannot reach S3
    rule own-term off    a safety rule is disabled, to show why it is needed

Interventions generally happen *now* and do not advance the clock. Each function first checks that
the decision is possible (raising `ImpossibleDecisionError` otherwise), then calls `begin_step`, and
then changes the world.

A crash aborts the machine's pending work and breaks its client connections. Messages it has already
sent stay in flight, while messages addressed to it are dropped on arrival unless it has restarted
by then. With `Setup.follows_etcd`, those that it sent in the same millisecond may be lost too.

See `disk_faults` for the other disk faults and their effects on safety.
"""

from dataclasses import replace
from typing import TYPE_CHECKING, assert_never

from learnetcd.errors import unknown_name_error
from learnetcd.etcd.member import inputs
from learnetcd.etcd.member.inputs import Input
from learnetcd.etcd.peer import messages
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.etcd.raft.entry import Snapshot, StoredState
from learnetcd.etcd.raft.messages import InstallSnapshot, Message
from learnetcd.etcd.storage import backend
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.store_v2.snapshot_json import InvalidStoreSnapshotError
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import environment
from learnetcd.stepping.simulator.decisions import (
    AppendNoOp,
    Campaign,
    ChangeSettings,
    Crash,
    Cut,
    Decision,
    Delay,
    Drop,
    Duplicate,
    FailDisk,
    ForgetLeader,
    Heal,
    Hold,
    HoldGate,
    ImpossibleDecisionError,
    LoseNext,
    Note,
    OpenGate,
    PassTime,
    Pause,
    Receive,
    Release,
    Restart,
    Resume,
    SetProfile,
    SetRule,
    SetTimer,
    SetWeather,
    Skew,
    SlowApply,
    SlowDisk,
    StartMember,
    TellDelivered,
    TellUnreachable,
    Transfer,
    TypeLine,
)
from learnetcd.stepping.simulator.decisions.files import FileDecision
from learnetcd.stepping.simulator.disks import files
from learnetcd.stepping.simulator.disks.disk import CorruptDiskError
from learnetcd.stepping.simulator.disks.disk_faults import DISK_FAULTS, FLIPPED, STARTUP_FAULTS
from learnetcd.stepping.simulator.machine import GATES
from learnetcd.stepping.simulator.network import packet_name
from learnetcd.stepping.simulator.server import listings, silence
from learnetcd.stepping.simulator.setup import FILES, are_valid_ids, with_settings

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.machine import Machine
    from learnetcd.stepping.simulator.world import World


def apply_intervention(world: World, decision: Decision) -> None:
    """Execute a decision made by the user, or by a scheduler acting as one."""
    match decision:
        case Drop() | Hold() | Release() | Duplicate():
            _tamper_with_message(world, decision)
        case (
            Campaign() | SetTimer() | Transfer() | ForgetLeader() | AppendNoOp() | TellUnreachable()
        ):
            _command_member(world, decision)
        case Receive() | TellDelivered():
            _deliver_external(world, decision)
        case Crash():
            _crash(world, decision)
        case Restart(member):
            _restart(world, member)
        case StartMember(member):
            _start_with_empty_disk(world, member)
        case Pause(member):
            _pause(world, member)
        case Resume(member):
            _resume(world, member)
        case HoldGate() | OpenGate():
            _set_gate(world, decision)
        case Skew(member, rate):
            _skew_clock(world, member, rate)
        case SlowDisk() | SlowApply():
            _set_latency(world, decision)
        case _ if isinstance(decision, FileDecision):
            files.apply(world, decision)
        case FailDisk():
            _fail_disk(world, decision)
        case Note() | TypeLine():
            world.begin_step(world.now)
        case LoseNext():
            world.begin_step(world.now)
            world.network.lose_next(decision)
        case SetRule() | SetProfile() | ChangeSettings():
            _reconfigure(world, decision)
        case Cut() | Heal() | Delay() | SetWeather() | PassTime():
            _change_network_or_time(world, decision)
        case _:
            raise AssertionError(f"unknown decision {decision}")


def _tamper_with_message(world: World, decision: Drop | Hold | Release | Duplicate) -> None:
    """Drop, hold, release or duplicate one message."""
    key = decision.key
    packet = world.packet(key)
    match decision:
        case Drop():
            # Random loss and partitions drop a message on arrival, but a user can drop it earlier.
            is_automatic = isinstance(world.arrival(packet), Drop) and not packet.held
            at = packet.arrives_at if is_automatic else world.now
            world.begin_step(at, packet.sent_in)
            world.drop_packet(key)
        case Hold():
            if packet.held:
                raise ImpossibleDecisionError(f"Message {packet_name(key)} is already held.")
            world.begin_step(world.now)
            world.network.hold(key)
        case Release():
            if not packet.held:
                raise ImpossibleDecisionError(f"Message {packet_name(key)} is not held.")
            world.begin_step(world.now)
            world.network.release(key, world.now)
        case Duplicate():
            if packet.copy:
                raise ImpossibleDecisionError(
                    f"Message {packet_name(key)} is a copy. Duplicate the original instead."
                )
            # Random duplication happens on arrival, and a user's happens now.
            at = packet.arrives_at if packet.doubled else world.now
            world.begin_step(at, packet.sent_in)
            world.network.duplicate(key, world.now, world.step)
        case _:
            assert_never(decision)


def _command_member(
    world: World,
    decision: Campaign | SetTimer | Transfer | ForgetLeader | AppendNoOp | TellUnreachable,
) -> None:
    """Give one member a command from outside the protocol."""
    machine = world.active_machine(decision.member)
    at = machine.clock(world.now)
    match decision:
        case Campaign():
            instruction: Input = inputs.CampaignAsked(at)
        case SetTimer(_, ticks):
            instruction = inputs.ElectionTimerSet(at, ticks)
        case Transfer(_, target):
            instruction = inputs.TransferAsked(at, target)
        case ForgetLeader():
            instruction = inputs.LeaderForgotten(at)
        case AppendNoOp():
            instruction = inputs.NoOpAsked(at)
        case TellUnreachable(_, peer):
            instruction = inputs.PeerUnreachable(at, peer)
        case _:
            assert_never(decision)
    world.begin_step(world.now)
    world.feed(machine, instruction)


def _deliver_external(world: World, decision: Receive | TellDelivered) -> None:
    """Feed a member an input concerning members outside this run."""
    machine = world.active_machine(decision.member)
    at = machine.clock(world.now)
    match decision:
        case Receive(_, data):
            input: Input = inputs.MessageReceived(at, decode_message(data))
        case TellDelivered(_, peer, delivered):
            input = inputs.SnapshotReported(at, peer, delivered)
        case _:
            assert_never(decision)
    world.begin_step(world.now)
    world.feed(machine, input)


def decode_message(data: str) -> Message:
    """Decode the `data` of a `Receive`, raising `ImpossibleDecisionError` if it is invalid."""
    encoded, _, database = data.partition("+")
    try:
        message = messages.decode(bytes.fromhex(encoded))
        if database and isinstance(message, InstallSnapshot):
            v3 = backend.read(backend.MemoryDatabase(bytes.fromhex(database)))
            message = replace(message, snapshot=replace(message.snapshot, v3=v3))
    except ValueError, InvalidStoreSnapshotError, CorruptDataError:
        message = None
    if message is None:
        raise ImpossibleDecisionError(f"{data[:20]!r} is not a valid Raft message.")
    return message


def _crash(world: World, decision: Crash) -> None:
    member = decision.member
    world.member(member)  # it must be alive
    if decision.torn and world.setup.disks != FILES:
        raise ImpossibleDecisionError(
            "A torn write needs real file formats. Add `setup: disks files`."
        )
    world.begin_step(world.now)
    if world.setup.follows_etcd and not decision.is_clean:
        world.network.lose_unsent(member, world.now, world.setup.seed)
    world.crash(member, decision.kept, decision.torn)


def require_restartable(world: World, member: int) -> str:
    """Raise `ImpossibleDecisionError` unless a member can be restarted.

    A student's WAL that cannot read its own records has a bug, which the run should show. In that
    case, return why the start will fail.
    """
    name = member_name(member)
    machine = world.machine(member)
    if machine.member is not None:
        raise ImpossibleDecisionError(f"{name} is already running. Crash it first.")
    if not machine.has_data:
        raise ImpossibleDecisionError(f"{name} cannot restart: it has no data directory.")
    if machine.disk_fault in STARTUP_FAULTS:
        reason = STARTUP_FAULTS[machine.disk_fault].format(me=name)
        raise ImpossibleDecisionError(f"{name} cannot start: {reason}.")
    try:
        machine.disk.recovered()
    except CorruptDiskError as error:
        problem = f"cannot start from its disk: {error}"
        if machine.config.parts.wal is None:
            raise ImpossibleDecisionError(f"{name} {problem}.") from None
        return f"it {problem}"
    return ""


def _restart(world: World, member: int) -> None:
    failure = require_restartable(world, member)
    world.begin_step(world.now)
    if failure:
        world.report_start_failure(member, failure)
    else:
        world.start(member)


def _start_with_empty_disk(world: World, member: int) -> None:
    name = member_name(member)
    if world.alive(member) or not are_valid_ids([member]):
        raise ImpossibleDecisionError(
            f"Cannot start {name}: it is running, or is not one of S1 to S7."
        )
    if member in world.member_ids and world.machine(member).is_lost:
        raise ImpossibleDecisionError(f"Cannot start {name}: its machine is lost.")
    world.begin_step(world.now)
    # The log records members added later but not the initial ones, so supply those here.
    # Otherwise a new member would take the first added member for the only one.
    origin = environment.recovered_cluster(world, member)
    founders = origin.members if origin else world.setup.configuration()
    world.add_machine(member, StoredState(Snapshot(0, 0, founders)))
    if origin:
        files.set_origin(world, member, origin)
    if world.setup.follows_etcd:  # `member add` may have prepared this machine
        machine = world.writable_machine(member)
        machine.origin = replace(machine.origin, added_at=listings.latest_addition(world, member))
    world.start(member)


def _pause(world: World, member: int) -> None:
    machine = world.active_machine(member)
    world.begin_step(world.now)
    machine.paused = True
    machine.paused_at = world.now
    silence.queue_pending(world, member)
    machine.update_next_due()


def _resume(world: World, member: int) -> None:
    if not world.paused(member):
        raise ImpossibleDecisionError(f"{member_name(member)} is not paused. Pause it first.")
    machine = world.writable_machine(member)
    world.begin_step(world.now)
    machine.paused = False
    world.network.resume_delivery(member)
    machine.update_next_due()


def _set_gate(world: World, decision: HoldGate | OpenGate) -> None:
    """Block or unblock one kind of input to a member."""
    member, gate = decision.member, decision.gate
    if gate not in GATES:
        raise unknown_name_error("gate", gate, GATES)
    should_hold = isinstance(decision, HoldGate)
    is_held = gate in world.machine(member).held
    if should_hold == is_held:
        state = "held" if is_held else "open"
        raise ImpossibleDecisionError(f"{member_name(member)}'s gate {gate!r} is already {state}.")
    machine = world.writable_machine(member)
    world.begin_step(world.now)
    if should_hold:
        machine.held = machine.held | {gate}
    else:
        machine.held = machine.held - {gate}
    if not world.is_delivery_suspended(member):
        world.network.resume_delivery(member)
    machine.update_next_due()


def _skew_clock(world: World, member: int, rate: int) -> None:
    if rate <= 0:
        raise ImpossibleDecisionError(
            f"Expected a positive clock rate (1000 is normal), found {rate}."
        )
    machine = world.writable_machine(member)
    world.begin_step(world.now)
    machine.set_rate(rate, world.now, world.step)
    machine.update_next_due()


def _set_latency(world: World, decision: SlowDisk | SlowApply) -> None:
    """Change how long a member takes to sync its disk, or to apply committed entries."""
    low, high = decision.low, decision.high
    _check_range(low, high)
    machine = world.writable_machine(decision.member)
    world.begin_step(world.now)
    if isinstance(decision, SlowDisk):
        machine.disk_ms = (low, high)
    else:
        machine.apply_ms = (low, high)
    machine.update_next_due()


def _fail_disk(world: World, decision: FailDisk) -> None:
    """Inject or clear a disk fault."""
    member, fault = decision.member, decision.fault
    if fault not in DISK_FAULTS:
        raise unknown_name_error("disk fault", fault, DISK_FAULTS)
    if world.machine(member).disk_fault == FLIPPED:
        name = member_name(member)
        raise ImpossibleDecisionError(
            f"{name}'s WAL is corrupt. Use `start {name} empty` for an empty disk."
        )
    world.begin_step(world.now)
    world.writable_machine(member).fail_disk(fault)


def _reconfigure(world: World, decision: SetRule | SetProfile | ChangeSettings) -> None:
    """Change the rules or settings of one member, or of all members in id order."""
    members = (decision.member,) if decision.member else world.member_ids
    for member in members:
        world.machine(member)  # it must exist
    match decision:
        case SetRule(rule, on):
            if rule not in BROKEN_RULES:
                raise unknown_name_error("rule", rule, BROKEN_RULES)
            world.begin_step(world.now)
            for member in members:
                _switch_rule(world, world.writable_machine(member), rule, on)
        case SetProfile(profile):
            if profile not in PROFILES:
                raise unknown_name_error("profile", profile, PROFILES)
            world.begin_step(world.now)
            for member in members:
                machine = world.writable_machine(member)
                config = world.setup.config(member, profile)
                machine.config = replace(config, rules=machine.config.rules)
        case ChangeSettings(settings):
            _change_settings(world, members, settings.replace(",", " "))
        case _:
            assert_never(decision)


def _change_settings(world: World, members: tuple[int, ...], settings: str) -> None:
    # Build every config first, so that an invalid setting changes nothing.
    configs = {member: with_settings(world.config(member), settings) for member in members}
    world.begin_step(world.now)
    was_concurrent = any(world.config(member).allows_concurrent_changes for member in members)
    for member, config in configs.items():
        machine = world.writable_machine(member)
        machine.config = config
        if running := machine.member:
            # Not `config`, which may have a profile that takes effect only after a restart.
            running.config = running.raft.config = with_settings(running.config, settings)
    if was_concurrent or any(config.allows_concurrent_changes for config in configs.values()):
        _stop_recovering_changes(world)


def _stop_recovering_changes(world: World) -> None:
    """Once any leader could start concurrent changes, a second one no longer proves the first."""
    for member in world.member_ids:
        machine = world.writable_machine(member)
        machine.config = replace(machine.config, recover_changes=False)


def _switch_rule(world: World, machine: Machine, rule: str, on: bool) -> None:
    rules = machine.config.rules
    if on and rule in rules.broken:
        rules = rules.with_restored(rule)
    elif not on and rule not in rules.broken:
        rules = rules.without(rule)
    if rule == "one-change" and rules is not machine.config.rules:
        _stop_recovering_changes(world)
    machine.config = replace(machine.config, rules=rules)
    machine.disk.set_rules(rules)
    if machine.member is not None:
        world.feed(machine, inputs.RulesChanged(machine.clock(world.now), rules))


def _change_network_or_time(
    world: World, decision: Cut | Heal | Delay | SetWeather | PassTime
) -> None:
    """Change the network, or let time pass."""
    if isinstance(decision, Delay):
        _check_range(decision.low, decision.high)
    at = decision.ms if isinstance(decision, PassTime) else world.now
    world.begin_step(at)
    match decision:
        case Cut(links):
            world.network.cuts = frozenset(links)
        case Heal():
            world.network.cuts = frozenset()
        case Delay(sender, receiver, low, high):
            world.network.set_delay((sender, receiver), low, high)
        case SetWeather(loss, duplicates, overtaking):
            world.network.fault_rates = (loss, duplicates, overtaking)
        case PassTime():
            pass  # the clock has moved already
        case _:
            assert_never(decision)


def _check_range(low: int, high: int) -> None:
    if low > high:
        raise ImpossibleDecisionError(
            f"Invalid range: {low:,} to {high:,} ms. Give the lower number first."
        )
