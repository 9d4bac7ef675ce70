"""A fork of a core is the same core, and what happens to one does not happen to the other."""

from hypothesis import Phase, given, settings
from hypothesis import strategies as st

from learnetcd.etcd.raft import Raft, Ready
from learnetcd.etcd.raft.messages import HeartbeatReply, RequestVoteReply
from learnetcd.etcd.tracing import TraceEvent, discard
from tests.etcd.raft.network import (
    ETCD,
    Host,
    Network,
    add,
    append,
    append_ack,
    install_snapshot,
    stored_state,
    vote_request,
)

SCRIPT = [
    lambda raft: raft.tick(),
    lambda raft: raft.campaign(),
    lambda raft: raft.step(RequestVoteReply(2, 1, raft.term, True)),
    lambda raft: raft.step(append((0, 0), 1, 1, term=max(1, raft.term))),
    lambda raft: raft.step(append((0, 0), raft.term + 1, commit=1)),
    lambda raft: raft.step(vote_request(raft.term + 1, (9, raft.term))),
    lambda raft: raft.step(
        install_snapshot(raft.log.last_index + 2, raft.term, term=raft.term + 1)
    ),
    lambda raft: raft.step(append_ack(2, 1, raft.term, raft.log.last_index)),
    lambda raft: raft.step(HeartbeatReply(3, 1, raft.term, 1)),
    lambda raft: raft.leader and raft.propose(b"x"),
    lambda raft: raft.leader and raft.propose(add(4)),
    lambda raft: raft.read(1),
    lambda raft: raft.transfer(2),
    lambda raft: raft.saved(raft.last_batch),
    lambda raft: raft.applied(raft.log.applying_index),
    lambda raft: raft.unreachable(2),
]


def dump_state(raft: Raft) -> str:
    """Everything that a core holds, as text."""

    def dump(value: object) -> str:
        if isinstance(value, (int, str, bytes, float, type(None))):
            return repr(value)
        if isinstance(value, dict):
            return str({k: dump(v) for k, v in value.items()})
        if isinstance(value, (list, tuple)) or hasattr(value, "popleft"):
            return str([dump(v) for v in value])
        if hasattr(value, "_tail"):  # chunks
            return str([dump(v) for v in value])
        slots = [s for c in type(value).__mro__ for s in getattr(c, "__slots__", ())]
        slots = [s for s in slots if s not in ("tracer", "rules", "__weakref__")]
        return f"{type(value).__name__}({[(s, dump(getattr(value, s))) for s in slots]})"

    return dump(raft)


def perform_action(raft: Raft, number: int) -> Ready | None:
    try:
        SCRIPT[number % len(SCRIPT)](raft)
    except Exception as error:
        if type(error).__name__ != "ProposalDroppedError":
            raise
    return raft.poll()


numbers = st.lists(st.integers(0, len(SCRIPT) - 1), max_size=25)


@settings(max_examples=80, phases=[Phase.reuse, Phase.generate])
@given(numbers, numbers)
def test_fork_behaves_like_the_original_and_is_independent(before, after):
    original = Host(1, stored_state(), ETCD, slow_disk=True, slow_store=True).raft
    for number in before:
        perform_action(original, number)
    fork_events: list[TraceEvent] = []
    fork = original.fork(lambda member, event: fork_events.append(event))
    assert dump_state(fork) == dump_state(original)
    frozen = dump_state(original)
    original_events: list[TraceEvent] = []
    results = [perform_action(fork, number) for number in after]
    assert dump_state(original) == frozen
    original.tracer = lambda member, event: original_events.append(event)
    assert [perform_action(original, number) for number in after] == results
    assert dump_state(original) == dump_state(fork)
    assert [type(e) for e in original_events] == [type(e) for e in fork_events]


def test_fork_of_a_leader_with_pending_work_is_independent():
    network = Network()
    leader = network.elect(1)
    leader.slow_disk = True
    leader.raft.propose(b"x")
    leader.raft.read(7)
    leader.raft.transfer(2)
    frozen = dump_state(leader.raft)
    fork = leader.raft.fork(discard)
    fork.step(append_ack(2, 1, 1, 2))
    fork.step(HeartbeatReply(2, 1, 1, 1))
    fork.step(append(term=9))
    fork.poll()
    assert dump_state(leader.raft) == frozen
    assert fork.term == 9


def test_same_calls_give_the_same_messages_and_trace():
    """Determinism: no clock, no random source, no order of sets."""

    def run() -> tuple[list[str], list[str]]:
        network = Network((1, 2, 3, 4, 5))
        network.elect(2)
        network[2].propose(b"x", add(6))
        network[3].fire_timer()
        network.settle()
        events = [str(event) for host in network.hosts.values() for event in host.events]
        return [str(m) for host in network.hosts.values() for m in host.sent], events

    assert run() == run()
