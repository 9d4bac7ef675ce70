"""Text that tests compare with a stored copy. `make stored` rewrites the copies instead."""

import os
from difflib import unified_diff

IS_REWRITING = bool(os.environ.get("LEARNETCD_REWRITE"))
REWRITE = "If the change is intended, run `make stored`, and read the diff."


def assert_stored(file, text):
    if IS_REWRITING:
        file.write_text(text, encoding="utf-8")
    stored = file.read_text(encoding="utf-8") if file.exists() else ""
    diff = unified_diff(stored.splitlines(), text.splitlines(), "stored", "now", lineterm="")
    assert stored == text, "\n".join([*diff, REWRITE])
