"""The recorded table of truth is what real etcd does. `LEARNETCD_UPDATE_TRUTH=1` rewrites it,
and adds the outcomes of `TRIALS` more trials to the races.

A stall can cause an election, which is another situation, so `make long` runs this test alone.
Elsewhere, it runs only with `LEARNETCD_EVERY_RUN=1`.
"""

import json
import os
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from tests.truth import races, table
from tests.truth.real import RealEtcd
from tests.truth.real_races import RacingEtcd

CLUSTERS_AT_ONCE = 3
"""They mostly wait, but more of them would starve each other on a busy machine."""
TRIALS = 12


def record_column(folder, situation):
    cuts_links = situation.startswith("isolated")
    with (
        TemporaryDirectory(dir=folder) as data,
        closing(RealEtcd(Path(data), table.quota_of(situation), cuts_links=cuts_links)) as etcd,
    ):
        etcd.start()
        return table.play(etcd, situation, table.OPERATIONS | table.REPAIRS)


def test_real_etcd_does_what_the_table_says(folder):
    with ThreadPoolExecutor(CLUSTERS_AT_ONCE) as pool:
        results = pool.map(partial(record_column, folder), table.SITUATIONS)
        columns = dict(zip(table.SITUATIONS, results, strict=True))
    if os.environ.get("LEARNETCD_UPDATE_TRUTH"):
        table.RECORDED.write_text(json.dumps(columns, indent=2) + "\n")
    assert columns == table.recorded_table()


@pytest.mark.parametrize("race", races.RACES)
def test_real_etcd_shows_only_the_recorded_outcomes_of_a_race(folder, race):
    outcomes = Counter()
    with closing(RacingEtcd(folder, races.quota_of(race), cuts_links=False)) as etcd:
        etcd.start()
        for _ in range(TRIALS):
            outcomes[races.play(etcd, race)] += 1
            races.final_value(etcd)
    recorded = races.recorded_outcomes()
    if os.environ.get("LEARNETCD_UPDATE_TRUTH"):
        recorded[race] = dict(sorted((outcomes + Counter(recorded.get(race))).items()))
        races.RECORDED.write_text(json.dumps(recorded, indent=2) + "\n")
    assert set(outcomes) <= set(recorded[race])
