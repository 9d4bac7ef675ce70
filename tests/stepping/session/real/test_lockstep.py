"""What real members did is recorded as decisions of their simulated copy."""

from learnetcd.etcd.member.inputs import DatabaseMeasured
from learnetcd.stepping.session.real.lockstep import as_decisions
from learnetcd.stepping.simulator.decisions import Heal, MeasureDatabase


def test_a_report_of_the_database_size_does_not_replace_a_network_change():
    inputs = [(2, DatabaseMeasured(0, 16384))]
    assert as_decisions(Heal(), inputs, has_inputs=False) == [Heal(), MeasureDatabase(2, 16384)]
