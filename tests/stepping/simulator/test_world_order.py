"""What can happen next in a world, in which order, and what caused it."""

from learnetcd.etcd.member.request import Outcome
from learnetcd.etcd.raft.roles import Candidate, Leader
from learnetcd.stepping.simulator.decisions import Campaign, Crash, Deliver, FireTimer, Sync
from learnetcd.stepping.simulator.schedule import run
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from tests.stepping.simulator.worlds import led_by, put, role


def test_the_shortest_timer_fires_first():
    """Raft §5.2; the start of the first demo."""
    world = World(Setup(first_timers=((1, 14), (2, 11), (3, 18))))
    assert [world.machine(m).timer.due for m in (1, 2, 3)] == [1400, 1100, 1800]
    assert world.next_decision() == FireTimer(2)
    world.decide(FireTimer(2))
    assert world.now == 1100
    assert role(world, 2) is Candidate


def test_a_leader_is_elected_before_the_third_member_receives_a_request():
    """Raft §5.2: a majority, not everybody."""
    links = ((2, 3, 80, 80), (3, 2, 80, 80))
    world = World(Setup(first_timers=((1, 14), (2, 11), (3, 18)), link_ms=links))
    assert run(world, until=lambda world: role(world, 2) is Leader)
    third = world.member(3).raft
    assert (third.term, third.vote) == (0, 0)
    assert any(packet.link == (2, 3) for packet in world.packets())


def test_a_write_completes_when_a_majority_has_it():
    world = led_by(2)
    request_id = put(world, 1)
    run(world, until=lambda world: world.clients[request_id].answer is not None)
    response = world.clients[request_id].answer
    assert (response.outcome, response.event.node.value) == (Outcome.DONE, "1")
    assert world.clients[request_id].answered_at > world.clients[request_id].asked_at


def test_choosing_a_later_event_leaves_earlier_ones_due_without_rewinding_time():
    world = World(Setup(first_timers=((1, 14), (2, 11), (3, 18))))
    world.decide(FireTimer(3))
    assert world.now == 1800
    assert world.next_decision() == FireTimer(2)
    world.decide(FireTimer(2))
    assert world.now == 1800, "time never falls"


def test_choices_are_sorted_by_due_time():
    world = led_by(2)
    put(world, 2)
    while True:
        choices = world.choices()
        assert [due.at for due in choices] == sorted(due.at for due in choices)
        assert choices[0].decision == world.next_decision()
        assert choices[0].at == world.next_at()
        if world.now > 1000:
            break
        world.decide(world.next_decision())


def test_every_choice_is_possible():
    world = led_by(2)
    put(world, 2)
    for _ in range(60):
        for due in world.choices():
            world.fork().decide(due.decision)
        world.decide(world.next_decision())


def test_a_later_message_of_a_link_may_be_chosen_and_is_marked_as_overtaking():
    world = led_by(2, knobs=(("hold_proposals", False),))  # one message for each write
    put(world, 2)
    put(world, 2)
    on_link = [due for due in world.choices() if due.decision == Deliver(2, 1, 5)]
    overtaking = [due for due in world.choices() if not due.in_order]
    assert on_link
    assert overtaking
    world.decide(overtaking[0].decision)


def test_the_cause_of_an_arrival_is_the_step_in_which_the_message_was_sent():
    world = World(Setup())
    world.decide(Campaign(2))
    world.decide(Sync(2))
    sent_in = {packet.key: packet.sent_in for packet in world.packets()}
    world.decide(Deliver(2, 1, 1))
    assert world.cause == sent_in[2, 1, 1, 0]
    world.decide(Sync(1))
    assert world.cause == 3
    world.decide(Crash(3, 0))
    assert world.cause == 0, "nothing in the world asked for it"
