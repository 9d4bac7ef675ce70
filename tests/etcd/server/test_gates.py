"""What a gate holds back, and in which order it lets it go."""

from learnetcd.etcd.server.gates import Gate, Gates


def test_open_gate_runs_actions_immediately():
    done = []
    Gate("written").run_or_queue(lambda: done.append(1))
    assert done == [1]


def test_held_gate_queues_actions_in_order():
    gate, done = Gate("written"), []
    gate.hold()
    for number in range(3):
        gate.run_or_queue(lambda number=number: done.append(number))
    assert done == []
    assert gate.release_first()
    assert done == [0]
    gate.release()
    assert done == [0, 1, 2]
    assert not gate.release_first()


def test_gate_can_be_held_again_during_its_release():
    gate, done = Gate("written"), []
    gate.hold()
    gate.run_or_queue(gate.hold)
    gate.run_or_queue(lambda: done.append("behind"))
    gate.release()
    assert done == []
    assert len(gate.waiting) == 1


def test_member_has_ten_named_gates():
    gates = Gates()
    assert {name: getattr(gates, name).name for name in Gates.__slots__} == {
        name: name
        for name in [
            "answered",
            "applied",
            "committed",
            "delivered",
            "due",
            "proposed",
            "received",
            "sent",
            "synced",
            "written",
        ]
    }
