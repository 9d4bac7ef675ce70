"""The recorded table of truth is what real etcd does. `LEARNETCD_UPDATE_TRUTH=1` rewrites it."""

import json
import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.truth import table
from tests.truth.real import RealEtcd

CLUSTERS_AT_ONCE = 5
"""They mostly wait, but more of them would starve each other on a busy machine."""


def record_column(folder, situation):
    cuts_links = situation.startswith("isolated")
    with (
        TemporaryDirectory(dir=folder) as data,
        closing(RealEtcd(Path(data), table.quota_of(situation), cuts_links=cuts_links)) as etcd,
    ):
        etcd.start()
        return table.play(etcd, situation)


def try_column(folder, situation):
    with suppress(table.FailedError, AssertionError):
        return record_column(folder, situation)
    return None


def test_real_etcd_does_what_the_table_says(folder):
    recorded = table.recorded_table()
    with ThreadPoolExecutor(CLUSTERS_AT_ONCE) as pool:
        results = pool.map(partial(try_column, folder), table.SITUATIONS)
        columns = dict(zip(table.SITUATIONS, results, strict=True))
    # A stall can cause an election, which is another situation. So a column differs only if it
    # also does in two more runs, without the others.
    for situation in table.SITUATIONS:
        for repeat in (try_column, record_column):
            if columns[situation] != recorded.get(situation, {}):
                columns[situation] = repeat(folder, situation)
    if os.environ.get("LEARNETCD_UPDATE_TRUTH"):
        table.RECORDED.write_text(json.dumps(columns, indent=2) + "\n")
    assert columns == table.recorded_table()
