"""What a user can do to a session's members and network."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session import election_timers
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.methods.state import SessionState
from learnetcd.stepping.session.views import PacketView
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.disks.disk_faults import describe_fault
from learnetcd.stepping.simulator.formatting import NAMES, kind_from_name
from learnetcd.stepping.simulator.language import limits, scene_commands
from learnetcd.util.partitions import parse_cut


class ActionMethods(SessionState):
    """Scene commands and faults."""

    # -- actions ----------------------------------------------------------------------------------

    @locked
    def act(self, text: str, client: str = "", *, records_text: bool = False) -> None:
        """Run a scene command, such as `put S1 x=1`, `cut 1|23` or `run until S2 leads`.

        Its requests belong to `client`, unless the command names another one. With `records_text`,
        a note keeps the text in the run.
        """
        command = scene_commands.parse(world_queries.expand_short_names(self._world, text))
        is_kubernetes_component = command.text.startswith(("controller ", "apiserver "))
        if not command.client and not is_kubernetes_component:
            command = replace(command, client=client or self._client)
        if records_text:
            self._stepper.run_command(command, decisions.Note.for_command(text))
        else:
            self._stepper.run_command(command)

    @locked
    def check_command(self, text: str) -> None:
        """Raise `UserError` if `act` would. This takes as long as the command does."""
        command = scene_commands.parse(world_queries.expand_short_names(self._world, text))
        self._stepper.check(command.plan(self._world, self.history.origin.step_size))

    @contextmanager
    def acting_as(self, client: str) -> Iterator[None]:
        """Attribute the requests of the actions in this block to a client, for the pictures."""
        previous, self._client = self._client, client
        try:
            yield
        finally:
            self._client = previous

    @locked
    def time_out(self, member: int) -> None:
        """Make a member start an election, as if its timer had fired."""
        self.check_time_out(member)
        self._perform(decisions.Campaign(member), member=member)

    @locked
    def check_time_out(self, member: int) -> None:
        """Raise `UserError` if `time_out` would."""
        if world_queries.role_name(self._world, member) == "leader":
            raise UserError(f"{member_name(member)} is the leader, so it has no election timer.")
        self._stepper.check([decisions.Campaign(member)])

    def crash(self, member: int) -> None:
        """Cut a member's power."""
        self._perform(decisions.Crash(member))

    def restart(self, member: int) -> None:
        """Restart a crashed member from its disk."""
        self._perform(decisions.Restart(member), member=member)

    def fail_disk(self, member: int, fault: str) -> str:
        """Inject one of `DISK_FAULTS` into a member's disk, or clear the fault with `sound`.

        Returns a description of the fault and its effect on safety.
        """
        self._perform(decisions.FailDisk(member, fault))
        return describe_fault(member, fault)

    def pause(self, member: int) -> None:
        """Suspend a member's process. Its clock keeps running."""
        self._perform(decisions.Pause(member))

    def resume(self, member: int) -> None:
        """Resume a paused member."""
        self._perform(decisions.Resume(member))

    def hold_gate(self, member: int, gate: str) -> None:
        """Block one kind of input to a member. See `simulator.machine.GATES` for the kinds."""
        self._perform(decisions.HoldGate(member, gate))

    def open_gate(self, member: int, gate: str) -> None:
        """Undo `hold_gate`, admitting each blocked input when it is due."""
        self._perform(decisions.OpenGate(member, gate))

    def skew(self, member: int, per_mille: int) -> None:
        """Make a member's clock run fast or slow."""
        self._perform(decisions.Skew(member, limits.CLOCK_RATE.parse(per_mille)))

    def set_timer(self, member: int, ticks: int) -> None:
        """Set a member's election timer to fire after `ticks` ticks."""
        self._perform(decisions.SetTimer(member, limits.TICKS.parse(ticks)))

    @locked
    def align_timers(self) -> str:
        """Force a split vote by aligning all election timers. Returns a description."""
        timers, description = election_timers.align(self._world)
        self._perform(*timers)
        return description

    @locked
    def spread_timers(self) -> str:
        """Prevent split votes by staggering the election timers. Returns a description."""
        timers, description = election_timers.spread(self._world)
        self._perform(*timers)
        return description

    def transfer(self, member: int, target: int) -> None:
        """Ask a member to hand leadership to another."""
        self._perform(decisions.Transfer(member, target), member=member)

    def set_rule(self, name: str, on: bool) -> None:
        """Disable or re-enable a safety rule on all members."""
        self._perform(decisions.SetRule(name, on))

    # -- the network ------------------------------------------------------------------------------

    @locked
    def cut(self, text: str) -> None:
        """Partition the network into groups (`1|23`), or cut a one-way link (`1>3`)."""
        self._perform(decisions.Cut(parse_cut(text, self._world.member_ids)))

    def heal(self) -> None:
        """Restore all cut links."""
        self._perform(decisions.Heal())

    def drop(self, packet: PacketView) -> None:
        """Drop a message."""
        self._perform(decisions.Drop(*packet.link, packet.number, packet.copy_number))

    def lose_next(self, count: int, kind: str = "message", link: tuple[int, int] = (0, 0)) -> None:
        """Lose the next messages of a kind (`vote`, `append`), on one link or on all.

        session.lose_next(3, "vote")                 the next 3 votes
        session.lose_next(2, link=(1, 3))            the next 2 messages from S1 to S3
        """
        kind = kind_from_name(kind)
        if kind not in ("message", *NAMES):
            raise unknown_name_error("message type", kind, ["message", *NAMES.values()])
        self._perform(
            decisions.LoseNext(*link, limits.MESSAGES.parse(count), kind.replace(" ", "-"))
        )

    def hold(self, packet: PacketView) -> None:
        """Hold a message in flight until it is released."""
        self._perform(decisions.Hold(*packet.link, packet.number, packet.copy_number))

    def release(self, packet: PacketView) -> None:
        """Release a held message."""
        self._perform(decisions.Release(*packet.link, packet.number, packet.copy_number))

    def duplicate(self, packet: PacketView) -> None:
        """Duplicate a message."""
        self._perform(decisions.Duplicate(*packet.link, packet.number, packet.copy_number))

    def deliver(self, packet: PacketView) -> None:
        """Deliver a message next, ahead of all others. A held message is released first."""
        _, receiver = packet.link
        with self.lock:
            start = self._timeline.step
            self._perform(*_plan_delivery(packet), member=receiver)
            self._cursor.mark_single_step(start)

    @locked
    def check_delivery(self, packet: PacketView) -> None:
        """Raise `UserError` if `deliver` would."""
        self._stepper.check(_plan_delivery(packet))


def _plan_delivery(packet: PacketView) -> list[decisions.Decision]:
    deliver = decisions.Deliver(*packet.link, packet.number, packet.copy_number)
    return [decisions.Release(*deliver.key), deliver] if packet.held else [deliver]
