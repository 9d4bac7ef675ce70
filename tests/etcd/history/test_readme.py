"""The list of etcd's fixes names tests that exist."""

import re

from tests.support.paths import ROOT


def test_every_listed_test_exists():
    listed = re.findall(
        r"`([\w/]+\.py)::(\w+)`", (ROOT / "tests/etcd/history/README.md").read_text()
    )
    assert len(listed) > 70
    missing = [
        f"{path}::{name}"
        for path, name in listed
        if f"def {name}(" not in (ROOT / "tests" / path).read_text()
    ]
    assert not missing
