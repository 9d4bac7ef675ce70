"""Garbage collections skip long-lived objects, and frozen garbage does not stay forever."""

import gc
import subprocess
import sys
from pathlib import Path

import pytest

from learnetcd.util.garbage_collection import import_at_startup

PROGRAM = """
import gc, weakref
from learnetcd.util import garbage_collection

garbage_collection.tune_for_server()
garbage_collection.FREEZES_BEFORE_THAW = 5

class Connection:
    def __init__(self):
        self.itself = self

connection = Connection()
closed = weakref.ref(connection)
store = [[number] for number in range(150_000)]
gc.collect()
assert len(gc.get_objects()) < 60_000, "the next collection would visit the store"

del connection
for _ in range(6):
    store += [[number] for number in range(110_000)]
    gc.collect()
assert closed() is None
"""


def test_gc_freezes_surviving_objects_and_eventually_collects_their_cycles():
    result = subprocess.run([sys.executable, "-c", PROGRAM], capture_output=True, check=False)
    assert result.returncode == 0, result.stderr


def test_an_import_at_startup_freezes_its_objects_and_restores_the_thresholds(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    (tmp_path / "long_lived.py").write_text("ROWS = [[number] for number in range(20_000)]")
    monkeypatch.syspath_prepend(tmp_path)
    thresholds = gc.get_threshold()
    try:
        rows = import_at_startup("long_lived").ROWS
        assert not any(found is rows for found in gc.get_objects())
        with pytest.raises(ModuleNotFoundError):
            import_at_startup("long_lived_too")
        assert gc.get_threshold() == thresholds
    finally:
        gc.unfreeze()
        sys.modules.pop("long_lived", None)
