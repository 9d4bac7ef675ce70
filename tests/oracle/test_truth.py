"""The recorded table of truth is what real etcd does. `LEARNETCD_UPDATE_TRUTH=1` rewrites it.

A stall can cause an election, which is another situation, so `make long` runs this test alone.
Elsewhere, it runs only with `LEARNETCD_EVERY_RUN=1`.
"""

import json
import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.truth import table
from tests.truth.real import RealEtcd

CLUSTERS_AT_ONCE = 3
"""They mostly wait, but more of them would starve each other on a busy machine."""


def record_column(folder, situation):
    cuts_links = situation.startswith("isolated")
    with (
        TemporaryDirectory(dir=folder) as data,
        closing(RealEtcd(Path(data), table.quota_of(situation), cuts_links=cuts_links)) as etcd,
    ):
        etcd.start()
        return table.play(etcd, situation)


def test_real_etcd_does_what_the_table_says(folder):
    with ThreadPoolExecutor(CLUSTERS_AT_ONCE) as pool:
        results = pool.map(partial(record_column, folder), table.SITUATIONS)
        columns = dict(zip(table.SITUATIONS, results, strict=True))
    if os.environ.get("LEARNETCD_UPDATE_TRUTH"):
        table.RECORDED.write_text(json.dumps(columns, indent=2) + "\n")
    assert columns == table.recorded_table()
