"""The advice for a file that a newer version of learnetcd has written.

Such a file often opens as it is, so its version alone is no reason to reject it.
"""

import re

from learnetcd import __version__
from learnetcd.util.text import printable


def upgrade_advice(written_by: str) -> str:
    """Return the advice to upgrade if `written_by` is a newer version, and otherwise ""."""
    if release_numbers(written_by) <= release_numbers(__version__):
        return ""
    return (
        f"It was written by learnetcd {printable(written_by[:40])}, and this is {__version__}. "
        "Upgrade learnetcd to open it."
    )


def release_numbers(version: str) -> list[int]:
    """Return `[0, 10, 2]` for "0.10.2rc1", and `[]` for text that is not a version."""
    release = re.match(r"\d{1,9}(\.\d{1,9})*", version)
    return [int(number) for number in release[0].split(".")] if release else []
