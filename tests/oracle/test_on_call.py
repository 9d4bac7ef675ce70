"""Each incident's reference repair works on real etcd, line by line as it does at the prompt."""

import re

import pytest

from learnetcd.stepping.prompt.cluster.endpoints import client_url
from learnetcd.stepping.simulator.language.library import MEMBER_INCIDENTS, load_scene
from tests.oracle.wrong_repairs import at_the_prompt, compare
from tests.stepping.prompt.cluster.outcomes import MACHINES, Sequence, transcript
from tests.stepping.prompt.cluster.sequences import reference_repair


@pytest.mark.parametrize("name", MEMBER_INCIDENTS)
def test_the_reference_repair_works_on_real_processes(name):
    repair = Sequence(name, 1, (*reference_repair(load_scene(name)),))
    repaired = at_the_prompt(repair)[-1].states
    leader = re.search(r"leader (S\d)", str(repaired))[1]
    put = f"etcdctl --endpoints={','.join(map(client_url, MACHINES))} put survived yes"
    expected, real, _ = compare(repair._replace(lines=(*repair.lines, f"stop {leader}", put)))
    assert transcript(real) == transcript(expected)
    assert {step.result for step in real[1:]} == {"ok"}
    [state] = {*repaired} - {"down"}
    assert repaired.count(state) == 3
    assert not re.search("unstarted|learner|NOSPACE", state)
