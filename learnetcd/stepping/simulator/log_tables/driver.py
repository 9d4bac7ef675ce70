"""The driver: it makes the real members follow a `TermPlan`, by choosing which messages arrive."""

from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, Request
from learnetcd.etcd.raft import messages
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.tracing import discard
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import (
    Campaign,
    ChangeSettings,
    Crash,
    Decision,
    Deliver,
    Drop,
    ForgetLeader,
    Restart,
    SetTimer,
    Submit,
)
from learnetcd.stepping.simulator.log_tables.model import Logs, TermPlan
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.request_syntax import format_value
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.simulator.world import World

VOTING = (
    messages.RequestVote,
    messages.RequestVoteReply,
    messages.RequestPreVote,
    messages.RequestPreVoteReply,
)
REPLICATION = (messages.AppendEntries, messages.AppendEntriesReply, messages.InstallSnapshot)

MAX_ROUNDS = 2_000


class Driver:
    """Makes decisions on a fork of a world, and lists them. No timer fires meanwhile."""

    def __init__(self, world: World, client: str = "") -> None:
        self.client = client
        self.world = world.fork(tracer=discard)
        self.decisions: list[Decision] = []

    def decide(self, decision: Decision) -> None:
        """Execute a decision."""
        self.world.decide(decision)
        self.decisions.append(decision)

    @contextmanager
    def settings(self, **values: int) -> Iterator[None]:
        """Change some settings of all members for the duration of a block."""
        originals = {
            member: {name: getattr(self.world.config(member), name) for name in values}
            for member in self.world.member_ids
        }
        if all(original == values for original in originals.values()):
            yield
            return
        self.decide(_change_settings(values))
        yield
        # Give all members the first one's settings back, and then correct those that differed.
        first = originals[self.world.member_ids[0]]
        self.decide(_change_settings(first))
        for member, original in originals.items():
            if original != first:
                self.decide(_change_settings(original, member))

    def run_term(self, plan: TermPlan, before: Logs) -> None:
        """Play a term that ends with its leader's crash. Leaders must not append a no-op."""
        self._raise_term(plan.leader, plan.term - 1)
        self.elect(plan.leader)
        after = plan.apply(before)
        changed = [member for member in plan.sent if after[member] != before[member]]
        lengths = {member: len(after[member]) for member in changed}
        # Start with the shortest logs, before the leader has more entries than they should get.
        for length in sorted(set(lengths.values())):
            followers = [member for member in lengths if lengths[member] == length]
            if length < len(before[plan.leader]):
                with self.settings(max_append_bytes=0):  # one entry in each message
                    self.replicate(plan.leader, followers, length)
            else:
                self.append_up_to(plan.leader, length)
                self.replicate(plan.leader, followers, length)
        self.append_up_to(plan.leader, len(after[plan.leader]))
        self.drop_messages()
        self._reboot(plan.leader)
        self._forget_leaders()

    def elect(self, candidate: int) -> None:
        """Let a member win an election. Its first AppendEntries stay in flight."""
        self._forget_leaders()
        # etcd ignores a candidate of an old term, which then catches up by one term per election.
        highest_term = max(self._raft(member).term for member in self.world.alive_ids)
        for _ in range(self._raft(candidate).term, highest_term + 1):
            self.decide(Campaign(candidate))
            self._deliver(lambda packet: isinstance(packet.message, VOTING))
            if self._raft(candidate).leader == candidate:
                return
        raise UserError(f"S{candidate} cannot be elected with this cluster's settings.")

    def append_up_to(self, leader: int, index: int) -> None:
        """Fill a leader's log. Each write's key names its term, as a table does: `t4`."""
        key = f"t{self._raft(leader).term}"
        request: Request = KeyRequest(Method.PUT, key, "")
        if self.world.setup.api == V3:
            request = V3Request(PutRequest(key.encode()))
        for _ in range(self._raft(leader).log.last_index, index):
            self.decide(Submit(leader, self.world.clients.last_id + 1, request, self.client))
        self.finish_local_work()

    def replicate(self, leader: int, followers: Collection[int], index: int) -> None:
        """Let some followers hear from the leader until they have its entry at `index`."""
        term = self._raft(leader).log.term_at(index)

        def is_wanted(packet: Packet) -> bool:
            if not isinstance(packet.message, REPLICATION):
                return False
            if packet.receiver in followers:
                return self._raft(packet.receiver).log.term_at(index) != term
            return packet.sender in followers

        self._deliver(is_wanted)

    def drop_messages(self) -> None:
        """Lose everything that is in flight, or is about to be sent."""
        self.finish_local_work()
        for packet in self.world.packets():
            self.decide(Drop(*packet.key))

    def restart_timers(self) -> None:
        """Give each member its whole election timeout, since some timers may be overdue."""
        for member in self.world.alive_ids:
            self.decide(SetTimer(member, self._raft(member).election_timeout))

    def finish_local_work(self) -> None:
        """Complete all syncs and applies."""
        while decision := world_queries.local_work(self.world, self.world.alive_ids):
            self.decide(decision)

    def _raise_term(self, member: int, term: int) -> None:
        """Bring a member to a term, through elections whose messages are all lost."""
        while self._raft(member).term < term:
            self.decide(Campaign(member))
            self.drop_messages()
            if self._raft(member).leader:  # a sole voter cannot lose an election
                self._reboot(member)

    def _reboot(self, member: int) -> None:
        self.decide(Crash(member))
        self.decide(Restart(member))
        self.finish_local_work()

    def _forget_leaders(self) -> None:
        """Make members forget their leader, or check-quorum would have them ignore candidates."""
        for member in self.world.alive_ids:
            if self._raft(member).config.check_quorum and self._raft(member).leader:
                self.decide(ForgetLeader(member))

    def _deliver(self, is_wanted: Callable[[Packet], bool]) -> None:
        """Deliver the wanted messages, and the wanted ones that those cause."""
        for _ in range(MAX_ROUNDS):
            self.finish_local_work()
            step = self.world.step
            for packet in sorted(self.world.packets(), key=lambda packet: packet.order):
                if is_wanted(packet):
                    self.decide(Deliver(*packet.key))
            if self.world.step == step:
                return

    def _raft(self, member: int) -> Raft:
        return self.world.member(member).raft


def _change_settings(values: dict[str, int], member: int = 0) -> ChangeSettings:
    """Build the decision that changes the settings of one member, or by default of all."""
    pairs = (f"{name}={format_value(value)}" for name, value in values.items())
    return ChangeSettings(",".join(pairs), member)
