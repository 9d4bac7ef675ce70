"""Before a release, add the files that a learner starts with to the lists in `old_files/`."""

import json
import lzma

from learnetcd_lessons.content.chapter import chapters, ids_of, tiny_edition_files
from learnetcd_lessons.grading.folder import initial_cell, initial_text
from learnetcd_lessons.grading.my_etcd import methods
from learnetcd_lessons.old_files.released_stubs import (
    FINGERPRINTS_FILE,
    fingerprint,
    known_fingerprints,
)
from learnetcd_lessons.old_files.tiny_texts import ARCHIVE, known_texts


def main() -> None:
    """Keep the lines of earlier releases, and add today's."""
    lines = set(known_fingerprints())
    for chapter in chapters():
        for id_ in ids_of(chapter):
            lines.add(fingerprint(id_, initial_text(id_).encode()))
            if id_ in methods():  # a notebook keeps its cells until it is updated
                lines.add(fingerprint(id_, initial_cell(id_).encode()))
    for path, text in tiny_edition_files().items():
        lines.add(fingerprint(path, text.encode()))
    FINGERPRINTS_FILE.write_text("\n".join(sorted(lines)) + "\n", encoding="utf-8")
    ARCHIVE.write_bytes(lzma.compress(json.dumps(known_texts(), sort_keys=True).encode()))


if __name__ == "__main__":
    main()
