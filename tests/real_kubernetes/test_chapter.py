"""The finale's live cells, on a real control plane."""

from learnetcd_lessons.content.unnumbered import FINALE
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.terminal.cell_runner import run_cells
from learnetcd_lessons.terminal.output import code_cells
from learnetcd_lessons.terminal.recorded_blocks import RECORDED


def test_a_deployment_survives_the_leader_and_a_blind_transaction_creates_twice():
    cells = [cell for cell in code_cells(FINALE.subfolder()) if ".kubernetes(" in cell.code]
    failover, bug = (each.text for each in run_cells(cells, lesson=Lesson(20)).values())
    assert RECORDED not in failover
    assert failover.count("is the leader") >= 2
    assert failover.count("/registry/pods/default/web-") == 3
    assert bug.count("configmap/owner created") == 2
    assert bug.endswith("Bob")
