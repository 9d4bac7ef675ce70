"""Where things lie that more than one folder of tests reads."""

from pathlib import Path

ROOT = Path(__file__).parents[2]
"""The root of the checkout."""

VECTORS = ROOT / "tests" / "vectors"
"""Files and messages that the real etcd wrote."""
OLD_DB = ROOT / "tests" / "released" / "3abfd9b" / "db"
"""What learnetcd 0.1 wrote beside a snapshot at entry 40, in place of a v3 store."""
