"""The tiny edition of each release since 0.7, from which a learner's copy may have been made.

python -m learnetcd_lessons.authoring.record_stubs      adds today's files to the archive
"""

import json
import lzma
from functools import cache
from pathlib import Path

from learnetcd.util.edits import released_texts
from learnetcd_lessons.content.source_file import Line, SourceFile

ARCHIVE = Path(__file__).with_suffix(".json.xz")
MOVED = {
    "layers/formats.py": "v2/formats.py",
    "layers/tree.py": "v2/tree.py",
    "outboxes.py": "process/outboxes.py",
    "v3/member.py": "etcd.py",
    "v3/peers.py": "cluster/peers.py",
}
"""The modules that live on under another name."""
RENEWALS = {"Lease": "InitVar[int] = 0", "Revoke": "InitVar[int | None] = None"}


@cache
def known_texts() -> dict[str, list[str]]:
    """Each module's versions, by its path, with today's last."""
    texts: dict[str, list[str]] = json.loads(lzma.decompress(ARCHIVE.read_bytes()))
    for name, text in released_texts().items():
        texts[name] = [*(each for each in texts.get(name, []) if each != text), text]
    return texts


def with_renewals(api: str, store_code: str) -> str:
    """Return the text of a copy's `v3/api.py`, with the counts that its store may still read.

    Up to 0.19, the task of `Store.revoke` was to compare them. These constants make such a method
    revoke every time, as it should now. They are not fields, so they never reach the WAL.
    """
    is_intact = all(
        part in api for part in ("from dataclasses import ", "class Lease:", "class Revoke:")
    )
    if ".renewals" not in store_code or "renewals:" in api or not is_intact:
        return api
    api = api.replace("from dataclasses import ", "from dataclasses import InitVar, ", 1)
    for class_name, value in RENEWALS.items():
        file = SourceFile(api, class_name)
        margin = file.margin_of(file.class_.body[0])
        line = Line(f"{margin}renewals: {value}  # only your store reads this")
        file.insert(file.span_with_comments(file.class_).stop, [line])
        api = file.text
    return api
