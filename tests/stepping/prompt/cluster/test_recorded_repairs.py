"""Wrong repairs end at the prompt as they did on real etcd.

`python -m tests.oracle.wrong_repairs --record` records the cases again, or completes a new one that
has only its title and its `$` lines.
"""

from collections import Counter

import pytest

from learnetcd.stepping.simulator.language.library import MEMBER_INCIDENTS
from tests.stepping.prompt.cluster.outcomes import Simulation, recorded_cases, transcript

CASES = {title: (sequence, text) for title, sequence, text in recorded_cases()}


@pytest.mark.parametrize("title", CASES)
def test_the_prompt_does_what_etcd_did(title):
    (incident, seed, lines), on_etcd = CASES[title]
    assert transcript(Simulation(incident, seed).run(lines)) == on_etcd


def test_each_incident_has_three_wrong_repairs():
    counts = Counter(sequence.incident for sequence, _ in CASES.values())
    assert min(counts[name] for name in MEMBER_INCIDENTS) >= 3
