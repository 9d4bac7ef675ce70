"""The first code that a page's Python runs, after a fresh start or after restoring a snapshot.

`theme/worker.js` calls these functions, and `theme/snapshot.js` explains the snapshots.
"""

import random
import sys

from learnetcd.util.garbage_collection import import_at_startup


def import_page() -> None:
    """Import what every page needs."""
    import_at_startup("learnetcd_book.in_page")


def resume() -> None:
    """Discard the state in a snapshot that must not outlast a visit."""
    random.seed()
    for finder in sys.path_importer_cache.values():  # the standard library's archive may differ
        if finder is not None and hasattr(finder, "invalidate_caches"):
            finder.invalidate_caches()
