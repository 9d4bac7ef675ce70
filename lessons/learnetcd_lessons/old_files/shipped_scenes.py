"""Recognize a scene file that an earlier version wrote, and that the learner has not edited.

python -m learnetcd_lessons.old_files.shipped_scenes      adds today's scenes to the list
"""

from functools import cache
from hashlib import sha256
from pathlib import Path

from learnetcd_lessons.content.chapter import chapters

DIGESTS_FILE = Path(__file__).with_suffix(".txt")


def was_shipped(contents: bytes) -> bool:
    """Whether some version of the course had exactly this scene."""
    return _digest(contents) in _known_digests()


def main() -> None:
    """Add the chapters' current scenes to the list."""
    digests = set(_known_digests())
    for chapter in chapters():
        digests |= {_digest(chapter.scene_text(name).encode()) for name in chapter.scene_names()}
    DIGESTS_FILE.write_text("\n".join(sorted(digests)) + "\n", encoding="utf-8")


@cache
def _known_digests() -> frozenset[str]:
    return frozenset(DIGESTS_FILE.read_text(encoding="utf-8").split())


def _digest(contents: bytes) -> str:
    return sha256(contents).hexdigest()[:16]


if __name__ == "__main__":
    main()
